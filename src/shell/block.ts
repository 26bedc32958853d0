import type { NodeOperation } from "../model/node/node-operation.ts";

/**
 * One kind of read-only node query. `render` returns shell that prints the answer using a fixed number of processes,
 * for names without control characters. `parse` converts that output, decoded as Latin-1, to facts.
 */
export interface QueryBlock<Name, Fact> {
  render(names: readonly Name[]): string;
  parse(section: string, names: readonly Name[]): ReadonlyMap<string, Fact>;
}

/**
 * Renders one kind of operation as the body of a shell function. The body runs as root with stdin closed, `LC_ALL=C`
 * and umask 022, and its output goes to the step's log. It must be safe to run again after an interruption.
 *
 * Besides POSIX sh, the body may use:
 * - `rc_timed CMD…`, which runs a program under the step's timeout, and records `step-timeout` on status 124.
 * - `rc_fail CODE [DETAIL]`, which records the failure and returns 1. DETAIL defaults to the end of the log.
 * - `rc_store FILE TEXT`, which atomically writes a line to a file in `$rc_state`, the state directory.
 * - `rc_flush_disks [PATH…]`, which flushes the file systems of these paths, or all local ones. The body calls it between a
 *   backup and the change; what it writes otherwise is flushed for it (see `OperationDefinition.flush`).
 *
 * `rc_timed` and `rc_fail` do not work in a subshell or a pipe. Names that start with `rc_` are reserved, except for
 * `rc_my_…`.
 */
export type OperationBlock<Do extends NodeOperation["do"]> = (operation: Extract<NodeOperation, { do: Do }>) => string;
