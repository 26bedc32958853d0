import type { CompoundCommand, CompoundList, ParsedScript, Redirected } from "unbash";
import type { Advice } from "./advice.ts";
import { concatShellValues, type ShellValue, type ValueSource } from "./value.ts";
import { recordNodeRead, type ShellExecution } from "./world.ts";

/**
 * The kind of condition that only a node can decide. `weak` is an uninformative fact, `download` and `change` are
 * whether one succeeded, and `unknown` is the status of an unknown program.
 */
export type NodeConditionKind = ValueSource | "download" | "change";

export interface NodeCondition {
  readonly kind: NodeConditionKind;
  readonly advice?: Advice | undefined;
  /** True if a failure may also mean that a daemon or server did not respond. */
  readonly mayNotAnswer?: boolean;
}

/** The context in which a command is evaluated, inherited by the commands inside it. */
export interface ShellScope {
  readonly evaluator: Evaluator;
  /** Every condition that any possible execution has branched on. */
  readonly questions: Map<string, NodeCondition>;
  readonly work: AnalysisWork;
  readonly field: "apply" | "verify";
  /** The shell dialect. `sh` means dash or busybox, without bash's extensions. */
  readonly dialect: "sh" | "bash";
  /** True where `set -e` does not apply, such as in a condition or on the left of `||`. */
  readonly condition: boolean;
  /** The standard input, or undefined if it is closed. */
  readonly input: ShellValue | undefined;
  /** True if the command runs under `timeout`, and so cannot hang. */
  readonly bounded: boolean;
  readonly inLoop: boolean;
  /** The number of wrappers around this command, as in `sudo env timeout 5 …`. */
  readonly callers: number;
}

/** The mutually recursive entry points of the shell interpreter. */
export interface Evaluator {
  readonly list: (list: CompoundList | ParsedScript, world: ShellExecution, scope: ShellScope) => ShellExecution[];
  readonly compound: (
    node: CompoundCommand | Redirected | CompoundList,
    world: ShellExecution,
    scope: ShellScope,
  ) => ShellExecution[];
  /** Parses and evaluates text as a script, as `eval` and `sh -c` do. */
  readonly text: (text: string, world: ShellExecution, scope: ShellScope) => ShellExecution[];
  readonly command: (words: readonly ShellValue[], world: ShellExecution, scope: ShellScope) => ShellExecution[];
  /** Evaluates `body` in a subshell, whose variables and options do not affect the caller. */
  readonly subshell: (
    world: ShellExecution,
    scope: ShellScope,
    body: (world: ShellExecution) => ShellExecution[],
  ) => ShellExecution[];
}

/** A counter of evaluation steps, which bounds the time spent on one script. */
export interface AnalysisWork {
  steps: number;
}
const MAX_WORLDS = 600;
const MAX_STEPS = 20_000;
const MAX_CALLERS = 100;

/** Thrown when a script has too many branches or too deeply nested commands to analyze. */
export class TooManyBranches extends Error {}

/** Continues each execution that has not ended. If there are many, equivalent executions are merged. */
export function continueExecutions(
  worlds: readonly ShellExecution[],
  scope: ShellScope,
  next: (world: ShellExecution) => ShellExecution[],
): ShellExecution[] {
  let after = worlds.flatMap((world) => (world.ending ? [world] : next(world)));
  if (after.length > MAX_WORLDS / 2) after = folded(after);
  checkWork(after.length, scope);
  return after;
}

/**
 * Counts evaluation work and throws `TooManyBranches` at the limits. Call it wherever executions may have multiplied.
 */
export function checkWork(worlds: number, scope: ShellScope): void {
  scope.work.steps += worlds;
  if (worlds > MAX_WORLDS || scope.work.steps > MAX_STEPS || scope.callers > MAX_CALLERS) throw new TooManyBranches();
}

function folded(worlds: readonly ShellExecution[]): ShellExecution[] {
  const alike = new Map<string, ShellExecution>();
  for (const world of worlds) {
    const variables = [...world.variables].map(([name, value]) => `${name}=${value.text ?? value.source}`);
    const future = [world.status, world.ending, world.changes.length > 0, world.errexit, world.exitTrap, ...variables];
    const key = JSON.stringify(future);
    const other = alike.get(key);
    alike.set(key, other ? common(other, world) : world);
  }
  return [...alike.values()];
}

/** Merges two executions, keeping only the conditions on which they agree. */
function common(one: ShellExecution, other: ShellExecution): ShellExecution {
  const answers = new Map([...one.answers].filter(([key, answer]) => other.answers.get(key) === answer));
  return { ...one, answers, read: one.read ?? other.read };
}

/**
 * Splits an execution into one where a condition holds and one where it fails, unless the condition is already decided.
 */
export function branchOn(
  world: ShellExecution,
  scope: ShellScope,
  text: string,
  question: NodeCondition,
): ShellExecution[] {
  const key = `${text}@${world.epoch}`;
  const known = world.answers.get(key);
  if (known !== undefined) return [{ ...world, status: known ? 0 : "failed" }];
  if (!scope.questions.has(key)) scope.questions.set(key, question);
  return [true, false].map((answer) => ({
    ...world,
    status: answer ? 0 : "failed",
    answers: new Map(world.answers).set(key, answer),
  }));
}

/** Branches on a condition, and records that the step has read the node's state. */
export const branchOnNodeState = (
  world: ShellExecution,
  scope: ShellScope,
  text: string,
  question: NodeCondition,
): ShellExecution[] => branchOn(recordNodeRead(world, text), scope, text, question);

export const withOutput = (world: ShellExecution, output: ShellValue): ShellExecution => ({
  ...world,
  output: concatShellValues(world.output, output),
});

/** Appends output that a command prints whether or not it succeeds. After a failure, the output may be empty. */
export const withOutputAlways = (worlds: readonly ShellExecution[], output: ShellValue): ShellExecution[] =>
  worlds.map((world) => withOutput(world, world.status === 0 ? output : { ...output, filled: false }));

/** Appends output that a command prints only when it succeeds. */
export const withOutputOnSuccess = (worlds: readonly ShellExecution[], output: ShellValue): ShellExecution[] =>
  worlds.map((world) => (world.status === 0 ? withOutput(world, output) : world));
