import { givesSecrets, permissionsOf, starts, type WorkflowEvent } from "../../../../../support/workflows/event.ts";
import { expressionsIn } from "../../../../../support/workflows/expressions.ts";
import type { Job, Step, Workflow } from "../../../../../support/workflows/workflow-file.ts";

/** Whose code runs: a pull request's, the base's, the default branch's, or that of a pinned or unpinned action. */
export type Code = "pull-request" | "base" | "default-branch" | "pinned-action" | "unpinned-action" | "unknown";

export interface Exposure {
  readonly workflow: string;
  readonly job: string;
  readonly event: string;
  readonly trusted: boolean;
  /** The secrets that the job mentions and the event provides. `*` means all of them, as with toJSON(secrets). */
  readonly secrets: readonly string[];
  /** The sorted write permissions, such as `contents: write`. Every step can reach the token. */
  readonly writes: readonly string[];
  readonly runs: readonly Code[];
  /** Untrusted text that is interpolated into a script or a program's name. */
  readonly injections: readonly string[];
}

const UNTRUSTED =
  /github\s*\.\s*(event\s*\.\s*(issue|pull_request|comment|review|discussion|head_commit|commits|pages|merge_group|inputs)\b(?!\s*\.\s*(number|id|merged|draft|node_id|head\s*\.\s*sha|base\s*\.\s*sha|head_sha|base_sha)\b)|head_ref|ref_name|base_ref|actor|triggering_actor)|\binputs\s*\.|github\s*\[|toJSON\s*\(\s*github/i;

/** Returns what each job that the event can start has access to, and whose code it runs. */
export function exposures(workflow: Workflow, event: WorkflowEvent): Exposure[] {
  if (!starts(workflow, event)) return [];
  return Object.entries(workflow.jobs).map(([id, job]) => exposure(workflow, id, job, event));
}

function exposure(workflow: Workflow, id: string, job: Job, event: WorkflowEvent): Exposure {
  const { steps } = job;
  const mentioned = secretsIn(JSON.stringify([workflow.env, job]));
  const permissions = permissionsOf(workflow, job, event);
  return {
    workflow: workflow.path,
    job: id,
    event: event.name,
    trusted: event.untrusted !== true,
    secrets: givesSecrets(event) ? mentioned : [],
    writes: Object.entries(permissions)
      .flatMap(([name, level]) => (level === "write" ? `${name}: write` : []))
      .sort(),
    runs: [...new Set([...steps.flatMap((step) => codeOf(step, event)), ...workflowsOwn(event)])].sort(),
    injections: steps.flatMap(injectionsIn),
  };
}

/** On pull_request, the workflow file comes from the merge commit, so its `run:` lines are the pull request's code. */
function workflowsOwn(event: WorkflowEvent): Code[] {
  switch (event.name) {
    case "pull_request":
    // A queue's commit holds what is about to be merged, reviewed or not.
    case "merge_group":
      return ["pull-request"];
    case "push":
      return ["base"];
    case "pull_request_target":
      return ["base"];
    default:
      return ["default-branch"];
  }
}

function codeOf(step: Step, event: WorkflowEvent): Code[] {
  const { uses } = step;
  if (uses === undefined || uses.startsWith("./")) return [];
  if (!uses.startsWith("actions/checkout@")) return [pinning(uses)];
  const ref = step.with?.ref === undefined ? "" : String(step.with.ref);
  return [pinning(uses), checkedOut(ref, step.with?.repository, event)];
}

const pinning = (uses: string): Code => (/@[0-9a-f]{40}$/.test(uses) ? "pinned-action" : "unpinned-action");

/** Returns whose files a checkout fetches. Anything later built or run from the workspace is their code. */
function checkedOut(ref: string, repository: unknown, event: WorkflowEvent): Code {
  if (repository !== undefined) return "unknown";
  if (/pull_request\s*\.\s*base|merge_group\s*\.\s*base_sha|github\s*\.\s*base_ref/.test(ref)) return "base";
  if (/default_branch/.test(ref)) return "default-branch";
  if (/pull_request\s*\.\s*head|head_ref|head_sha|refs\/pull|merge_commit_sha/.test(ref)) return "pull-request";
  if (ref === "" || /^\$\{\{\s*github\s*\.\s*(sha|ref)\s*\}\}$/.test(ref)) return workflowsOwn(event)[0] ?? "unknown";
  return /\$\{\{/.test(ref) ? "unknown" : "base";
}

function secretsIn(text: string): string[] {
  const found = expressionsIn(text).flatMap(({ source }) => {
    const named = [...source.matchAll(/secrets\s*(?:\.\s*([\w-]+)|\[\s*\\?'([\w-]+)\\?'\s*\])/gi)].map(
      (one) => one[1] ?? one[2] ?? "*",
    );
    const bare = source.replace(/secrets\s*(?:\.\s*[\w-]+|\[\s*\\?'[\w-]+\\?'\s*\])/gi, "");
    return /\bsecrets\b/i.test(bare) ? [...named, "*"] : named;
  });
  return [...new Set(found)].sort();
}

/** Checks `run:` and also an action's `with: script:`, which is code too. */
function injectionsIn(step: Step): string[] {
  const scripts = [step.run, step.shell, step["working-directory"], step.with?.script].filter(
    (one) => typeof one === "string",
  );
  return scripts.flatMap((script) =>
    expressionsIn(script)
      .filter(({ source }) => UNTRUSTED.test(source))
      .map((one) => one.text),
  );
}
