import { auditWorkflow } from "./audit.ts";
import { commentWorkflow } from "./comment.ts";
import type { WorkflowSetup } from "./parts.ts";
import { pullRequestWorkflow } from "./pull-request.ts";
import { reconcileWorkflow } from "./reconcile.ts";
import { REHEARSAL_WORKFLOW, rehearsalCommentWorkflow, rehearsalWorkflow } from "./rehearsal.ts";
import { RELEASE_LAUNCHER, releaseLauncher } from "./release-launcher.ts";

/**
 * Generates a fleet's workflows, keyed by file name. The names matter, because comment.yml starts reconcile.yml by
 * name.
 */
export function workflowTexts(setup: WorkflowSetup): ReadonlyMap<string, string> {
  const texts = new Map([
    ["pull-request.yml", pullRequestWorkflow(setup)],
    ["reconcile.yml", reconcileWorkflow(setup)],
    ["audit.yml", auditWorkflow(setup)],
    ["comment.yml", commentWorkflow(setup)],
  ]);
  if (setup.launcher !== undefined) texts.set(RELEASE_LAUNCHER, releaseLauncher(setup));
  if (!setup.rehearses) return texts;

  return texts
    .set(REHEARSAL_WORKFLOW, rehearsalWorkflow(setup))
    .set("rehearsal-comment.yml", rehearsalCommentWorkflow(setup));
}
