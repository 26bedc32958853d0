import { addToGroup } from "../../kit/add-to-group.ts";
import { type Diagnostic, ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { ExpandedRole } from "../expansion/expanded-role.ts";
import { type ProblemText, problemAt } from "../problem-at.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import type { NodeFile } from "../schema/node.ts";

/** A pure cross-file validation rule, which returns its diagnostics. */
export type ValidationRule = (draft: FleetDraft) => readonly Diagnostic[];

/** Some nodes of the fleet, with their roles as they get them. */
export type ResourceView = FleetDraft<ExpandedRole>;

/** A validation rule that reads resources. It is applied to each view. */
export type ResourceRule = (view: ResourceView) => readonly Diagnostic[];

/** Caches the result of `nodesByRole`, which several rules use. */
const having = new WeakMap<FleetDraft<unknown>, ReadonlyMap<string, readonly DraftEntry<NodeFile>[]>>();

/** Maps each role name to the nodes that have the role. */
export function nodesByRole(draft: FleetDraft<unknown>): ReadonlyMap<string, readonly DraftEntry<NodeFile>[]> {
  const known = having.get(draft);
  if (known !== undefined) return known;
  const groups = new Map<string, DraftEntry<NodeFile>[]>();
  for (const node of draft.nodes)
    for (const role of roleNamesOf(node.value, draft.names.roles)) addToGroup(groups, role, node);
  having.set(draft, groups);
  return groups;
}

/** A role that was merged without a check must still load, so what that check finds is an error only if it is new. */
export function excuseUnchecked({ converted }: RoleFile, diagnostic: Diagnostic): Diagnostic {
  const isExcused = converted?.wasPartlyChecked === true && diagnostic.severity === "error";
  return isExcused ? { ...diagnostic, ...ERROR_IF_NEW } : diagnostic;
}

/** Creates a diagnostic located at a value in the entry's file. */
export function diagnosticAtEntry(entry: DraftEntry<unknown>, path: YamlPath, problem: ProblemText): Diagnostic {
  return problemAt(entry.source, path, "value", problem);
}
