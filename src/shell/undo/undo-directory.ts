import { sha256Hex } from "../../kit/digest.ts";
import type { UndoRecord } from "../../model/node/rollback-state.ts";
import { RUN_ID } from "../../model/node/state-directory.ts";
import { quote } from "../text.ts";

/**
 * Returns the directory under `$rc_state` that holds a unit's rollback, readable only by root. It contains:
 *
 *     <depth>-<run>/do: the self-contained script that rolls this run back
 *     <depth>-<run>/before/: the files that the run replaced, under their full paths
 *     <depth>-<run>/begun: the run's boot id, and the steps that it started
 *     <depth>-<run>/notes: one line of words from `rollbackNote`
 *     <depth>-<run>/log: the output of `do`
 *     before/: the files in a parcel's `backup` list; `$STATE` is the unit's directory
 *     .record/: how far a parcel's steps have got, and how they left those files; see `parcel-record.sh`
 *     state: `STATE RUN WHY`, the latest status of the rollback (`UndoRecord`)
 *     guard, lock: the guard script and its lock
 *
 * A later visit of the same change stacks its rollback on top of what a killed run left.
 */
export function undoDirectory(unit: string): string {
  return `undo/${unit}`;
}

/** Returns the absolute path of a unit's rollback directory as a shell word. */
export function undoDirectoryShellPath(unit: string): string {
  return `"$rc_state"/${quote(undoDirectory(unit))}`;
}

/** Returns the name of the systemd service that guards a unit's change. */
export function guardName(unit: string): string {
  return `rollcall-undo-${sha256Hex(unit).slice(0, 12)}`;
}

/** Shell that prints the rollback state of each unit as `undo UNIT STATE RUN WHY`, using only builtins. */
export const PRINT_UNDO_RECORDS = `for rc_file in "$rc_state"/undo/*/state; do
{ IFS= read -r rc_line <"$rc_file"; } 2>/dev/null || continue
rc_file=\${rc_file%/state}
printf 'undo %s %s\\n' "\${rc_file##*/}" "$rc_line"
done`;

const STATES: ReadonlySet<string> = new Set<UndoRecord["state"]>([
  ...(["undone", "undo-failed", "stays", "armed", "undoing", "confirmed"] as const),
]);

/** Parses the rollback states, keyed by unit. Malformed lines are ignored. */
export function parseUndoRecords(lines: readonly string[]): ReadonlyMap<string, UndoRecord> {
  return new Map(
    lines.flatMap((line) => {
      const [unit = "", state = "", runId = "", ...why] = line.split(" ");
      if (!STATES.has(state) || !RUN_ID.test(runId)) return [];
      return [[unit, { state: state as UndoRecord["state"], runId, why: why.join(" ").slice(0, 300) }] as const];
    }),
  );
}
