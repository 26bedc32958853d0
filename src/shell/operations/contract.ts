import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, UndoOperation } from "../../model/node/node-operation.ts";
import type { Overwrite } from "../../model/node/saved-copy.ts";
import type { MemoryNode, OperationResult } from "../../simulation/memory-node.ts";

/**
 * The order of a rollback. It is not the reverse of the change: a service that restarts before its old file is back
 * would run with the new one, and an account must outlive its processes.
 */
export const ROLLBACK_PHASES = [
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

export interface RollbackStep {
  readonly phase: (typeof ROLLBACK_PHASES)[number];
  readonly operation: UndoOperation;
}

/** What rolls an operation back, or why nothing can, as the predicate of a sentence: "removes an account". */
export type Inverse = readonly RollbackStep[] | string;

/** Everything that rollcall knows about one way to change a node. */
export interface OperationDefinition<Input> {
  /** The body of a shell function, under the rules of `OperationBlock`. It must be safe to repeat after an interruption. */
  readonly shell: (input: Input) => string;
  /** Shell functions that the body calls. Each text is sent once per script. */
  readonly functions?: readonly string[];
  /** Does the same to a simulated node, from which plans are computed. Null means success. */
  readonly simulate: (node: MemoryNode, input: Input) => OperationResult;
  /** `facts` describe the node before the change. The plan's statement about rollback comes from this too. */
  readonly inverse: (input: Input, facts: NodeFacts) => Inverse;
  /** The files that it replaces or removes. systemd, sshd and firewalls are reloaded when theirs are among them. */
  readonly writes?: (input: Input) => readonly string[];
  /** The file whose content it replaces or removes, so that a manual edit is saved first. */
  readonly overwrites?: (input: Input) => Overwrite;
  /** It starts a program that the step's timeout applies to. */
  readonly runsProgram?: true;
  /** Services are watched for `health_wait` afterwards. */
  readonly mayStartServices?: true;
}

export type OperationDefinitions = {
  readonly [Do in Exclude<NodeOperation["do"], "own">]: OperationDefinition<NodeOperation & { readonly do: Do }>;
};

/** Declares an operation in the folder of the resource type that needs it, and returns the function that requests it. */
export function defineOperation<Input extends object>(
  name: string,
  operation: OperationDefinition<Input>,
): (input: Input) => NodeOperation {
  return (input) => ({ do: "own", name, input, operation: () => operation });
}

/** Puts back the file or link that was at a path, or removes it if there was none. */
export function restoreFile(path: string): RollbackStep {
  return { phase: "path", operation: { do: "restore-file", path } };
}

export function restoreDirectory(path: string, facts: NodeFacts): RollbackStep {
  const was = facts.paths.get(path)?.found ?? null;
  if (was === null) return { phase: "path", operation: { do: "remove-directory", path } };
  const { mode, owner, group } = was;
  return { phase: "path", operation: { do: "make-directory", path, mode, owner, group } };
}

/** For operations of parcels, whose actions declare their own rollback. */
export function undeclaredRollback(): Inverse {
  return "declares no rollback";
}
