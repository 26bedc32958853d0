import { REHEARSAL_FILE, summaryWithoutPhases } from "../../model/rehearsal/summary.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { PLAIN } from "../../output/text/colour.ts";
import { resolvePlanSubject, type SubjectPorts } from "../github/plan/pull-request-subject.ts";
import { rehearsalSection, summarizeRehearsal } from "../plans/comment/rehearsal-comment.ts";
import type { RehearsalCommandResult } from "./rehearse.ts";

/**
 * Runs `ci rehearse`, which rehearses a pull request from its base, and leaves the result for a job that may comment.
 * An inconclusive rehearsal is only a warning, because the author can do nothing about a mirror that is down.
 */
export async function runCiRehearse(
  ports: SubjectPorts,
  rehearse: (base: string | null) => Promise<RehearsalCommandResult>,
): Promise<CommandResult> {
  const { run } = ports;
  const answer = await resolvePlanSubject(ports, false);
  if (answer.kind === "refused") return refused(answer.refusal, EXIT.usage);
  if (answer.kind === "nothing")
    return { exitCode: EXIT.ok, document: { ok: true, nothing: answer.why }, text: () => "nothing to rehearse\n" };

  const result = await rehearse(answer.subject.base);
  const summary =
    result.report === undefined
      ? summaryWithoutPhases(result.text(PLAIN).trim().replace(/\s+/g, " "))
      : summarizeRehearsal(result.report);
  const { line, details } = rehearsalSection(summary);
  await run.document(REHEARSAL_FILE, summary);
  await run.summary([...line, ...details, ""].join("\n"));
  if (result.exitCode !== EXIT.notObserved) return result;
  run.annotate({ level: "warning", text: "the rehearsal is inconclusive; the job's summary says why" });
  return { ...result, exitCode: EXIT.ok };
}
