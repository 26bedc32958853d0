import { sha256Hex } from "../../kit/digest.ts";
import { RUN_ID } from "../../model/node/state-directory.ts";
import type { UndoRecord } from "../../model/node/undone.ts";
import { quote } from "../text.ts";

/**
 * All that a unit's way back needs, under `$rc_state/undo/<unit>/`, root's alone:
 *
 *     <depth>-<run>/do        takes back what this run did, by itself (undo-script.ts)
 *     <depth>-<run>/before/   the files that it replaced, under their own paths
 *     <depth>-<run>/begun     the boot in which it was, and the steps that it began
 *     <depth>-<run>/log       what `do` printed
 *     before/                 what a parcel's `backup:` names; `$STATE` is the unit's folder
 *     state                   `STATE RUN WHY`, the last word on it (UndoRecord)
 *     guard, lock             of a guarded visit (guard-script.ts)
 *
 * A later visit of the same change puts its part on top of what a killed one left.
 */
export function undoDirectory(unit: string): string {
  return `undo/${unit}`;
}

/** The same in a script, quoted. */
export function undoStack(unit: string): string {
  return `"$rc_state"/${quote(undoDirectory(unit))}`;
}

/** Of the services that guard it. */
export function guardName(unit: string): string {
  return `rollcall-undo-${sha256Hex(unit).slice(0, 12)}`;
}

/** Prints `UNIT STATE RUN WHY` of each unit; the shell reads them by itself. */
export const PRINT_UNDO_RECORDS = `for rc_file in "$rc_state"/undo/*/state; do
{ IFS= read -r rc_line <"$rc_file"; } 2>/dev/null || continue
rc_file=\${rc_file%/state}
printf 'undo %s %s\\n' "\${rc_file##*/}" "$rc_line"
done`;

const STATES: ReadonlySet<string> = new Set<UndoRecord["state"]>([
  ...(["undone", "undo-failed", "stays", "armed", "undoing", "confirmed"] as const),
]);

/** By unit. */
export function parseUndoRecords(lines: readonly string[]): ReadonlyMap<string, UndoRecord> {
  return new Map(
    lines.flatMap((line) => {
      const [unit = "", state = "", runId = "", ...why] = line.split(" ");
      if (!STATES.has(state) || !RUN_ID.test(runId)) return [];
      return [[unit, { state: state as UndoRecord["state"], runId, why: why.join(" ").slice(0, 300) }] as const];
    }),
  );
}
