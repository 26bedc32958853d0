import { judgeShell } from "./judge-shell.ts";
import { unfilledPlaceholder } from "./placeholder.ts";
import { judgePowerShell } from "./powershell/judge-powershell.ts";
import { prose } from "./prose.ts";
import { type Judgement, judgement, type Verdict } from "./verdict.ts";

export type { Judgement, Verdict };

export interface AnalysedStep {
  readonly text: string;
  readonly field: "apply" | "verify" | "rollback";
  /** The shell that will run it; `sh` is dash or busybox. */
  readonly shell: "sh" | "bash" | "powershell";
}

/**
 * Whether a step can prove or do what it claims (DESIGN §3.3), told from its text alone: a verify's exit status must depend on
 * a fact of the node, an apply must change the node and fail when it cannot. Never throws.
 */
export function judgeStep({ text, field, shell }: AnalysedStep): Judgement {
  const fault = pasted(text) ?? unfilledPlaceholder(text) ?? prose(text);
  if (fault !== undefined) return fault;
  const kind = field === "verify" ? "verify" : "apply";
  return shell === "powershell" ? judgePowerShell(text, kind) : judgeShell(text, kind, shell).judgement;
}

/** `$ `, `% `, `root@web:~# `, `[root@web ~]# `, `PS C:\> ` */
const PROMPT = /^\s*([$%]|\[?[\w.-]+@[\w.-][^$#\n]*[$#]|(PS )?[A-Z]:\\[^>\n]*>)\s+\S/;

/** What comes along when a step is copied from somewhere else. */
function pasted(text: string): Judgement | undefined {
  if (text.trim() === "") return judgement("empty", { reason: "the step is empty", hint: "write a command" });
  if (text.includes("\r"))
    return judgement("constant-fail", {
      reason: "it has a carriage return, which becomes part of the last word",
      hint: "save the file with LF line ends",
    });
  if (PROMPT.test(text))
    return judgement("syntax-error", { reason: "it begins with a shell prompt", hint: "leave out the prompt" });
  if (/^\s*(```|~~~|\*\*|\/\/\s|`[^`]+`\s*$)/.test(text))
    return judgement("syntax-error", {
      reason: "it has marks of Markdown or of comments around it",
      hint: "leave them out",
    });
  return undefined;
}
