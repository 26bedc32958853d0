import type { DesiredState, Node } from "../desired/desired-state.ts";
import { cached } from "../kit/cached.ts";
import { ownerOf } from "../model/unit.ts";
import type { Assignment, Declaration, Unit } from "./contract.ts";
import { withDeployedUpgrades } from "./deployed-upgrade.ts";
import { enforcedOf } from "./enforced.ts";
import { withFirstVersions } from "./first-versions.ts";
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

/** Returns what is enforced on one node, in apply order. Only these units create, remove or close anything there. */
export function assignmentsOf(node: Node, state: PinnedState): readonly Assignment[] {
  return enforcedOf(comparedAssignmentsOf(node, state));
}

/** Returns everything that a node is compared with, in apply order. That includes the roles that only observe. */
export function comparedAssignmentsOf(node: Node, state: PinnedState): readonly Assignment[] {
  const own = state.pinned?.get(node.name) ?? UNIT_KIND_CATALOGUE.flatMap((kind) => kind.assignments(node, state));
  return withDeployedUpgrades(withFirstVersions(own, node, state), node, state);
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

type Declarations = ReadonlyMap<string, Declaration>;

const enforcedDeclarations = new WeakMap<DesiredState, Declarations>();
const comparedDeclarations = new WeakMap<DesiredState, Declarations>();

/** Returns the declarations of the enforced units, by name. */
export function declarationsOf(state: DesiredState): Declarations {
  return cached(enforcedDeclarations, state, () => byName(enforcedOf([...comparedDeclarationsOf(state).values()])));
}

/** Returns the declarations of all units, by name. They include the roles that only observe. */
export function comparedDeclarationsOf(state: DesiredState): Declarations {
  return cached(comparedDeclarations, state, () =>
    byName(UNIT_KIND_CATALOGUE.flatMap((kind) => kind.declarations(state))),
  );
}

function byName(declarations: readonly Declaration[]): Declarations {
  return new Map(declarations.map((declaration) => [declaration.name, declaration]));
}

/** Returns a unit's declaration, or undefined if no unit has this id. */
export function declarationOf(unit: string, state: DesiredState): Declaration | undefined {
  return comparedDeclarationsOf(state).get(ownerOf(unit));
}
