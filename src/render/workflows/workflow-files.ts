import { auditWorkflow } from "./audit.ts";
import { commentWorkflow } from "./comment.ts";
import type { WorkflowSetup } from "./parts.ts";
import { pullRequestWorkflow } from "./pull-request.ts";
import { reconcileWorkflow } from "./reconcile.ts";

/**
 * Generates a fleet's workflows, keyed by file name. The names matter, because comment.yml starts reconcile.yml by
 * name.
 */
export function workflowTexts(setup: WorkflowSetup): ReadonlyMap<string, string> {
  return new Map([
    ["pull-request.yml", pullRequestWorkflow(setup)],
    ["reconcile.yml", reconcileWorkflow(setup)],
    ["audit.yml", auditWorkflow(setup)],
    ["comment.yml", commentWorkflow(setup)],
  ]);
}
