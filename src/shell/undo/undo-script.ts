import type { ChangeRequest, UndoOperation, UnitRollback } from "../../model/node/node-operation.ts";
import { ownerOf } from "../../model/unit.ts";
import { packageShellArguments } from "../functions/packages.ts";
import { operationLibrary } from "../library.ts";
import { mayStartServices, operationFunctions, renderOperation } from "../operations/index.ts";
import { restoreOwned } from "../owned-record.ts";
import portableTools from "../portable-tools.sh";
import { withUndoneRecord } from "../release-record.ts";
import { REPEAT_DRAINS } from "../services/repeat-drains.ts";
import { quote } from "../text.ts";
import readBegunScript from "./read-begun.sh";
import rollBackScript from "./roll-back.sh";
import restoreScript from "./undo-script-restore.sh";

/** A script in two parts, which follow each other on separate lines. */
export interface UndoScript {
  /** The functions, which are the same for rollbacks with the same kinds of operation. */
  readonly start: string;
  readonly rest: string;
}

/**
 * Returns the self-contained script that rolls back one visit. It is one brace group, so a truncated file runs nothing.
 * Each part is idempotent, and a failure does not stop the others. After a reboot, all steps count as started.
 *
 * It exits 0 on success, 1 if a part failed, and 3 if it did nothing because an old package version is unavailable or a
 * release has opened.
 */
export function undoScript(rollback: UnitRollback, request: ChangeRequest): UndoScript {
  const { unit, operations } = rollback;
  const all = operations.map(({ operation }) => operation);
  const functions = operationFunctions(all.flatMap((operation) => (isOwn(operation) ? NEEDED : [operation])));
  const bodies = all.map((operation, index) => `rc_undo_${index}() {\n${renderUndo(operation)}\n}`);
  const calls = operations.map(({ steps, operation }, index) => {
    const repeat = !isOwn(operation) && mayStartServices(operation) ? `\n${REPEAT_DRAINS}` : "";
    return `rc_back ${index} ${steps.join(" ")}${repeat}`;
  });

  const wanted = operations.flatMap(({ operation, steps }) =>
    operation.do === "change-packages"
      ? [`rc_begun ${steps.join(" ")} && rc_need ${packageShellArguments(operation.changes)}`]
      : [],
  );

  const start = `{ main() {
exec </dev/null
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
export PATH LC_ALL
umask 022
rc_attempt=\${0%/*}
rc_state=\${rc_attempt%/undo/*} rc_run=${quote(request.runId)} rc_bad=0 rc_known=''
cd /
${portableTools}
${operationLibrary(Math.ceil(request.stepTimeoutMs / 1000))}
${functions}
${RESTORE}`;
  const rest = `${bodies.join("\n")}
${READ_BEGUN}
${wanted.join("\n")}
${withUndoneRecord(calls.join("\n"), rollback, request)}
${restoreOwned(ownerOf(unit), request.fence.authority?.fleet)}
exit "$rc_bad"
}
main "$@"; }`;
  return { start, rest };
}

const NEEDED = [{ do: "remove-file", path: "/" } as const, { do: "reload-daemon", user: null } as const];

type OwnOperation = Extract<UndoOperation, { do: "restore-file" | "quiet-unit" }>;

function isOwn(operation: UndoOperation): operation is OwnOperation {
  return operation.do === "restore-file" || operation.do === "quiet-unit";
}

function renderUndo(operation: UndoOperation): string {
  switch (operation.do) {
    case "restore-file":
      return `${renderValidity(operation)}if rc_is_there "$rc_attempt/before"${quote(operation.path)}; then rc_my_at 1 ${operation.inPlace ? "rc_my_restore_in_place" : "rc_my_restore"} ${quote(operation.path)}; return; fi
${renderOperation({ do: "remove-file", path: operation.path })}`;
    case "quiet-unit": {
      const user = quote(operation.unit.user ?? "");
      const name = quote(operation.unit.name);
      return `rc_my_stop ${user} ${name} || return 1\nrc_my_ask reset-failed -- ${name} >/dev/null 2>&1 || :`;
    }
    // A directory that has gained content since it was created is kept.
    case "remove-directory":
      return `[ -d ${quote(operation.path)} ] || return 0\nrmdir -- ${quote(operation.path)} || :`;
    default:
      return renderOperation(operation);
  }
}

/** Returns the line that ends the restoration of a file which may stay as it is. */
function renderValidity({ path, onlyIfRefusedBy: program }: Extract<UndoOperation, { do: "restore-file" }>): string {
  if (program === undefined) return "";
  return `rc_is_valid() {\n${renderOperation({ do: "check-config", program, path })}\n}\nif (rc_is_valid); then return 0; fi\n`;
}

/**
 * Shell that restores a saved file by hard link, which preserves its owner, mode, ACL and label. Across file systems it
 * copies, and skips unchanged files in case the disk is full.
 */
const RESTORE = restoreScript;

const READ_BEGUN = readBegunScript;

/**
 * Defines `rc_drop_rollback DIRECTORY`, and `rc_drop_rollbacks` for all of `$rc_stack` except an active guard's files.
 * `do` is removed first, because without its saved files it would delete what it should restore.
 */
const DROP_ROLLBACKS = `rc_drop_rollback() { rm -f -- "$1/do" && rm -rf -- "$1"; }
rc_drop_rollbacks() {
if [ -e "$rc_stack/state" ]; then set -- "$rc_stack"/[0-9]* "$rc_stack/before" "$rc_stack/.record"; else set -- "$rc_stack"; fi
rm -rf -- "$rc_stack"/[0-9]*/do "$@"
}`;

/** How long a node keeps what a parcel's rollback needs. */
const PARCEL_STATE_DAYS = 30;

/**
 * Defines `rc_end_rollbacks` for a change that has succeeded, and `rc_drop_old_parcels`. A parcel keeps its `$STATE` for
 * `rollback parcel:ID`, and loses only the scripts.
 */
export const END_ROLLBACKS = `${DROP_ROLLBACKS}
rc_end_rollbacks() {
if [ ! -d "$rc_stack/.record" ]; then rc_drop_rollbacks; return; fi
for rc_old in "$rc_stack"/[0-9]*/do; do [ ! -e "$rc_old" ] || rc_drop_rollback "\${rc_old%/do}"; done
true >"$rc_stack/.record/verified"
}
rc_drop_old_parcels() {
for rc_old in "$rc_state"/undo/parcel:*/.record/verified "$rc_state"/undo/parcel:*/.record/rolled-back; do
[ ! -e "$rc_old" ] || [ -z "$(find "$rc_old" -mtime +${PARCEL_STATE_DAYS})" ] || rm -rf -- "\${rc_old%/.record/*}"
done
}`;

/**
 * Defines `rc_roll_back`, which runs the rollbacks in `$rc_stack` newest first, including those of killed runs, and
 * removes each that succeeds. It sets `rc_undone` to an `UndoResult` and `rc_why` to the first failure.
 */
export const ROLL_BACK = `${DROP_ROLLBACKS}
${rollBackScript}`;
