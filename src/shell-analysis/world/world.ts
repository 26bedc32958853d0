import type { Function as ShellFunction } from "unbash";
import type { Advice } from "./advice.ts";
import type { ShellExitStatus, ShellValue } from "./value.ts";

export type ControlFlowExit = "exit" | "return" | "break" | "continue" | "hangs";

/** One possible execution of a step: the conditions assumed about the node so far, and the resulting shell state. */
export interface ShellExecution {
  readonly status: ShellExitStatus;
  /** How control flow has left the current command list, or undefined if it continues with the next command. */
  readonly ending: ControlFlowExit | undefined;
  readonly variables: ReadonlyMap<string, ShellValue>;
  readonly positional: readonly ShellValue[];
  readonly functions: ReadonlyMap<string, ShellFunction["body"]>;
  readonly errexit: boolean;
  readonly pipefail: boolean;
  readonly exitTrap: string | undefined;
  /** The status with which the shell is exiting, set while its EXIT trap runs. */
  readonly statusAtExit: ShellExitStatus | undefined;
  readonly inFunction: boolean;
  /** The number of shells and functions that enclose the current command. */
  readonly depth: number;
  /** True if a file was sourced, which may define variables that the step did not set. */
  readonly sourced: boolean;
  /** Maps each condition decided so far to whether its command succeeded. */
  readonly answers: ReadonlyMap<string, boolean>;
  /** The number of changes made to the node so far. Conditions decided before a change no longer hold after it. */
  readonly epoch: number;
  readonly changes: readonly string[];
  /** The first command that read the node's state, or undefined if none has. */
  readonly read: string | undefined;
  /** The standard output so far. */
  readonly output: ShellValue;
  /** The exit status of the last command substitution, which becomes the status of a bare assignment. */
  readonly substitution: ShellExitStatus | undefined;
  readonly lastJob: ShellExitStatus | undefined;
  /** An explanation of why this execution's result does not depend on the node, or why it hangs. */
  readonly advice: Advice | undefined;
  /** True if an unknown program has run. */
  readonly ranUnknown: boolean;
  /** `possible` if a pipeline stage may have failed unnoticed, and `used` if its empty output was then consumed. */
  readonly lostFailure: "possible" | "used" | undefined;
}

export const INITIAL_EXECUTION: ShellExecution = {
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

/** Returns whether the step itself has written a file, which therefore exists. */
export const hasWritten = ({ changes }: ShellExecution, path: string): boolean => changes.includes(`writes ${path}`);

export const succeeded = (world: ShellExecution): boolean => world.status === 0;

export const withStatus = (world: ShellExecution, status: ShellExitStatus, advice?: Advice): ShellExecution => ({
  ...world,
  status,
  advice: advice ?? world.advice,
});

export const markHanging = (world: ShellExecution, reason: string, hint: string): ShellExecution => ({
  ...world,
  ending: "hangs",
  advice: { reason, hint },
});

export const recordNodeRead = (world: ShellExecution, what: string): ShellExecution => ({
  ...world,
  read: world.read ?? what,
});

export const recordNodeChange = (world: ShellExecution, what: string): ShellExecution => ({
  ...world,
  changes: [...world.changes, what],
  epoch: world.epoch + 1,
});

/** Inverts the exit status of each execution, as `!` before a command does. */
export const negateStatuses = (worlds: readonly ShellExecution[]): ShellExecution[] =>
  worlds.map((world) => (world.ending ? world : { ...world, status: succeeded(world) ? 1 : 0, advice: undefined }));
