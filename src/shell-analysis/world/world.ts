import type { Function as ShellFunction } from "unbash";
import type { Advice } from "./advice.ts";
import type { ShellValue, Status } from "./value.ts";

export type Ending = "exit" | "return" | "break" | "continue" | "hangs";

/** One possible run of a step: the answers that the node gave so far, and what the shell made of them. */
export interface World {
  readonly status: Status;
  /** Undefined: it goes on with the next command. */
  readonly ending: Ending | undefined;
  readonly variables: ReadonlyMap<string, ShellValue>;
  readonly positional: readonly ShellValue[];
  readonly functions: ReadonlyMap<string, ShellFunction["body"]>;
  readonly errexit: boolean;
  readonly pipefail: boolean;
  readonly exitTrap: string | undefined;
  /** Status with which the shell ended, while its trap runs. */
  readonly statusAtExit: Status | undefined;
  readonly inFunction: boolean;
  /** How many shells and functions are around this command. */
  readonly depth: number;
  /** A file was sourced: a variable that the step did not set may come from there. */
  readonly sourced: boolean;
  /** Question → whether its command succeeded. */
  readonly answers: ReadonlyMap<string, boolean>;
  /** How often the node was changed: earlier answers are of an earlier epoch and no longer bind. */
  readonly epoch: number;
  readonly changes: readonly string[];
  /** The first thing that it read from the node. */
  readonly read: string | undefined;
  /** What was written to standard output so far. */
  readonly output: ShellValue;
  /** Status of the last command substitution, which a bare assignment takes over. */
  readonly substitution: Status | undefined;
  readonly lastJob: Status | undefined;
  /** Why its end does not depend on the node, or never comes. */
  readonly advice: Advice | undefined;
  /** A program ran that nobody here knows. */
  readonly ranUnknown: boolean;
  /** `possible`: the writer of a pipe may have failed unnoticed. `used`: its empty output was put to use. */
  readonly lostFailure: "possible" | "used" | undefined;
}

export const FIRST_WORLD: World = {
  status: 0,
  ending: undefined,
  variables: new Map(),
  positional: [],
  functions: new Map(),
  errexit: false,
  pipefail: false,
  exitTrap: undefined,
  statusAtExit: undefined,
  inFunction: false,
  depth: 0,
  sourced: false,
  answers: new Map(),
  epoch: 0,
  changes: [],
  read: undefined,
  output: { text: "", source: "constant" },
  substitution: undefined,
  lastJob: undefined,
  advice: undefined,
  ranUnknown: false,
  lostFailure: undefined,
};

/** The step wrote the file itself, so that it is there. */
export const hasWritten = ({ changes }: World, path: string): boolean => changes.includes(`writes ${path}`);

export const succeeded = (world: World): boolean => world.status === 0;

export const withStatus = (world: World, status: Status, advice?: Advice): World => ({
  ...world,
  status,
  advice: advice ?? world.advice,
});

export const hangs = (world: World, reason: string, hint: string): World => ({
  ...world,
  ending: "hangs",
  advice: { reason, hint },
});

export const reading = (world: World, what: string): World => ({ ...world, read: world.read ?? what });

export const changing = (world: World, what: string): World => ({
  ...world,
  changes: [...world.changes, what],
  epoch: world.epoch + 1,
});

/** `!` before a command. */
export const negated = (worlds: readonly World[]): World[] =>
  worlds.map((world) => (world.ending ? world : { ...world, status: succeeded(world) ? 1 : 0, advice: undefined }));
