import type { DesiredState } from "../desired/desired-state.ts";
import { cached } from "../kit/cached.ts";
import type { Assignment } from "./contract.ts";
import { comparedAssignmentsOf } from "./index.ts";

const nodesByName = new WeakMap<DesiredState, ReadonlyMap<string, DesiredState["nodes"][number]>>();

export function nodeIn(state: DesiredState, name: string): DesiredState["nodes"][number] | undefined {
  return cached(nodesByName, state, () => new Map(state.nodes.map((node) => [node.name, node]))).get(name);
}

export function hasNode(state: DesiredState | null, name: string): boolean {
  return state !== null && nodeIn(state, name) !== undefined;
}

/** Returns what a desired state requires of a node for one unit, or undefined if it requires nothing. */
export function assignmentIn(state: DesiredState, unit: string, name: string): Assignment | undefined {
  const node = nodeIn(state, name);
  return node === undefined
    ? undefined
    : comparedAssignmentsOf(node, state).find((assignment) => assignment.unit === unit);
}
