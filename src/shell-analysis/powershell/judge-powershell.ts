import { type StepJudgement, stepJudgement } from "../verdict.ts";
import { type PowerShellOutcome, withEarlyExitCodes } from "./outcome.ts";
import { analyzePowerShellStatements } from "./statement.ts";

/** Analyzes a PowerShell step conservatively: anything unknown gets the verdict `weak`. */
export function judgePowerShell(step: string, field: "apply" | "verify"): StepJudgement {
  const text = step.replace(/(^|\s)#(?![^\n]*['"]).*$/gm, "").replace(/\d?>&\d/g, "");
  const end = analyzePowerShellStatements(text);
  if (end === undefined)
    return stepJudgement("syntax-error", {
      reason: "a quote or bracket is not closed",
      hint: "add the closing quote or bracket",
    });

  const codes = withEarlyExitCodes(end);
  if (codes.endless)
    return stepJudgement("hangs", { reason: "the loop never ends", hint: "limit the number of attempts" });

  if (!codes.green)
    return stepJudgement(
      "constant-fail",
      codes.advice ?? { reason: "the step never exits 0", hint: "check the last command of the step" },
    );
  return field === "verify" ? onVerify(codes) : onApply(codes);
}

function onVerify(end: PowerShellOutcome): StepJudgement {
  if (end.changes)
    return stepJudgement("mutates", {
      reason: "the step changes the node, but checks run repeatedly and must be read-only",
      hint: "use only read-only commands here",
    });

  if (!end.red) {
    if (!end.reads)
      return stepJudgement("noop", {
        reason: "the step exits 0 on every node",
        hint: "test the state that the change produces",
      });
    return stepJudgement(
      "masked",
      end.advice ?? {
        reason: "the step reads the node's state, but exits 0 regardless of the result",
        hint: "end with `exit 1` when the node is not in the expected state",
      },
    );
  }

  if (end.weak)
    return stepJudgement("weak", {
      reason: "the step fails only when nothing is found, or its exit code is unknown",
      hint: "compare the value, and end with `exit 0` or `exit 1`",
    });
  return stepJudgement("provable", { reason: "the exit code depends on the node's state", hint: "" });
}

function onApply(end: PowerShellOutcome): StepJudgement {
  if (end.unknown && !end.changes)
    return stepJudgement("weak", {
      reason: "rollcall does not know the program",
      hint: "make sure that the program exits non-zero when the change fails",
    });

  const hint = "specify a command that changes the node";
  if (!end.changes)
    return end.reads
      ? stepJudgement("reads-only", { reason: "the step only reads the node's state", hint })
      : stepJudgement("noop", { reason: "the step changes nothing", hint });

  if (end.red)
    return stepJudgement("provable", {
      reason: "the step changes the node, and fails when the change fails",
      hint: "",
    });

  return stepJudgement("masked", {
    reason: "the step exits 0 even when the change fails",
    hint: "remove the statements that follow the change",
  });
}
