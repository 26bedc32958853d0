import type { Diagnostic } from "../../kit/diagnostic.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { DraftEntry } from "../draft.ts";
import type { NodeGroup } from "../schema/group.ts";
import type { NodeFile } from "../schema/node.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/**
 * Reports groups of equal priority that set a variable or fact differently, unless the node or a higher group overrides
 * it.
 */
export const checkGroupConflicts: ValidationRule = ({ groups, nodes }) => {
  const byName = new Map(groups.map((group) => [group.stem, group]));
  const alike = Map.groupBy(
    nodes.filter(({ value }) => value.groups.length > 1),
    ({ value }) => value.groups.join(" "),
  );
  return [...alike].flatMap(([names, members]) => {
    const own = names.split(" ").flatMap((name) => byName.get(name) ?? []);
    return [...disagreements("vars", own, members), ...disagreements("facts", own, members)];
  });
};

/** Reports conflicting variables or facts among `groups`, which must be sorted by increasing priority. */
function disagreements(
  key: "vars" | "facts",
  groups: readonly DraftEntry<NodeGroup>[],
  members: readonly DraftEntry<NodeFile>[],
): Diagnostic[] {
  const settings = groups.flatMap((group) =>
    Object.entries(group.value[key]).map(([name, value]) => ({ group, name, value: stableJson(value) })),
  );
  return [...Map.groupBy(settings, ({ name }) => name)].flatMap(([name, all]) => {
    const last = all.at(-1);
    const other = all.find(
      ({ group, value }) => group.value.priority === last?.group.value.priority && value !== last?.value,
    );
    if (last === undefined || other === undefined) return [];

    const affected = members
      .filter(({ source }) => !Object.keys(source.value[key] ?? {}).includes(name))
      .map(({ stem }) => stem);
    if (affected.length === 0) return [];

    return diagnosticAtEntry(last.group, [key, name], {
      code: "group-conflict",
      message: `the groups ${other.group.stem} and ${last.group.stem} set ${name} differently for ${abbreviateList(affected)}`,
      hint: "Give one of them a higher priority:, or set it on the node.",
    });
  });
}

export const checkEmptyGroups: ValidationRule = ({ groups, nodes }) => {
  const used = new Set(nodes.flatMap(({ value }) => value.groups));
  return groups
    .filter(({ stem }) => !used.has(stem))
    .map((group) =>
      diagnosticAtEntry(group, ["match"], {
        code: "empty-group",
        severity: "warning",
        message: `the group ${group.stem} has no node`,
        hint: "A node must fit every selector of match:, or be listed under nodes:.",
      }),
    );
};
