import type { Diagnostic } from "../../kit/diagnostic.ts";
import { addTo } from "../../kit/group-by.ts";
import type { Declared } from "../../resources/contract.ts";
import type { Draft, DraftEntry } from "../draft.ts";
import { type ProblemText, problemAt } from "../problem-at.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import type { NodeFile } from "../schema/node.ts";
import { isAskedOf } from "../selectors.ts";
import type { YamlPath } from "../yaml/place.ts";

/** A pure cross-file validation rule, which returns its diagnostics. */
export type Rule = (draft: Draft) => readonly Diagnostic[];

/** Caches the result of `nodesByRole`, which several rules use. */
const having = new WeakMap<Draft, ReadonlyMap<string, readonly DraftEntry<NodeFile>[]>>();

/** Maps each role name to the nodes that have the role. */
export function nodesByRole(draft: Draft): ReadonlyMap<string, readonly DraftEntry<NodeFile>[]> {
  const known = having.get(draft);
  if (known !== undefined) return known;
  const groups = new Map<string, DraftEntry<NodeFile>[]>();
  for (const node of draft.nodes)
    for (const role of roleNamesOf(node.value, draft.names.roles)) addTo(groups, role, node);
  having.set(draft, groups);
  return groups;
}

/** Returns the nodes among `having` that get both resources, according to the resources' `only` selectors. */
export function meetOn(
  [one, other]: readonly [Declared, Declared],
  having: readonly DraftEntry<NodeFile>[],
  { names }: Pick<Draft, "names">,
): readonly DraftEntry<NodeFile>[] {
  const isAsked = (resource: Declared, { stem, value }: DraftEntry<NodeFile>) =>
    isAskedOf(resource, { ...value, name: stem }, names.roles);
  return having.filter((node) => isAsked(one, node) && isAsked(other, node));
}

/** Creates a diagnostic located at a value in the entry's file. */
export function at(entry: DraftEntry<unknown>, path: YamlPath, problem: ProblemText): Diagnostic {
  return problemAt(entry.source, path, "value", problem);
}
