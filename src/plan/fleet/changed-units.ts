import type { DesiredState } from "../../desired/desired-state.ts";
import { currentNamesByAlias } from "../../desired/former-names.ts";
import { cached } from "../../kit/cached.ts";
import { unitsOf } from "../../units/index.ts";

/** The digest of every unit in a desired state, and of what it requires of each node. */
export interface UnitDigests {
  readonly nodes: readonly string[];
  /** The current name of each node by its former ones. */
  readonly renamed: ReadonlyMap<string, string>;
  readonly units: ReadonlyMap<string, { readonly digest: string; readonly targets: ReadonlyMap<string, string> }>;
}

export const NO_UNITS: UnitDigests = { nodes: [], renamed: new Map(), units: new Map() };

const digestsByState = new WeakMap<DesiredState, UnitDigests>();

export function unitDigestsOf(state: DesiredState): UnitDigests {
  return cached(digestsByState, state, () => readDigests(state));
}

function readDigests(state: DesiredState): UnitDigests {
  const units = unitsOf(state, { states: new Map(), reports: new Map() }).map(
    ({ id, digest, targets }) =>
      [id, { digest, targets: new Map(targets.map((target) => [target.node, target.digest])) }] as const,
  );
  return {
    nodes: state.nodes.filter(({ inactive }) => inactive !== "retired").map(({ name }) => name),
    renamed: currentNamesByAlias(state.nodes),
    units: new Map(units),
  };
}

/** Gives the targets of an earlier state the names that they have in a later one, because a rename changes no unit. */
export function withLaterNames(before: UnitDigests, after: UnitDigests): UnitDigests {
  const known = new Set(before.nodes);
  const names = new Map([...after.renamed].filter(([former, name]) => known.has(former) && !known.has(name)));
  if (names.size === 0) return before;

  const rename = (node: string): string => names.get(node) ?? node;
  const units = [...before.units].map(
    ([id, { digest, targets }]) =>
      [id, { digest, targets: new Map([...targets].map(([node, own]) => [rename(node), own])) }] as const,
  );
  return { ...before, nodes: before.nodes.map(rename), units: new Map(units) };
}

/** Returns the units that a change affects, in run order. A node that leaves the roster affects none. */
export function changedUnits(earlier: UnitDigests, after: UnitDigests): readonly string[] {
  const before = withLaterNames(earlier, after);
  const staying = new Set(after.nodes);
  return [...new Set([...after.units.keys(), ...before.units.keys()])].filter((unit) => {
    const old = before.units.get(unit);
    const now = after.units.get(unit);
    const differs = (node: string): boolean => staying.has(node) && old?.targets.get(node) !== now?.targets.get(node);
    return old?.digest !== now?.digest || [old, now].some((side) => [...(side?.targets.keys() ?? [])].some(differs));
  });
}

/**
 * Returns the nodes that a change adds to a unit or takes from it, if that is all that it does to the unit. Returns null if
 * it revises the unit, so that a node which keeps the unit would get something else.
 */
export function retargetedNodes(unit: string, before: UnitDigests, after: UnitDigests): readonly string[] | null {
  const old = withLaterNames(before, after).units.get(unit);
  const now = after.units.get(unit);
  if (old === undefined || now === undefined || old.digest !== now.digest) return null;
  if ([...now.targets].some(([node, digest]) => (old.targets.get(node) ?? digest) !== digest)) return null;
  return [...old.targets.keys(), ...now.targets.keys()].filter(
    (node) => old.targets.has(node) !== now.targets.has(node),
  );
}
