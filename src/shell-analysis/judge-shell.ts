import { deriveVerdict } from "./conclude.ts";
import { BASH_VARIABLES } from "./expansion/variables.ts";
import { EVALUATOR, runExitTraps } from "./shell/evaluator.ts";
import { parseShell } from "./syntax/parse-shell.ts";
import { type StepJudgement, stepJudgement } from "./verdict.ts";
import { type AnalysisWork, type NodeCondition, type ShellScope, TooManyBranches } from "./world/evaluation.ts";
import { INITIAL_EXECUTION } from "./world/world.ts";

export interface ShellJudgement {
  readonly judgement: StepJudgement;
  /** The amount of work that the analysis took. Tests check that it stays bounded. */
  readonly work: AnalysisWork;
}

/**
 * Executes a shell step symbolically for every possible node state, and derives a verdict from how the executions end.
 */
export function judgeShell(text: string, field: "apply" | "verify", dialect: "sh" | "bash"): ShellJudgement {
  const work: AnalysisWork = { steps: 0 };
  const parsed = parseShell(text, dialect);
  if (parsed.kind === "fault") return { judgement: stepJudgement("syntax-error", parsed.fault), work };
  if (parsed.script.commands.length === 0)
    return {
      judgement: stepJudgement("noop", { reason: "the step contains no command", hint: "specify a command" }),
      work,
    };

  const questions = new Map<string, NodeCondition>();
  const around = { condition: false, input: undefined, bounded: false, inLoop: false, callers: 0 };
  const scope: ShellScope = { evaluator: EVALUATOR, questions, work, field, dialect, ...around };
  try {
    const start = dialect === "bash" ? { ...INITIAL_EXECUTION, variables: BASH_VARIABLES } : INITIAL_EXECUTION;
    const ends = runExitTraps(EVALUATOR.list(parsed.script, start, scope), scope);
    return { judgement: deriveVerdict(ends, questions, field), work };
  } catch (error) {
    if (!(error instanceof TooManyBranches)) throw error;
    return { judgement: stepJudgement("weak", TOO_LONG), work };
  }
}

const TOO_LONG = {
  reason: "the step has too many branches to analyze",
  hint: "shorten the step, or move the commands to a script that the step calls",
};
