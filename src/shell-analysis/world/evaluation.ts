import type { CompoundCommand, CompoundList, ParsedScript, Redirected } from "unbash";
import type { Advice } from "./advice.ts";
import { joined, type ShellValue, type Source } from "./value.ts";
import { reading, type World } from "./world.ts";

/**
 * The kind of condition that only a node can decide. `weak` is an uninformative fact, `download` and `change` are
 * whether one succeeded, and `unknown` is the status of an unknown program.
 */
export type QuestionKind = Source | "download" | "change";

export interface Question {
  readonly kind: QuestionKind;
  readonly advice?: Advice | undefined;
  /** True if a failure may also mean that a daemon or server did not respond. */
  readonly mayNotAnswer?: boolean;
}

/** The context in which a command is evaluated, inherited by the commands inside it. */
export interface ShellScope {
  readonly evaluator: Evaluator;
  /** Every condition that any possible execution has branched on. */
  readonly questions: Map<string, Question>;
  readonly work: Work;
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
  readonly list: (list: CompoundList | ParsedScript, world: World, scope: ShellScope) => World[];
  readonly compound: (node: CompoundCommand | Redirected | CompoundList, world: World, scope: ShellScope) => World[];
  /** Parses and evaluates text as a script, as `eval` and `sh -c` do. */
  readonly text: (text: string, world: World, scope: ShellScope) => World[];
  readonly command: (words: readonly ShellValue[], world: World, scope: ShellScope) => World[];
  /** Evaluates `body` in a subshell, whose variables and options do not affect the caller. */
  readonly subshell: (world: World, scope: ShellScope, body: (world: World) => World[]) => World[];
}

/** A counter of evaluation steps, which bounds the time spent on one script. */
export interface Work {
  steps: number;
}
const MAX_WORLDS = 600;
const MAX_STEPS = 20_000;
const MAX_CALLERS = 100;

/** Thrown when a script has too many branches or too deeply nested commands to analyze. */
export class TooManyBranches extends Error {}

/** Continues each execution that has not ended. If there are many, equivalent executions are merged. */
export function onward(worlds: readonly World[], scope: ShellScope, next: (world: World) => World[]): World[] {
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

function folded(worlds: readonly World[]): World[] {
  const alike = new Map<string, World>();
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
function common(one: World, other: World): World {
  const answers = new Map([...one.answers].filter(([key, answer]) => other.answers.get(key) === answer));
  return { ...one, answers, read: one.read ?? other.read };
}

/**
 * Splits an execution into one where a condition holds and one where it fails, unless the condition is already decided.
 */
export function branchOn(world: World, scope: ShellScope, text: string, question: Question): World[] {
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
export const askNode = (world: World, scope: ShellScope, text: string, question: Question): World[] =>
  branchOn(reading(world, text), scope, text, question);

export const printing = (world: World, output: ShellValue): World => ({
  ...world,
  output: joined(world.output, output),
});

/** Appends output that a command prints whether or not it succeeds. After a failure, the output may be empty. */
export const printingAnyway = (worlds: readonly World[], output: ShellValue): World[] =>
  worlds.map((world) => printing(world, world.status === 0 ? output : { ...output, filled: false }));

/** Appends output that a command prints only when it succeeds. */
export const printingOnSuccess = (worlds: readonly World[], output: ShellValue): World[] =>
  worlds.map((world) => (world.status === 0 ? printing(world, output) : world));
