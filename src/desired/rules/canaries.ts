import { type Diagnostic, ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import { didYouMean } from "../schema/nearest.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Checks that a role's canary is one of its nodes, and that the role is rolled out in waves. */
export const checkCanaries: ValidationRule = (draft) =>
  draft.roles.flatMap((entry) => [...notATarget(draft, entry), ...withoutWaves(entry)]);

function notATarget(draft: FleetDraft, role: DraftEntry<RoleFile>): Diagnostic[] {
  const { canary } = role.value.rollout;
  if (canary === undefined) return [];

  const node = draft.nodes.find(({ stem }) => stem === canary);
  // The node's file is invalid, so its roles are unknown.
  if (node === undefined && draft.names.nodes.has(canary)) return [];

  const targets = (target: typeof node) =>
    target !== undefined && roleNamesOf(target.value, draft.names.roles).includes(role.stem);
  if (targets(node)) return [];

  const why = node === undefined ? `there is no node ${canary}` : `${canary} does not have the role ${role.stem}`;
  const hint = didYouMean(
    canary,
    draft.nodes.filter(targets).map(({ stem }) => stem),
    "Name a node that has this role, or remove canary:.",
  );
  return [diagnosticAtEntry(role, ["rollout", "canary"], { code: "canary-not-a-target", message: why, hint })];
}

function withoutWaves(role: DraftEntry<RoleFile>): Diagnostic[] {
  const { risk, rollout } = role.value;
  const key = rollout.canary !== undefined ? "canary" : rollout.concurrent === true ? "concurrent" : null;
  if (risk === "risky" || key === null) return [];

  return [
    diagnosticAtEntry(role, ["rollout", key], {
      code: "canary-of-safe",
      ...ERROR_IF_NEW,
      message: `a role with risk: safe goes to all its nodes in one wave, so ${key} has no effect`,
      hint: `Remove ${key}:, or write risk: risky.`,
    }),
  ];
}
