import { parse } from "yaml";
import { stableJson } from "../../../kit/stable-json.ts";
import type { PlanFinding } from "../../../model/document/plan-document.ts";
import type { ChangedFile, History } from "../../../ports/history.ts";

/**
 * Matches the workflows that never run before a merge, so that editing them cannot affect a pull request's own plan.
 */
const RUN_AFTER_MERGE = /^\.github\/workflows\/(reconcile|audit|comment)\.yml$/;

/**
 * Returns true if a pull request changes something under .github/ that runs before the merge and could forge its plan.
 */
export async function canTamperWithPlan(
  history: Pick<History, "changedFiles">,
  base: string,
  head: string,
): Promise<boolean> {
  const changed = await history.changedFiles(base, head, ".github");
  return changed === null || !changed.every((file) => RUN_AFTER_MERGE.test(file.path) && hasSameTriggers(file));
}

function hasSameTriggers({ before, after }: ChangedFile): boolean {
  try {
    return before !== null && after !== null && stableJson(parse(before).on) === stableJson(parse(after).on);
  } catch {
    return false;
  }
}

export const WORKFLOW_CHANGED: PlanFinding = {
  code: "workflow-changed",
  message:
    "this pull request changes .github/, so this plan does not count as reviewed: the merge run will refuse removals, restarts and new access",
  hint: "Move the change of .github/ to its own pull request.",
  file: null,
  line: null,
};
