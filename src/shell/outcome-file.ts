import { addToGroup } from "../kit/add-to-group.ts";
import {
  NOT_NEEDED,
  type NodeFence,
  OPERATION_FAILURES,
  type OperationFailure,
  type RunRecord,
  type StepResult,
} from "../model/node/node-facts.ts";
import { type RollbackOutcome, UNDO_RESULTS } from "../model/node/rollback-state.ts";
import type { SavedCopy } from "../model/node/saved-copy.ts";
import { RUN_ID, STATE_DIRECTORY } from "../model/node/state-directory.ts";
import { parseFence } from "./fence.ts";
import { latin1ToText } from "./text.ts";

/**
 * The outcome of a run on a node, parsed from the lines that the runner stores and prints:
 *
 *     run EPOCH RUN_ID
 *     saved edit|unknown RESULT PATH      RESULT numbers the copy, or says why there is none
 *     start INDEX
 *     end INDEX done [not-needed]
 *     end INDEX failed STATUS CODE [full] CODE is - when the step named none, and `full` describes the disk
 *     log WORDS                           one line of the failed step's output
 *     end INDEX skipped blocked|fenced
 *     fenced EPOCH RUN_ID                 a newer run took over the node
 *     undo RESULT WHY                     the result of the rollback, if one ran
 *     ended
 *
 * A line without a final newline is ignored, so a partial write is harmless.
 */
export interface RunOutcome {
  readonly run: NodeFence | null;
  readonly ended: boolean;
  /** True if a newer run took over the node while the steps ran. `fencedBy` names that run if it is known. */
  readonly fenced: boolean;
  readonly fencedBy: NodeFence | null;
  /** The result of the rollback, or null if nothing was rolled back. */
  readonly undo: RollbackOutcome | null;
  /** The results of the steps that were started or skipped, ordered by index. */
  readonly steps: readonly StepResult[];
  readonly saved?: readonly SavedCopy[];
}

export function parseOutcome(latin1: string): RunOutcome {
  const steps = new Map<number, StepResult>();
  const words = new Map<number, string[]>();
  const statuses = new Map<number, number>();
  let run: NodeFence | null = null;
  let fencedBy: NodeFence | null = null;
  let fenced = false;
  let ended = false;
  let last: number | null = null;

  for (const line of latin1.split("\n").slice(0, -1)) {
    const [kind, first = "", ...result] = line.split(" ");
    const index = /^\d{1,9}$/.test(first) ? Number(first) : null;
    if (kind === "run") run = parseFence(line.slice(4));
    else if (kind === "fenced") {
      fenced = true;
      fencedBy = parseFence(line.slice(7));
    } else if (kind === "ended") ended = true;
    else if (kind === "start" && index !== null) steps.set(index, { index, state: "cut-off", code: null, detail: "" });
    else if (kind === "end" && index !== null) {
      steps.set(index, stepResult(index, result));
      statuses.set(index, Number(result[1]));
      last = index;
    } else if (kind === "log" && last !== null) addToGroup(words, last, line.slice(4));
  }

  const complete = [...steps.values()].map((step) =>
    withLogLines(step, words.get(step.index) ?? [], statuses.get(step.index) ?? 0),
  );
  const saved = run === null ? [] : savedCopies(latin1, run.runId);
  return {
    run,
    ended,
    fenced,
    fencedBy,
    undo: parseRollbackResult(latin1),
    steps: complete.sort((a, b) => a.index - b.index),
    ...(saved.length === 0 ? {} : { saved }),
  };
}

function savedCopies(latin1: string, runId: string): readonly SavedCopy[] {
  if (!RUN_ID.test(runId)) return [];
  const lines = latin1.matchAll(/^saved (edit|unknown) (\d{1,4}|too-large|run-limit) (\/.{1,4096})\n/gm);
  return [...lines].map(([, origin, result, name = ""]): SavedCopy => {
    const path = printable(latin1ToText(name));
    const isEdit = origin === "edit";
    if (result === "too-large" || result === "run-limit") return { path, isEdit, copy: null, skipped: result };
    const copy = `${STATE_DIRECTORY}/saved/${runId}${path}${result === "0" ? "" : `.${result}`}`;
    return { path, isEdit, copy, skipped: null };
  });
}

function parseRollbackResult(latin1: string): RollbackOutcome | null {
  const [, word, why = ""] = /^undo (\S+) (.*)$/m.exec(latin1) ?? [];
  const result = UNDO_RESULTS.find((known) => known === word);
  return result === undefined ? null : { result, why: printable(latin1ToText(why)).trim().slice(0, 300) };
}

/** Converts an outcome to the record of a node's last run, or returns null if it has no valid `run` line. */
export function runRecord(outcome: RunOutcome): RunRecord | null {
  if (outcome.run === null) return null;
  const { ended, steps, saved } = outcome;
  return { ...outcome.run, ended, steps, ...(saved === undefined ? {} : { saved }) };
}

/**
 * Defines `rc_read_progress`, which sets `rc_progress` to the node's equivalent of {@link runProgress} for its last
 * run. Equal values mean that the run has made no progress in between.
 */
export const READ_PROGRESS = `rc_read_progress() {
rc_progress='' rc_lines=0
{ read -r rc_last <"$rc_state/last"; } 2>/dev/null || return 0
[ -r "$rc_state/runs/$rc_last/outcome" ] || return 0
while read -r rc_word rc_rest; do
case $rc_word in
run) rc_progress=$rc_rest ;;
start | end | ended) rc_lines=$((rc_lines + 1)) ;;
esac
done <"$rc_state/runs/$rc_last/outcome"
[ -z "$rc_progress" ] || rc_progress="$rc_progress $rc_lines"
}`;

export function runProgress(record: RunRecord | null): string {
  if (record === null) return "";
  const lines = record.steps.map(({ state }) => (state === "done" || state === "failed" ? 2 : 1));
  const total = lines.reduce((sum, count) => sum + count, record.ended ? 1 : 0);
  return `${record.epoch} ${record.runId} ${total}`;
}

function stepResult(index: number, [state, status = "", code = "", disk]: readonly string[]): StepResult {
  if (state === "done" && status === NOT_NEEDED) return { index, state, code: null, detail: "", wasNotNeeded: true };
  if (state === "done") return { index, state, code: null, detail: "" };
  if (state === "skipped") return { index, state, code: null, detail: SKIPPED[status] ?? "" };

  return {
    index,
    state: "failed",
    code: failureCode(code),
    detail: ending(Number(status)),
    ...(disk === "full" && { wasDiskFull: true }),
  };
}

const SKIPPED: Readonly<Record<string, string>> = {
  blocked: "an earlier step of its role, or of a role that it requires, failed",
  fenced: "a newer run took over the node",
};

function failureCode(code: string): OperationFailure {
  return OPERATION_FAILURES.find((known) => known === code) ?? "command-failed";
}

/** Describes an exit status or the signal that ended a step. */
function ending(status: number): string {
  return isSignal(status) ? `ended by signal ${status - 128}` : `exit status ${status}`;
}

function isSignal(status: number): boolean {
  return status > 128 && status <= 192;
}

function withLogLines(step: StepResult, lines: readonly string[], status: number): StepResult {
  if (step.state !== "failed") return step;
  const logText = printable(latin1ToText(lines.join("\n")))
    .trim()
    .slice(-2000);
  if (logText === "") return step;
  const signalled = step.code === "command-failed" && isSignal(status);
  return { ...step, detail: signalled ? `${logText}\n${step.detail}` : logText };
}

/** Replaces control characters, with which a node could manipulate the user's terminal. */
function printable(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is replaced
  return text.replace(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g, "\ufffd");
}
