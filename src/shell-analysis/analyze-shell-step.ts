import { judgeShell } from "./judge-shell.ts";
import { unfilledPlaceholder } from "./placeholder.ts";
import { judgePowerShell } from "./powershell/judge-powershell.ts";
import { detectProse } from "./prose.ts";
import { type StepJudgement, type StepVerdict, stepJudgement } from "./verdict.ts";

export type { StepJudgement, StepVerdict };

export interface AnalysedStep {
  readonly text: string;
  readonly field: "apply" | "verify" | "rollback";
  /** The shell that runs the step. `sh` means dash or busybox. */
  readonly shell: "sh" | "bash" | "powershell";
}

/**
 * Statically checks that a step does what its field promises: a `verify` must depend on the node's state, and an
 * `apply` must change the node and fail when it cannot. It never throws.
 */
export function analyzeShellStep({ text, field, shell }: AnalysedStep): StepJudgement {
  const fault = pasted(text) ?? unfilledPlaceholder(text) ?? detectProse(text);
  if (fault !== undefined) return fault;
  const kind = field === "verify" ? "verify" : "apply";
  return shell === "powershell" ? judgePowerShell(text, kind) : judgeShell(text, kind, shell).judgement;
}

/** Matches a pasted shell prompt, such as `$ `, `% `, `root@web:~# ` or `PS C:\> `. */
const PROMPT = /^\s*([$%]|\[?[\w.-]+@[\w.-][^$#\n]*[$#]|(PS )?[A-Z]:\\[^>\n]*>)\s+\S/;

/** Detects empty steps and copy-and-paste artifacts, such as prompts, carriage returns and Markdown. */
function pasted(text: string): StepJudgement | undefined {
  if (text.trim() === "") return stepJudgement("empty", { reason: "the step is empty", hint: "specify a command" });
  if (text.includes("\r"))
    return stepJudgement("constant-fail", {
      reason: "the step contains a carriage return, which becomes part of the line's last word",
      hint: "save the file with LF line endings",
    });

  if (PROMPT.test(text))
    return stepJudgement("syntax-error", { reason: "the step begins with a shell prompt", hint: "remove the prompt" });
  if (/^\s*(```|~~~|\*\*|\/\/\s|`[^`]+`\s*$)/.test(text))
    return stepJudgement("syntax-error", {
      reason: "the step is wrapped in Markdown or comment markers",
      hint: "remove the markers",
    });
  return undefined;
}
