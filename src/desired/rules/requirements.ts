import type { Diagnostic } from "../../kit/diagnostic.ts";
import { ownerOf } from "../../model/unit.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import { didYouMean } from "../schema/nearest.ts";
import type { NodeFile } from "../schema/node.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Reports cycles in `requires`, which would leave the apply order undefined. */
export const checkRequiresCycles: ValidationRule = ({ roles }) => {
  const byName = new Map(roles.map((entry) => [entry.stem, entry]));
  return roles.flatMap((entry) => {
    const circle = findCycleFrom(entry.stem, (name) => byName.get(name)?.value.requires ?? []);
    if (circle === null) return [];
    return diagnosticAtEntry(entry, ["requires", entry.value.requires.indexOf(circle[1] ?? "")], {
      code: "requires-cycle",
      message: `requires forms a loop: ${circle.join(" → ")}`,
      hint: "Remove one of them from requires.",
    });
  });
};

/** Checks that `rollout.after` names existing roles and forms no cycle together with `requires`. */
export const checkRolloutOrder: ValidationRule = ({ roles, names }) => {
  const earlier = new Map(
    roles.map(({ stem, value }) => [stem, [...value.requires, ...(value.rollout.after ?? []).map(ownerOf)]]),
  );
  return roles.flatMap((entry) =>
    (entry.value.rollout.after ?? []).map(ownerOf).flatMap((other, index) => {
      const path = ["rollout", "after", index];
      if (!names.roles.has(other))
        return diagnosticAtEntry(entry, path, {
          code: "unknown-role",
          message: `there is no role ${other}`,
          hint: didYouMean(other, [...names.roles], "Remove it from after."),
        });

      const circle = findCycleFrom(entry.stem, (name) => (name === entry.stem ? [other] : (earlier.get(name) ?? [])));
      if (circle === null) return [];

      return diagnosticAtEntry(entry, path, {
        code: "after-cycle",
        message: `these roles wait for each other: ${circle.join(" → ")}`,
        hint: "Remove one of them from after or requires.",
      });
    }),
  );
};

/** Returns the shortest dependency path from a role back to itself, or null if there is no cycle. */
function findCycleFrom(start: string, earlierThan: (role: string) => readonly string[]): readonly string[] | null {
  const cameFrom = new Map<string, string>();
  const queue = [start];
  for (const name of queue) {
    for (const next of earlierThan(name)) {
      if (next === start) return wayTo(name, start, cameFrom);
      if (cameFrom.has(next)) continue;
      cameFrom.set(next, name);
      queue.push(next);
    }
  }
  return null;
}

function wayTo(last: string, start: string, cameFrom: ReadonlyMap<string, string>): readonly string[] {
  const way = [start];
  for (let name: string | undefined = last; name !== undefined && name !== start; name = cameFrom.get(name))
    way.unshift(name);
  return [start, ...way];
}

/** Checks that each node has the roles that its roles require, and no roles that exclude each other. */
export const checkRoleRequirements: ValidationRule = (draft) => {
  const tied = draft.roles.filter(({ value }) => value.requires.length + value.mutually_exclusive.length > 0);
  if (tied.length === 0) return [];

  const byName = new Map(tied.map((entry) => [entry.stem, entry.value]));
  return draft.nodes.flatMap((entry) => {
    const names = roleNamesOf(entry.value, draft.names.roles);
    const there = new Set(names);
    return [...there].flatMap((name) => {
      const role = byName.get(name);
      if (role === undefined) return [];
      return [...missing(draft, entry, name, role, there), ...excluded(entry, name, role, there, byName)];
    });
  });
};

function missing(
  draft: FleetDraft,
  entry: DraftEntry<NodeFile>,
  name: string,
  role: RoleFile,
  there: ReadonlySet<string>,
): Diagnostic[] {
  return role.requires
    .filter((required) => !there.has(required) && draft.names.roles.has(required))
    .map((required) =>
      atRole(entry, name, {
        code: "requires-missing",
        message: `the role ${name} requires ${required}, which this node does not have`,
        hint: `Add ${required} to roles:, or remove ${name}.`,
      }),
    );
}

function excluded(
  entry: DraftEntry<NodeFile>,
  name: string,
  role: RoleFile,
  there: ReadonlySet<string>,
  byName: ReadonlyMap<string, RoleFile>,
): Diagnostic[] {
  // If both roles exclude each other, only the alphabetically first role reports it.
  const isReportedByOther = (other: string) =>
    other < name && (byName.get(other)?.mutually_exclusive.includes(name) ?? false);
  return role.mutually_exclusive
    .filter((other) => there.has(other) && other !== name && !isReportedByOther(other))
    .map((other) =>
      atRole(entry, name, {
        code: "mutually-exclusive",
        message: `the roles ${name} and ${other} exclude each other and are both on this node`,
        hint: "Remove one of them from roles:.",
      }),
    );
}

/** Creates a diagnostic at a role's position in the node's `roles`, or at the key itself for the implicit base role. */
function atRole(
  entry: DraftEntry<NodeFile>,
  role: string,
  problem: Parameters<typeof diagnosticAtEntry>[2],
): Diagnostic {
  const index = entry.value.roles.indexOf(role);
  return diagnosticAtEntry(entry, index === -1 ? ["roles"] : ["roles", index], problem);
}
