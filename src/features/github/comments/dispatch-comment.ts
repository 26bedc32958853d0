import { recommendCommand } from "../../../model/next-step.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { EXIT } from "../../../output/result.ts";
import { type CiCommentPorts, type CommentEvent, failedCommentResult, textCommandResult } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome } from "./comment-outcome.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { AUDIT_WORKFLOW, RECONCILE_WORKFLOW, startWorkflow } from "./dispatch-workflow.ts";

/** Forwards the command to the reconcile workflow, which has the SSH key and later edits the reply with the result. */
export function forwardToReconcile(
  ports: CiCommentPorts,
  event: CommentEvent,
  { verb, about }: CommandOfKind<"run">,
): Promise<CommentOutcome> {
  if (about.length === 0)
    return dispatchFromComment(ports, event, verb, AUDIT_WORKFLOW, {}, "It reports in the audit's issue.");
  // Quoting keeps a path with spaces in one piece when the other job parses the command again.
  const words = [verb, ...about.map((word) => (/^[\w.:@/-]+$/.test(word) ? word : JSON.stringify(word)))].join(" ");
  const inputs = { instead: words, answer_to: `${event.number} ${event.comment} ${event.author}` };
  return dispatchFromComment(ports, event, words, RECONCILE_WORKFLOW, inputs, "The result will appear here.");
}

export function startReconcile(ports: CiCommentPorts, event: CommentEvent): Promise<CommentOutcome> {
  return dispatchFromComment(ports, event, "reconcile", RECONCILE_WORKFLOW, {}, "It applies everything that is due.");
}

export async function dispatchFromComment(
  ports: CiCommentPorts,
  { forge }: CommentEvent,
  words: string,
  workflow: string,
  inputs: Readonly<Record<string, string>>,
  outlook: string,
): Promise<CommentOutcome> {
  const started = await startWorkflow(ports, forge, workflow, { inputs });
  if (typeof started !== "string") {
    const hint = [
      {
        ...recommendCommand("workflows", "--write"),
        before: `this job needs the permission actions: write, and ${workflow} must accept the request; `,
        after: " updates older workflows",
      },
    ];
    return printedOutcome("Nothing was done.", failedCommentResult("not-started", started.problem, hint));
  }

  // A run that takes the place of the merge run puts its result into the reply.
  const isRoutine = inputs.instead === undefined;
  const result = textCommandResult(EXIT.ok, { answered: true, command: words }, `${words} was handed on`);
  return { headline: `${markdownCode(words)}: ${started} ${outlook}`, output: null, after: [], result, isRoutine };
}
