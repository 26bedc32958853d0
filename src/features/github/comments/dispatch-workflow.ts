import { markdownText } from "../../../output/markdown/markdown-text.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { CommentEvent } from "./comment-event.ts";

/** The names of the workflow files in a fleet repository's .github/workflows. */
export const RECONCILE_WORKFLOW = "reconcile.yml";
export const AUDIT_WORKFLOW = "audit.yml";
export const PULL_REQUEST_WORKFLOW = "pull-request.yml";

interface DispatchOptions {
  readonly inputs?: Readonly<Record<string, string>>;
  /** The branch to run on. The default is main. */
  readonly branch?: string;
}

/** Dispatches a workflow. Returns a Markdown sentence that reports the start, or the reason for a failure. */
export async function startWorkflow(
  { repository, run }: Pick<Ports, "repository" | "run">,
  forge: CommentEvent["forge"],
  workflow: string,
  { inputs = {}, branch }: DispatchOptions,
): Promise<string | { readonly problem: string }> {
  const main = (await repository.main())?.branch.replace(/^origin\//, "") ?? "main";
  const started = await forge.dispatch(workflow, branch ?? main, inputs);
  if (started.kind === "failed") return { problem: `${workflow} could not be started: ${started.message}` };
  const id = started.value.run;
  const page = id === null || run.url === null ? null : run.url.replace(/[0-9]+$/, String(id));
  return page === null ? `${workflow} was started.` : `[A run of ${workflow}](${page}) was started.`;
}

/** Dispatches a workflow after a command that has already succeeded. The sentence also reports a failure. */
export async function dispatchWorkflow(
  ports: Pick<Ports, "repository" | "run">,
  forge: CommentEvent["forge"],
  workflow: string,
  options: DispatchOptions = {},
): Promise<string> {
  return describeStart(ports, await startWorkflow(ports, forge, workflow, options));
}

/** Returns the sentence about a workflow's start, and annotates the job if it failed. */
export function describeStart(ports: Pick<Ports, "run">, started: Awaited<ReturnType<typeof startWorkflow>>): string {
  if (typeof started === "string") return started;
  ports.run.annotate({ level: "warning", text: started.problem });
  return `${markdownText(started.problem)}. Start it by hand under Actions.`;
}
