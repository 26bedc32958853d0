import { type DeclaredService, restartedServices } from "../../resources/declared-services.ts";
import type { Assignment } from "../../units/contract.ts";

/** A unit or a stack that a restart touches. */
export interface RestartTarget {
  readonly service: DeclaredService;
  /** The services of a stack that restart. It is empty for a unit. */
  readonly parts: readonly string[];
  /** The full names of what it stops, such as `nginx.service` or `shop/app`. */
  readonly stops: readonly string[];
}

type Role = Pick<Assignment, "resources">;

/** Returns what a restart of a role touches, in declared order. `wanted` has full names, and is empty for all. */
export function restartTargets(role: Role, wanted: readonly string[]): readonly RestartTarget[] {
  const isWanted = (name: string): boolean => wanted.length === 0 || wanted.includes(name);
  return restartedServices(role).flatMap((service): readonly RestartTarget[] => {
    const { stack, name: unit } = service;
    if (stack === undefined) return isWanted(unit.name) ? [{ service, parts: [], stops: [unit.name] }] : [];
    const fullName = (part: string): string => `${stack.name}/${part}`;
    const parts = stack.restartedWith((part) => isWanted(fullName(part)));
    return parts.length === 0 && wanted.length > 0 ? [] : [{ service, parts, stops: parts.map(fullName) }];
  });
}

/** Returns the full names that a typed name can mean in these roles: `nginx` and `app` are short forms, as in `logs`. */
export function fullServiceNames(typed: string, roles: readonly Role[]): readonly string[] {
  const all = restartableNames(roles);
  if (all.includes(typed)) return [typed];
  return all.filter((name) => name === `${typed}.service` || name.endsWith(`/${typed}`) || `compose:${name}` === typed);
}

export function restartableNames(roles: readonly Role[]): readonly string[] {
  return [...new Set(roles.flatMap((role) => restartTargets(role, []).flatMap(({ stops }) => stops)))];
}
