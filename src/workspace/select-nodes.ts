import type { DesiredState, Node } from "../desired/desired-state.ts";
import { type NodeWork, nodeWork } from "../engine/node/node-work.ts";
import type { UncheckedScope } from "../model/node/drift-report.ts";
import type { Refusal } from "../output/result.ts";
import type { SecretValues } from "../resources/contract.ts";
import type { Assignment } from "../units/contract.ts";
import { comparedAssignmentsOf, comparedDeclarationsOf, isWithinRecheckPeriod } from "../units/index.ts";
import { type ResolvedSelector, resolveSelectors, type Selection } from "./selectors.ts";

export interface SelectedNodes {
  readonly works: readonly NodeWork[];
  readonly leftOut: UncheckedScope;
}

/** Returns the work on each selected node. */
export function selectNodes(
  state: DesiredState,
  selection: Selection,
  secrets: SecretValues,
  now: Date,
): SelectedNodes | Refusal {
  const found = chooseNodes(state, selection);
  if ("code" in found) return found;
  const { nodes: chosen, roles } = found;
  const only = roles.length === 0 ? null : new Set(roles);
  const isAsked = (assignment: Assignment) => isWithinRecheckPeriod(assignment, null, now);
  const works = chosen.map((node) => nodeWork(state, node, only, secrets, isAsked));
  return { works, leftOut: { nodes: namesWithout(state.nodes, chosen), roles: rolesWithout(state, chosen, only) } };
}

/**
 * Returns the selected nodes in roster order, and the selected roles. Selectors of the same kind are combined with OR,
 * and different kinds with AND. A selector that matches nothing is refused.
 */
export function chooseNodes(
  state: DesiredState,
  selection: Selection,
): { readonly nodes: readonly Node[]; readonly roles: readonly string[] } | Refusal {
  const criteria = resolveSelectors(state, selection);
  if ("code" in criteria) return criteria;
  const nodes = state.nodes.filter((node) => isChosen(node, criteria));
  if (nodes.length === 0 && criteria.length > 0) return nothingSelected(criteria);
  return { nodes, roles: criteria.flatMap(({ role }) => role ?? []) };
}

function isChosen(node: Node, criteria: readonly ResolvedSelector[]): boolean {
  const kinds = Map.groupBy(criteria, ({ kind }) => kind);
  return [...kinds.values()].every((alternatives) => alternatives.some(({ nodes }) => nodes.has(node.name)));
}

/** Returns the refusal for selectors that each match some node but have no node in common. */
function nothingSelected(criteria: readonly ResolvedSelector[]): Refusal {
  const fits = criteria.map(({ asked, nodes }) => `${asked}: ${[...nodes].slice(0, 5).join(", ")}`);
  return { code: "nothing-selected", message: "no node matches all the selected criteria", hint: fits.join("; ") };
}

function namesWithout(all: readonly Node[], chosen: readonly Node[]): readonly string[] {
  const names = new Set(chosen.map(({ name }) => name));
  return all.map(({ name }) => name).filter((name) => !names.has(name));
}

function rolesWithout(
  state: DesiredState,
  chosen: readonly Node[],
  only: ReadonlySet<string> | null,
): readonly string[] {
  if (only === null) return [];
  const names = new Set(chosen.flatMap((node) => comparedAssignmentsOf(node, state).map(({ name }) => name)));
  return [...comparedDeclarationsOf(state).keys()].filter((name) => names.has(name) && !only.has(name));
}
