import { type DesiredState, isRendered, type Role } from "../../desired/desired-state.ts";
import { isWithin } from "../../kit/paths.ts";
import { ownerOf } from "../../model/unit.ts";
import { declaredService, mountedPaths, serviceNames } from "../../resources/declared-services.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { Unit } from "../../units/contract.ts";
import { declarationsOf } from "../../units/index.ts";
import { isParcel } from "../../units/unit-predicates.ts";

/**
 * Returns whether a unit may interrupt a role. That holds for the role itself, any parcel, an action on nodes, anything that may reboot,
 * and a role that restarts its services or writes their files.
 */
export function mayInterrupt(unit: Unit, role: Role, state: DesiredState): boolean {
  if (unit.kind === "action" && !unit.pace.interrupts) return false;

  const owner = unit.kind === "action" ? unit.role : ownerOf(unit.id);
  if (owner === role.name || owner === null || isParcel(unit) || unit.reboot !== "never") return true;
  if (!isRendered(role)) return false;

  const services = role.resources.flatMap(({ spec }) => serviceNames(spec));
  const isUnitFile = (path: string | null): boolean => services.some((name) => path?.includes(`/${name}`));
  const unitFiles = role.resources
    .flatMap((resource) =>
      resource.content !== null && isUnitFile(declaredPath(resource))
        ? new TextDecoder().decode(resource.content.bytes())
        : [],
    )
    .join("\n");

  const mounted = role.resources.flatMap(({ spec }) => mountedPaths(spec));
  const isMounted = (path: string): boolean => mounted.some((source) => source !== "/" && isWithin(path, source));
  return (declarationsOf(state).get(owner)?.resources ?? []).some((resource) => {
    const { spec } = resource;
    const path = declaredPath(resource);
    const possible = resourceType(spec.type).disruption?.mayRestart?.(spec) ?? [];
    const named = [...possible, ...(spec.restarts ?? []), ...(spec.reloads ?? []), declaredService(spec)?.name.name];
    return (
      resourceType(spec.type).sideEffects?.areUnknown === true ||
      services.some((name) => named.includes(name)) ||
      isUnitFile(path) ||
      (path !== null && (unitFiles.includes(`${path}\n`) || isMounted(path)))
    );
  });
}
