import type { DesiredState, Node } from "../desired/desired-state.ts";
import type { Parcel } from "../desired/parcels/parcel.ts";
import { unitId } from "../model/unit.ts";
import type { UnitTarget } from "./contract.ts";
import { newestUpgrade, upgradePathOf } from "./earlier-upgrades.ts";
import { unitTarget } from "./unit-target.ts";

/** Returns the ids of the upgrades on a node's path, in order. */
function upgradesFor({ name, profiles }: Node, profile: string, state: DesiredState): readonly string[] {
  if (!profiles.includes(profile)) return [];
  const newest = newestUpgrade(profile, state);
  return [...(upgradePathOf(name, profile, state)?.steps ?? []), ...(newest === undefined ? [] : [newest.id])];
}

/** A node is compared with one upgrade of a profile at a time, or each would count as drift from the other. */
export function isUpgradeAssigned({ id }: Parcel, profile: string, node: Node, state: DesiredState): boolean {
  const path = upgradesFor(node, profile, state);
  return state.upgradePaths?.assignsEveryStep ? path.includes(id) : path[0] === id;
}

/**
 * The newest upgrade targets all nodes with its profile, including later ones. Another one targets the nodes that need
 * it, and those that have passed it, which are its canaries and its earlier stages.
 */
export function upgradeTargets({ id, digest }: Parcel, profile: string, state: DesiredState): readonly UnitTarget[] {
  if (state.upgradePaths === undefined && newestUpgrade(profile, state)?.id !== id) return [];
  return state.nodes.flatMap((node): UnitTarget[] => {
    const path = upgradesFor(node, profile, state);
    const place = path.indexOf(id);
    const isPassed = place < 0 && upgradePathOf(node.name, profile, state)?.passed.includes(id) === true;
    if (place < 0 && !isPassed) return [];
    const target = unitTarget(node, "converge", digest);
    if (isPassed) return [{ ...target, isPassed }];
    return [
      place === 0 ? target : { ...target, after: path.slice(0, place).map((parcel) => unitId("parcel", parcel)) },
    ];
  });
}

/** Returns whether the upgrade is on some node's path before the newest one. */
export function isStepOfSomeNode({ id }: Parcel, { upgradePaths }: DesiredState): boolean {
  return [...(upgradePaths?.nodes.values() ?? [])].some((paths) => paths.some(({ steps }) => steps.includes(id)));
}
