import type { Diagnostic } from "../../kit/diagnostic.ts";
import { addTo } from "../../kit/group-by.ts";
import type { Declared } from "../../resources/contract.ts";
import type { Draft, DraftEntry } from "../draft.ts";
import { type ProblemText, problemAt } from "../problem-at.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import type { NodeFile } from "../schema/node.ts";
import { isAskedOf } from "../selectors.ts";
import type { YamlPath } from "../yaml/place.ts";

/** One thing that must hold across files. Pure; a rule that finds nothing returns nothing. */
export type Rule = (draft: Draft) => readonly Diagnostic[];

/** Several rules ask. */
const having = new WeakMap<Draft, ReadonlyMap<string, readonly DraftEntry<NodeFile>[]>>();

/** The nodes that have each role. */
export function nodesByRole(draft: Draft): ReadonlyMap<string, readonly DraftEntry<NodeFile>[]> {
  const known = having.get(draft);
  if (known !== undefined) return known;
  const groups = new Map<string, DraftEntry<NodeFile>[]>();
  for (const node of draft.nodes)
    for (const role of roleNamesOf(node.value, draft.names.roles)) addTo(groups, role, node);
  having.set(draft, groups);
  return groups;
}

/** Some node may be asked for both: `having` are those that have the role of each, and neither leaves the other out. */
export function meetOn(
  [one, other]: readonly [Declared, Declared],
  having: readonly DraftEntry<NodeFile>[],
  { names }: Pick<Draft, "names">,
): readonly DraftEntry<NodeFile>[] {
  const isAsked = (resource: Declared, { stem, value }: DraftEntry<NodeFile>) =>
    isAskedOf(resource, { ...value, name: stem }, names.roles);
  return having.filter((node) => isAsked(one, node) && isAsked(other, node));
}

/** A finding at a value of an entry's file. */
export function at(entry: DraftEntry<unknown>, path: YamlPath, problem: ProblemText): Diagnostic {
  return problemAt(entry.source, path, "value", problem);
}
