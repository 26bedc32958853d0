import { type StepJudgement, stepJudgement } from "../verdict.ts";
import { type PowerShellOutcome, withEarlyExitCodes } from "./outcome.ts";
import { analyzePowerShellStatements } from "./statement.ts";

/** Analyzes a PowerShell step conservatively: anything unknown gets the verdict `weak`. */
export function judgePowerShell(step: string, field: "apply" | "verify"): StepJudgement {
  const text = step.replace(/(^|\s)#(?![^\n]*['"]).*$/gm, "").replace(/\d?>&\d/g, "");
  const end = analyzePowerShellStatements(text);
  if (end === undefined)
    return stepJudgement("syntax-error", { reason: "quotes or brackets are not closed", hint: "close them" });
  const codes = withEarlyExitCodes(end);
  if (codes.endless) return stepJudgement("hangs", { reason: "the loop has no end", hint: "count the tries" });
  if (!codes.green)
    return stepJudgement(
      "constant-fail",
      codes.advice ?? { reason: "it never exits 0", hint: "look at its last command" },
    );
  return field === "verify" ? onVerify(codes) : onApply(codes);
}

function onVerify(end: PowerShellOutcome): StepJudgement {
  if (end.changes)
    return stepJudgement("mutates", {
      reason: "it changes the node, and a verify runs again and again",
      hint: "only read here",
    });
  if (!end.red) {
    if (!end.reads)
      return stepJudgement("noop", {
        reason: "it exits 0 on every node",
        hint: "ask for the fact that the change makes true",
      });
    return stepJudgement(
      "masked",
      end.advice ?? {
        reason: "it reads and exits 0 whatever the answer",
        hint: "end with exit 1 when the fact does not hold",
      },
    );
  }
  if (end.weak)
    return stepJudgement("weak", {
      reason: "it fails only when nothing is found, or its exit code is not known",
      hint: "compare the value, and end with exit 0 or exit 1",
    });
  return stepJudgement("provable", { reason: "its exit code depends on a fact of the node", hint: "" });
}

function onApply(end: PowerShellOutcome): StepJudgement {
  if (end.unknown && !end.changes)
    return stepJudgement("weak", {
      reason: "rollcall does not know the program",
      hint: "make sure that it exits non-zero when the change failed",
    });
  const hint = "write the command that changes the node";
  if (!end.changes)
    return end.reads
      ? stepJudgement("reads-only", { reason: "it only reads", hint })
      : stepJudgement("noop", { reason: "it changes nothing", hint });
  if (end.red)
    return stepJudgement("provable", { reason: "it changes the node, and fails when the change fails", hint: "" });
  return stepJudgement("masked", {
    reason: "it exits 0 even when the change failed",
    hint: "leave out what follows the change",
  });
}
