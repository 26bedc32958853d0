import type { ChangeRequest, UndoOperation, UnitRollback } from "../../model/node/node-operation.ts";
import { ownerOf } from "../../model/unit.ts";
import { packageWords } from "../functions/packages.ts";
import { operationLibrary } from "../library.ts";
import { operationFunctions, renderOperation } from "../operations/index.ts";
import { restoreOwned } from "../owned-record.ts";
import portableTools from "../portable-tools.sh";
import { quote } from "../text.ts";
import readBegunScript from "./read-begun.sh";
import rollBackScript from "./roll-back.sh";
import restoreScript from "./undo-script-restore.sh";

/**
 * The script that takes one visit back, whoever starts it: the run itself, a later one, the guard, or a person. It needs nothing but
 * its own folder, and is one command, so that of a torn file nothing runs. Each part may run twice, and one that fails stops no other.
 * It prints why it failed; exit 0: done · 1: some of it failed · 3: nothing was begun, since a package cannot be had as it was.
 * `begun` says in which boot the run was, and which steps it began; after another boot, which may have started anything, all count.
 */
export function undoScript({ unit, operations }: UnitRollback, request: ChangeRequest): string {
  const all = operations.map(({ operation }) => operation);
  const functions = operationFunctions(all.flatMap((operation) => (isOwn(operation) ? NEEDED : [operation])));
  const bodies = all.map((operation, index) => `rc_undo_${index}() {\n${renderUndo(operation)}\n}`);
  const calls = operations.map(({ steps }, index) => `rc_back ${index} ${steps.join(" ")}`);
  const wanted = operations.flatMap(({ operation, steps }) =>
    operation.do === "change-packages"
      ? [`rc_begun ${steps.join(" ")} && rc_need ${packageWords(operation.changes)}`]
      : [],
  );
  return `{ main() {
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
${RESTORE}
${bodies.join("\n")}
${READ_BEGUN}
${wanted.join("\n")}
${calls.join("\n")}
${restoreOwned(ownerOf(unit), request.fence.authority?.fleet)}
exit "$rc_bad"
}
main "$@"; }`;
}

const NEEDED = [{ do: "remove-file", path: "/" } as const, { do: "reload-daemon", user: null } as const];

type OwnOperation = Extract<UndoOperation, { do: "restore-file" | "quiet-unit" }>;

function isOwn(operation: UndoOperation): operation is OwnOperation {
  return operation.do === "restore-file" || operation.do === "quiet-unit";
}

function renderUndo(operation: UndoOperation): string {
  switch (operation.do) {
    case "restore-file":
      return `if rc_is_there "$rc_attempt/before"${quote(operation.path)}; then rc_my_at 1 rc_my_restore ${quote(operation.path)}; return; fi
${renderOperation({ do: "remove-file", path: operation.path })}`;
    case "quiet-unit": {
      const [user, name] = [quote(operation.unit.user ?? ""), quote(operation.unit.name)];
      return `rc_my_stop ${user} ${name} || return 1\nrc_my_ask reset-failed -- ${name} >/dev/null 2>&1 || :`;
    }
    // What somebody has put into a folder since it was made stays, and so does the folder.
    case "remove-directory":
      return `[ -d ${quote(operation.path)} ] || return 0\nrmdir -- ${quote(operation.path)} || :`;
    default:
      return renderOperation(operation);
  }
}

/**
 * The link itself takes the file's place: same inode, so that owner, mode, ACL and label are right. On another file system it is a copy,
 * and a file that was never replaced stays: a full disk would have no room for it.
 */
const RESTORE = restoreScript;

const READ_BEGUN = readBegunScript;

/**
 * `rc_drop_rollback FOLDER`, and `rc_drop_rollbacks` of the stack `$rc_stack`, where a guard needs its own files until it has seen that
 * nobody needs it. `do` goes first: without the files beside it, it would remove what it is to restore.
 */
export const DROP_ROLLBACKS = `rc_drop_rollback() { rm -f -- "$1/do" && rm -rf -- "$1"; }
rc_drop_rollbacks() {
rm -f -- "$rc_stack"/[0-9]*/do
if [ -e "$rc_stack/state" ]; then rm -rf -- "$rc_stack"/[0-9]* "$rc_stack/before"; else rm -rf -- "$rc_stack"; fi
}`;

/**
 * `rc_roll_back`, of the stack `$rc_stack`: newest first, so that what a killed run left half done is taken back too. What worked is
 * gone afterwards. Sets `rc_undone` to an UndoResult and `rc_why` to the first reason.
 */
export const ROLL_BACK = `${DROP_ROLLBACKS}
${rollBackScript}`;
