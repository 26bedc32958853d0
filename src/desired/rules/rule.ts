import { addToGroup } from "../../kit/add-to-group.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { type ProblemText, problemAt } from "../problem-at.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import type { NodeFile } from "../schema/node.ts";
import { resourceAppliesToNode } from "../selectors.ts";

/** A pure cross-file validation rule, which returns its diagnostics. */
export type ValidationRule = (draft: FleetDraft) => readonly Diagnostic[];

/** Caches the result of `nodesByRole`, which several rules use. */
const having = new WeakMap<FleetDraft, ReadonlyMap<string, readonly DraftEntry<NodeFile>[]>>();

/** Maps each role name to the nodes that have the role. */
export function nodesByRole(draft: FleetDraft): ReadonlyMap<string, readonly DraftEntry<NodeFile>[]> {
  const known = having.get(draft);
  if (known !== undefined) return known;
  const groups = new Map<string, DraftEntry<NodeFile>[]>();
  for (const node of draft.nodes)
    for (const role of roleNamesOf(node.value, draft.names.roles)) addToGroup(groups, role, node);
  having.set(draft, groups);
  return groups;
}

/** Returns the nodes among `having` that get both resources, according to the resources' `only` selectors. */
export function nodesWithBothResources(
  [one, other]: readonly [DeclaredResource, DeclaredResource],
  having: readonly DraftEntry<NodeFile>[],
  { names }: Pick<FleetDraft, "names">,
): readonly DraftEntry<NodeFile>[] {
  const isAsked = (resource: DeclaredResource, { stem, value }: DraftEntry<NodeFile>) =>
    resourceAppliesToNode(resource, { ...value, name: stem }, names.roles);
  return having.filter((node) => isAsked(one, node) && isAsked(other, node));
}

/** Creates a diagnostic located at a value in the entry's file. */
export function diagnosticAtEntry(entry: DraftEntry<unknown>, path: YamlPath, problem: ProblemText): Diagnostic {
  return problemAt(entry.source, path, "value", problem);
}
