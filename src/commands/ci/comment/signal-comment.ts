import { markdownCode } from "../../../render/text/markdown-text.ts";
import { EXIT } from "../../result.ts";
import { runRolloutStatus } from "../../rollout/rollout-read.ts";
import { type OperatorCommand, runRolloutSignal } from "../../rollout/rollout-signal.ts";
import { readRollouts } from "../../rollout/rollout-view.ts";
import { usageHint } from "./comment-command.ts";
import { type CiCommentPorts, type CommentEvent, textCommandResult } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome, refusedOutcome } from "./comment-outcome.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { dispatchWorkflow, RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";

/** The rollout signals after which a reconcile run must be started. */
const MOVES_ON: ReadonlySet<OperatorCommand["say"]> = new Set([
  "resume",
  "force",
  "skip",
  "retry",
  "start",
  "approve-canary",
  "promote",
]);

export async function answerStatus(
  ports: CiCommentPorts,
  _event: CommentEvent,
  { units }: CommandOfKind<"status">,
): Promise<CommentOutcome> {
  const [unit] = units;
  if (unit === undefined || units.length > 1)
    return refusedOutcome({ code: "unclear", message: "name one unit", hint: usageHint("status") });
  return printedOutcome(`\`status\` of ${markdownCode(unit)}:`, await runRolloutStatus(ports, unit));
}

export async function recordSignals(
  ports: CiCommentPorts,
  { comment, author, forge }: CommentEvent,
  { kind: _kind, units, ...asked }: CommandOfKind<"signal">,
): Promise<CommentOutcome> {
  const [unit] = units;
  if (unit === undefined || units.length > 1)
    return refusedOutcome({ code: "unclear", message: "name one unit", hint: usageHint(asked.say) });
  const runId = `comment-${comment}`;
  const title = markdownCode(`${asked.say} ${unit}`);
  const { store } = await readRollouts(ports);
  // Skip a comment that was already recorded, because applying `force` twice could open a second gate.
  if ((await store.read()).observed.paths.some((path) => path.endsWith(`/${runId}.jsonl`))) {
    const result = textCommandResult(
      EXIT.ok,
      { answered: true, recorded: false, why: "recorded before" },
      "it was recorded before",
    );
    return { headline: `${title} was already recorded from this comment.`, output: null, after: [], result };
  }
  const result = await runRolloutSignal(ports, { ...asked, unit, by: author, runId });
  if (result.exitCode !== EXIT.ok) return printedOutcome(`${title} was refused:`, result);
  const recorded = (result.document as { readonly recorded?: boolean }).recorded === true;
  const outcome = printedOutcome(recorded ? `${title} is recorded.` : `${title}: there was nothing to record.`, result);
  if (!MOVES_ON.has(asked.say)) return outcome;
  return { ...outcome, after: [await dispatchWorkflow(ports, forge, RECONCILE_WORKFLOW)] };
}
