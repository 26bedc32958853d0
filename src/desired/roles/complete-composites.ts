import { groupBy } from "../../kit/group-by.ts";
import { isWithin } from "../../kit/paths.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import type { FileAttribute } from "../../resources/paths/preserved-attributes.ts";
import { roleFilesDirectory } from "../layout.ts";

interface Part {
  /** The entry of the manifest from which the resource was expanded. */
  readonly index: number;
  readonly declared: DeclaredResource;
  readonly unstated?: readonly FileAttribute[] | undefined;
}

export function needsCompletion({ declared }: Part): boolean {
  return resourceType(declared.spec.type).complete !== undefined;
}

/** Lets each composite resource read its parts, once those have their content. */
export function completeComposites(resources: readonly Part[]): readonly Part[] {
  if (!resources.some(needsCompletion)) return resources;
  return [...groupBy(resources, ({ index }) => index)].flatMap(([index, parts]) => {
    const whole = parts.find(needsCompletion)?.declared;
    const all = parts.map(({ declared }) => declared);
    const completed = whole && resourceType(whole.spec.type).complete?.(whole, all, roleFilesDirectory(whole.role));
    return completed?.map((declared) => ({ index, declared })) ?? parts;
  });
}

/**
 * Moves each implied directory before the first resource in it, such as a data directory or a secret file above a
 * stack. It is left out if the role has declared that directory by then.
 */
export function placeImpliedDirectories(resources: readonly Part[]): readonly Part[] {
  if (!resources.some(({ declared }) => declared.isImplied)) return resources;

  const placed: Part[] = [];
  for (const part of resources) {
    const { isImplied, only } = part.declared;
    const path = isImplied ? declaredPath(part.declared) : null;
    const isDeclared = ({ declared }: Part): boolean =>
      declared.spec.type === part.declared.spec.type &&
      declaredPath(declared) === path &&
      isDeclaredPresent(declared) &&
      (declared.only === undefined || declared.only.join() === only?.join());
    if (path !== null && placed.some(isDeclared)) continue;

    const first = path === null ? -1 : placed.findIndex(({ declared }) => isWithin(declaredPath(declared) ?? "", path));
    placed.splice(first < 0 ? placed.length : first, 0, part);
  }
  return placed;
}
