import type { CompoundCommand, CompoundList, ParsedScript, Redirected } from "unbash";
import type { Advice } from "./advice.ts";
import { joined, type ShellValue, type Source } from "./value.ts";
import { reading, type World } from "./world.ts";

/**
 * Something that only a node can answer, by the exit status of a command. `weak`: a fact that says too little. `download`:
 * whether a server answered. `change`: whether a change succeeded. `unknown`: a program that nobody here knows.
 */
export type QuestionKind = Source | "download" | "change";

export interface Question {
  readonly kind: QuestionKind;
  readonly advice?: Advice | undefined;
  /** "No" may also mean that nobody answered. */
  readonly mayNotAnswer?: boolean;
}

/** What surrounds a command: it holds for all that runs inside. */
export interface ShellScope {
  readonly evaluator: Evaluator;
  /** All that was asked, in any world. */
  readonly questions: Map<string, Question>;
  readonly work: Work;
  readonly field: "apply" | "verify";
  /** `sh`: dash or busybox, which lack what bash has. */
  readonly dialect: "sh" | "bash";
  /** `set -e` does not count here: a condition, or left of `||`. */
  readonly condition: boolean;
  /** Standard input; undefined: closed. */
  readonly input: ShellValue | undefined;
  /** `timeout` ends what would not end by itself. */
  readonly bounded: boolean;
  readonly inLoop: boolean;
  /** How many commands run this one: `sudo env timeout 5 …`. */
  readonly callers: number;
}

/** The parts of the shell that call each other. */
export interface Evaluator {
  readonly list: (list: CompoundList | ParsedScript, world: World, scope: ShellScope) => World[];
  readonly compound: (node: CompoundCommand | Redirected | CompoundList, world: World, scope: ShellScope) => World[];
  /** Runs text as a script of its own, as `eval` and `sh -c` do. */
  readonly text: (text: string, world: World, scope: ShellScope) => World[];
  readonly command: (words: readonly ShellValue[], world: World, scope: ShellScope) => World[];
  /** Runs `body` in a shell of its own: only its changes, answers and output come back. */
  readonly subshell: (world: World, scope: ShellScope, body: (world: World) => World[]) => World[];
}

/** Counts what is done, so that no step takes long. */
export interface Work {
  steps: number;
}
const MAX_WORLDS = 600;
const MAX_STEPS = 20_000;
const MAX_CALLERS = 100;

/** Thrown out of the deepest command when a step has too many branches, or commands within commands. */
export class TooManyBranches extends Error {}

/** Goes on in each world that has not ended. Worlds that can no longer go different ways are folded into one when they are many. */
export function onward(worlds: readonly World[], scope: ShellScope, next: (world: World) => World[]): World[] {
  let after = worlds.flatMap((world) => (world.ending ? [world] : next(world)));
  if (after.length > MAX_WORLDS / 2) after = folded(after);
  checkWork(after.length, scope);
  return after;
}

/** To be called wherever worlds may have become more. */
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

/** Forgets the answers in which the two differ. */
function common(one: World, other: World): World {
  const answers = new Map([...one.answers].filter(([key, answer]) => other.answers.get(key) === answer));
  return { ...one, answers, read: one.read ?? other.read };
}

/** Splits the run in two, unless it has the answer already: the question succeeds, and it fails. */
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

/** Asks for something that is read from the node. */
export const askNode = (world: World, scope: ShellScope, text: string, question: Question): World[] =>
  branchOn(reading(world, text), scope, text, question);

export const printing = (world: World, output: ShellValue): World => ({
  ...world,
  output: joined(world.output, output),
});

/** What is printed whether or not the command succeeds; after a failure it may be nothing. */
export const printingAnyway = (worlds: readonly World[], output: ShellValue): World[] =>
  worlds.map((world) => printing(world, world.status === 0 ? output : { ...output, filled: false }));

/** What is printed on success alone. */
export const printingOnSuccess = (worlds: readonly World[], output: ShellValue): World[] =>
  worlds.map((world) => (world.status === 0 ? printing(world, output) : world));
