import { markdownText } from "../../../render/text/markdown-text.ts";
import type { Ports } from "../../ports.ts";
import type { CommentEvent } from "./comment-event.ts";

/** The names of the workflow files in a fleet repository's .github/workflows. */
export const RECONCILE_WORKFLOW = "reconcile.yml";
export const PULL_REQUEST_WORKFLOW = "pull-request.yml";

/** Dispatches a workflow on main or on `branch`. Returns a Markdown sentence that reports the start or the failure. */
export async function dispatchWorkflow(
  { repository, run }: Pick<Ports, "repository" | "run">,
  forge: CommentEvent["forge"],
  workflow: string,
  { inputs = {}, branch }: { readonly inputs?: Readonly<Record<string, string>>; readonly branch?: string } = {},
): Promise<string> {
  const main = (await repository.main())?.branch.replace(/^origin\//, "") ?? "main";
  const started = await forge.dispatch(workflow, branch ?? main, inputs);
  if (started.kind === "failed") {
    const text = `${workflow} could not be started: ${started.message}`;
    run.annotate({ level: "warning", text });
    return `${markdownText(text)}. Start it by hand under Actions.`;
  }
  const id = started.value.run;
  const page = id === null || run.url === null ? null : run.url.replace(/[0-9]+$/, String(id));
  return page === null ? `${workflow} was started.` : `[A run of ${workflow}](${page}) was started.`;
}
