import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, UndoOperation } from "../../model/node/node-operation.ts";
import type { Reload } from "../../model/node/reloads.ts";
import type { Overwrite } from "../../model/node/saved-copy.ts";
import type { MemoryNode, OperationResult } from "../../simulation/memory-node.ts";

/**
 * The order of a rollback. It is not the reverse of the change: a service that restarts before its old file is back
 * would run with the new one, and an account must outlive its processes. A `check` may fail with {@link STAYS}. It marks a
 * change that keeps a service down until it has either succeeded or gone back, so the node rolls it back if its run dies.
 */
export const ROLLBACK_PHASES = [
  "check",
  "command",
  "stop",
  "own",
  "package",
  "path",
  "account",
  "daemon",
  "enablement",
  "service",
  "dependent",
  "gone",
  "record",
] as const;

/** The failure with which a rollback ends before it has changed anything. */
export const STAYS = "stays";

export interface RollbackStep {
  readonly phase: (typeof ROLLBACK_PHASES)[number];
  readonly operation: UndoOperation;
}

/**
 * The steps that roll an operation back, or a phrase that says why it cannot be rolled back, such as "removes an
 * account".
 */
export type OperationRollback = readonly RollbackStep[] | string;

/** The reason for a command without `undo`. Unlike other reasons, it counts only if the command really runs. */
export const RUNS_COMMAND = "runs a command";

/** The definition of one operation on a node: its shell code, its simulation and its rollback. */
export interface OperationDefinition<Input> {
  /**
   * Returns the body of a shell function, under the rules of `OperationBlock`. It must be safe to repeat after an
   * interruption.
   */
  readonly shell: (input: Input) => string;
  /** Shell functions that the body calls. Each text is sent once per script. */
  readonly functions?: readonly string[];
  /** Applies the operation to a simulated node, from which plans are computed. Returns null on success. */
  readonly simulate: (node: MemoryNode, input: Input) => OperationResult;
  /** Returns whether a simulated node skips the operation. In that case `shell` sets `rc_code` to `NOT_NEEDED`. */
  readonly isNotNeeded?: (node: MemoryNode, input: Input) => boolean;
  /**
   * Returns the operation's rollback, given the node's facts before the change. Plans also use it to report whether a
   * rollback is possible.
   */
  readonly inverse: (input: Input, facts: NodeFacts) => OperationRollback;
  /**
   * Returns the files that the operation replaces or removes. systemd, sshd and firewalls are reloaded if their files
   * are among them.
   */
  readonly writes?: (input: Input) => readonly string[];
  /** Returns the file whose content the operation replaces or removes, so that manual edits can be saved first. */
  readonly overwrites?: (input: Input) => Overwrite;
  /**
   * When the operation's writes reach the disk. By default, all local disks are flushed right after it. `itself` means
   * that it leaves nothing unflushed but rollcall's records. `at-end` puts the flush after the run's last step, for an
   * operation that a later run can see and repeat, or that runs while a service is down. With `after-package-scripts`, the
   * run after a power cut also repairs the files that those scripts were generating.
   */
  readonly flush?: "itself" | "at-end" | "after-package-scripts";
  /** If true, the operation starts a program to which the step's timeout applies. */
  readonly runsProgram?: true;
  /** If true, services are monitored for `health_wait` after the operation. */
  readonly mayStartServices?: true;
  /** If true, the operation runs the `validate` commands that the node has kept. */
  readonly runsKeptValidations?: true;
  /** Returns the reloads of an operation that may start services, or null if it also starts something. */
  readonly onlyReloads?: (input: Input, facts: NodeFacts) => readonly Reload[] | null;
}

export type OperationDefinitions = {
  readonly [Do in Exclude<NodeOperation["do"], "own">]: OperationDefinition<NodeOperation & { readonly do: Do }>;
};

/** Defines an operation that belongs to one resource type, and returns the function that creates instances of it. */
export function defineOperation<Input extends object>(
  name: string,
  operation: OperationDefinition<Input>,
): (input: Input) => NodeOperation {
  return (input) => ({ do: "own", name, input, operation: () => operation });
}

/**
 * Returns the rollback step that restores the previous file or link at a path, or removes the path if there was none.
 */
export function restoreFile(path: string, inPlace?: true): RollbackStep {
  return { phase: "path", operation: { do: "restore-file", path, ...(inPlace && { inPlace }) } };
}

export function restoreDirectory(path: string, facts: NodeFacts): RollbackStep {
  const was = facts.paths.get(path)?.found ?? null;
  if (was === null || was.type === "file") return { phase: "path", operation: { do: "remove-directory", path } };
  const { mode, owner, group } = was;
  return { phase: "path", operation: { do: "make-directory", path, mode, owner, group } };
}

/** The `inverse` of parcel operations, whose rollback is declared by their action instead. */
export function undeclaredRollback(): OperationRollback {
  return "declares no rollback";
}
