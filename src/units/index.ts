import type { DesiredState, Node } from "../desired/desired-state.ts";
import { ownerOf } from "../model/unit.ts";
import type { Assignment, Declaration, Unit } from "./contract.ts";
import { withDeployedUpgrades } from "./deployed-upgrade.ts";
import { UNIT_KIND_CATALOGUE } from "./kinds.ts";
import { type NodeMarkersAndReports, withReleaseTargets } from "./leaving.ts";

/** Returns all units of a fleet in run order, ending with undeclared units that some node must still release. */
export function unitsOf(state: DesiredState, observedState: NodeMarkersAndReports): readonly Unit[] {
  const declared = UNIT_KIND_CATALOGUE.flatMap((kind) => kind.units(state));
  const units = withReleaseTargets(declared, state, observedState);
  const retired = new Set(state.nodes.flatMap(({ name, inactive }) => (inactive === "retired" ? name : [])));
  if (retired.size === 0) return units;
  return units.map((unit) => ({ ...unit, targets: unit.targets.filter(({ node }) => !retired.has(node)) }));
}

/** A desired state in which some nodes have earlier versions of some units. */
export interface PinnedState extends DesiredState {
  /** All assignments of these nodes, keyed by node name. */
  readonly pinned?: ReadonlyMap<string, readonly Assignment[]>;
}

/** Returns all units assigned to one node, in apply order. */
export function assignmentsOf(node: Node, state: PinnedState): readonly Assignment[] {
  const own = state.pinned?.get(node.name) ?? UNIT_KIND_CATALOGUE.flatMap((kind) => kind.assignments(node, state));
  return withDeployedUpgrades(own, node, state);
}

const READ_FOR_MS = 30 * 24 * 3_600_000;

/**
 * Returns whether an assignment is still checked on a node. Parcels are rechecked for 30 days after `provedAt`, or
 * after their registration if that is null. A finished round stays finished.
 */
export function isWithinRecheckPeriod(
  { registeredAt, isRound }: Pick<Assignment, "registeredAt" | "isRound">,
  provedAt: string | null,
  now: Date,
): boolean {
  if (isRound) return false;
  return registeredAt === null || now.getTime() - Date.parse(provedAt ?? registeredAt) <= READ_FOR_MS;
}

const declarationCache = new WeakMap<DesiredState, ReadonlyMap<string, Declaration>>();

/** Returns the declarations of all units, keyed by {@link Declaration} name. */
export function declarationsOf(state: DesiredState): ReadonlyMap<string, Declaration> {
  const known = declarationCache.get(state);
  if (known !== undefined) return known;
  const all = UNIT_KIND_CATALOGUE.flatMap((kind) => kind.declarations(state));
  const byName = new Map(all.map((declaration) => [declaration.name, declaration]));
  declarationCache.set(state, byName);
  return byName;
}

/** Returns a unit's declaration, or undefined if no unit has this id. */
export function declarationOf(unit: string, state: DesiredState): Declaration | undefined {
  return declarationsOf(state).get(ownerOf(unit));
}
