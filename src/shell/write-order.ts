import { FLUSH_DUE } from "../model/node/node-facts.ts";
import type { ChangeRequest, NodeOperation } from "../model/node/node-operation.ts";
import interruptedPackages from "./interrupted-packages.sh";
import { flushOf } from "./operations/index.ts";
import { quoteWords } from "./text.ts";
import script from "./write-order.sh";

/** The functions that {@link inWriteOrder} and {@link withFlush} call. */
export const WRITE_ORDER_FUNCTIONS = `rc_flush_due=$rc_state/unfinished/${FLUSH_DUE}
${script}
${interruptedPackages}`;

/** The parts of a run, as shell. */
interface RunParts {
  /** A condition that saves what a rollback needs. */
  readonly backUp: string;
  readonly change: string;
  /** Stores what the steps have achieved, or rolls them back. */
  readonly record: string;
  /** Reports that no step could start. */
  readonly refuse: string;
}

/**
 * Joins the parts of a run so that a power cut cannot reorder them: a backup is on disk before its change, a change
 * before its record, and the record before the answer. If a flush fails, the answer is withheld and nothing
 * is confirmed, but a rollback still runs.
 */
export function inWriteOrder({ steps, rollbacks = [], rollBack }: ChangeRequest, parts: RunParts): string {
  const kept = rollbacks.flatMap(({ keep }) => keep);
  // A run without steps judges what an interrupted run has written.
  const isJudging = steps.length === 0 && rollBack === undefined;
  const flushesAll =
    isJudging || steps.some(({ operations }) => operations.some((operation) => flushOf(operation) === "at-end"));
  const reportEmptied = `{ rc_record ended; printf 'emptied %s\\n' "$rc_emptied"; return; }`;

  return `rc_repair_after_cut || ${rollBack === undefined ? reportEmptied : ":"}
if ${parts.backUp} && rc_flush_backups ${quoteWords(...kept)}; then
${parts.change}
if ! rc_flush_changes ${flushesAll}; then
rc_report_unflushed
${rollBack === undefined ? '[ -n "$rc_failed" ] || return' : ""}
fi
${parts.record}
else :
${parts.refuse}
fi
rc_record ended
rc_flush_records || rc_report_unflushed`;
}

/** Returns the call of an operation's function, with the flush that must follow it. */
export function withFlush(call: string, operation: NodeOperation): string {
  if (flushOf(operation) === "after-package-scripts") return `rc_run_package_scripts ${call}`;
  return flushOf(operation) === "after" ? `rc_run_and_flush ${call}` : call;
}
