import type { DesiredState, Node } from "../desired/desired-state.ts";
import { ownerOf } from "../model/unit.ts";
import type { Assignment, Declaration, Unit } from "./contract.ts";
import { KINDS } from "./kinds.ts";
import { type KnownNodes, withLeaving } from "./leaving.ts";

/** Every unit of a fleet, whatever its kind, in the order of a run; last those that some node has to let go of. */
export function unitsOf(state: DesiredState, observedState: KnownNodes): readonly Unit[] {
  const declared = KINDS.flatMap((kind) => kind.units(state));
  const units = withLeaving(declared, state, observedState);
  const retired = new Set(state.nodes.flatMap(({ name, inactive }) => (inactive === "retired" ? name : [])));
  if (retired.size === 0) return units;
  return units.map((unit) => ({ ...unit, targets: unit.targets.filter(({ node }) => !retired.has(node)) }));
}

/** What one node is to be, in apply order. */
export function assignmentsOf(node: Node, state: DesiredState): readonly Assignment[] {
  return KINDS.flatMap((kind) => kind.assignments(node, state));
}

const READ_FOR_MS = 30 * 24 * 3_600_000;

/**
 * Whether a node is still asked for it (DESIGN §3.3): for 30 days what happened once is read again, then it stays as it was proved.
 * `provedAt`: on this node; null: it was not, or nobody knows.
 */
export function isStillRead(
  { registeredAt }: Pick<Assignment, "registeredAt">,
  provedAt: string | null,
  now: Date,
): boolean {
  return registeredAt === null || now.getTime() - Date.parse(provedAt ?? registeredAt) <= READ_FOR_MS;
}

const remembered = new WeakMap<DesiredState, ReadonlyMap<string, Declaration>>();

/** By name, see {@link Declaration}. */
export function declarationsOf(state: DesiredState): ReadonlyMap<string, Declaration> {
  const known = remembered.get(state);
  if (known !== undefined) return known;
  const all = KINDS.flatMap((kind) => kind.declarations(state));
  const byName = new Map(all.map((one) => [one.name, one]));
  remembered.set(state, byName);
  return byName;
}

/** undefined: the state declares nothing under this id. */
export function declarationOf(unit: string, state: DesiredState): Declaration | undefined {
  return declarationsOf(state).get(ownerOf(unit));
}
