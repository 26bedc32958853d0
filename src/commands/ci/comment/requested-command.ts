import { renderCommentAnswer, replyMarker } from "../../../render/github/comment-answer.ts";
import { PLAIN } from "../../../render/text/colour.ts";
import { markdownCode } from "../../../render/text/markdown-text.ts";
import { runApply } from "../../nodes/apply.ts";
import { runAudit } from "../../nodes/audit.ts";
import { runCheck } from "../../nodes/check.ts";
import { type Selection, WHOLE_FLEET } from "../../nodes/selectors.ts";
import type { Ports, RunFactory } from "../../ports.ts";
import { type CommandResult, EXIT, refused } from "../../result.ts";
import { postPlan } from "../plan/post-plan.ts";
import { parseCommentCommand } from "./comment-command.ts";
import { isUnitOperand } from "./comment-syntax.ts";

interface RequestedCommand {
  /** The command to run, such as `apply web-01 web-02` or `check role:edge`. */
  readonly instead: string;
  /** The requesting comment as `ISSUE COMMENT AUTHOR`, or null if the workflow was started manually. */
  readonly answerTo: string | null;
  readonly actor: string;
}

type AskedPorts = Pick<Ports, "repository" | "store" | "signatures" | "run" | "forge" | "recheck">;

/**
 * Runs `ci reconcile --instead`, which executes a comment's `apply`, `check` or `audit` in the job that has the SSH
 * key. A failure to post the reply does not change the exit code.
 */
export async function runRequestedCommand(
  ports: AskedPorts,
  { instead, answerTo, actor }: RequestedCommand,
  overNodes: (work: (open: RunFactory) => Promise<CommandResult>) => Promise<CommandResult>,
): Promise<CommandResult> {
  const command = parseCommentCommand(`/rollcall ${instead}`);
  if (command?.kind !== "run") {
    const hint = "write apply, check or audit, and one unit or names of nodes: apply web-01";
    return refused({ code: "usage", message: `${JSON.stringify(instead)} is not to be run here`, hint }, EXIT.usage);
  }
  const [issue, comment] = answerTo?.split(" ") ?? [];
  const wanted = selectionOf(command.about);
  const record = { store: ports.store, signatures: ports.signatures, actor: requestAuthorOf({ answerTo, actor }) };
  const options = { dryRun: false, allowUnmerged: false, reason: null, diff: false };
  const result = await overNodes((open) => {
    if (command.verb === "audit") return runAudit({ ...ports, open }, wanted);
    if (command.verb === "check") return runCheck({ ...ports, open }, { ...wanted, diff: false });
    return runApply(ports.repository, open, { ...wanted, ...options }, record);
  });
  const to = Number(comment);
  const ended = result.exitCode === EXIT.ok ? "is done" : `ended with exit code ${result.exitCode}`;
  const headline = `${markdownCode(instead)} ${ended}:`;
  const answer = renderCommentAnswer({ to, headline, output: result.text(PLAIN), after: [] });
  await ports.run.summary(answer);
  if (comment !== undefined) await postResult(ports, Number(issue), to, answer);
  return result;
}

/**
 * Returns the user to record. The comment's author is trusted only if a bot started the workflow, since a person could
 * enter any name.
 */
export function requestAuthorOf({ answerTo, actor }: Pick<RequestedCommand, "answerTo" | "actor">): string {
  const author = answerTo?.split(" ")[2];
  return actor.endsWith("[bot]") ? (author ?? actor) : actor;
}

/** Posts the result by editing the reply that announced the start of the run. */
async function postResult({ forge, run }: AskedPorts, issue: number, to: number, answer: string): Promise<void> {
  if (forge === null) return;
  const found = await forge.findComment(issue, replyMarker(to));
  const posting = await postPlan(forge, issue, answer, found.kind === "ok" ? found.value : null);
  if (posting.kind === "failed") run.annotate({ level: "warning", text: `the answer: ${posting.problem}` });
}

function selectionOf(about: readonly string[]): Selection {
  const nodes = about.filter((operand) => !isUnitOperand(operand));
  return { ...WHOLE_FLEET, unit: about.find(isUnitOperand) ?? null, nodes };
}
