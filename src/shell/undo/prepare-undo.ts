import { NOT_NEEDED } from "../../model/node/node-facts.ts";
import type { ChangeRequest, Step, UnitRollback } from "../../model/node/node-operation.ts";
import { EARLIER_PASS } from "../../model/node/node-operation.ts";
import { rollbackNote } from "../../model/node/rollback-notes.ts";
import { quote } from "../text.ts";
import { armGuard } from "./guard-script.ts";
import { undoDirectory, undoDirectoryShellPath } from "./undo-directory.ts";
import { ROLL_BACK, undoScript } from "./undo-script.ts";

/**
 * Defines `rc_prepare_undo`, which stores the rollbacks on the node before the first step, and `rc_settle_undo`, which
 * runs them if a step failed. The result is recorded as `undo RESULT WHY`.
 */
export function undoFunctions(request: ChangeRequest): string {
  const { rollbacks = [], rollBack } = request;
  if (rollBack !== undefined)
    return `${ROLL_BACK}\n${rollbackFunction(request)}\n${stackOf(rollBack)}\nrc_prepare_undo() { :; }\nrc_settle_undo() { rc_run_rollback; }`;
  if (rollbacks.length === 0) return "rc_prepare_undo() { :; }\nrc_settle_undo() { return 1; }";

  // A visit may cover a hundred roles, so the start that their scripts have in common is sent once.
  const scripts = rollbacks.map((rollback) => ({ rollback, ...undoScript(rollback, request) }));
  const starts = [...new Set(scripts.map(({ start }) => start))];
  const preparations = scripts.map(({ rollback, start, rest }) =>
    prepare(rollback, (file) => storeScript(starts.indexOf(start), rest, file)),
  );

  return `${ROLL_BACK}
${rollbackFunction(request)}
${starts.map(defineStart).join("\n")}
rc_prepare_undo() {
${preparations.join("\n")}
${rollbacks.some(({ onFailure }) => onFailure) ? RESERVE_SPACE : ""}
}
rc_settle_undo() {
${rollbacks.map(settle).join("\n")}
return 1
}`;
}

function defineStart(start: string, index: number): string {
  return `rc_print_undo_start_${index}() { printf '%s\\n' ${quote(start)}; }`;
}

/**
 * Returns shell that writes a script to a file of the attempt, or else leaves no such file and returns 1. It writes in
 * a subshell, because a limit on file size kills the process that exceeds it.
 */
function storeScript(startIndex: number, rest: string, file: string): string {
  const path = `"$rc_attempt/${file}"`;
  return `(rc_print_undo_start_${startIndex} && cat) >${path} <<'RC_UNDO' || { rm -f -- ${path}; return 1; }
${rest}
RC_UNDO`;
}

type ScriptWriter = (file: string) => string;

/**
 * Returns shell that stores one unit's rollback on the node. All units share the list of started steps through hard
 * links.
 */
function prepare(rollback: UnitRollback, writeScript: ScriptWriter): string {
  const { unit, afresh, guard, alreadyKept } = rollback;
  const keep = rollback.keep.filter((path) => !alreadyKept?.includes(path));
  if (alreadyKept !== undefined) return extend(rollback, keep, writeScript);

  return `${stackOf(unit)}
${afresh ? DROP_EARLIER : COUNT_EARLIER}
rc_attempt=$rc_stack/$((100 + rc_depth))-$rc_run
(umask 077; mkdir -p -- "$rc_attempt/before") || return 1
${keep.length === 0 ? "" : keepFiles(keep)}
[ ! -e "$rc_state/owned" ] || ln -f -- "$rc_state/owned" "$rc_attempt/owned" || return 1
if [ "$rc_begun" = /dev/null ]; then
rc_begun=$rc_attempt/begun
{ read -r rc_boot </proc/sys/kernel/random/boot_id; } 2>/dev/null
printf '%s\\n' "$rc_boot" >"$rc_begun" || return 1
else ln -f -- "$rc_begun" "$rc_attempt/begun" || return 1
fi
${appendNotes(rollback.notes ?? [])} || return 1
${writeScript("do")}
${guard === null ? '[ ! -e "$rc_stack/state" ] || rm -f -- "$rc_stack/state"' : armGuard(unit, guard)}`;
}

/**
 * Returns shell that extends the rollback of an earlier pass. The boot id is cleared while the script is replaced, so
 * that all steps count as started in between.
 */
function extend(rollback: UnitRollback, keep: readonly string[], writeScript: ScriptWriter): string {
  const { unit, guard } = rollback;
  return `${stackOf(unit)}
for rc_attempt in "$rc_stack"/[0-9]*-"$rc_run"; do :; done
[ -d "$rc_attempt/before" ] || return 1
for rc_path in ${keep.map(quote).join(" ")}; do
[ ! -e "$rc_path" ] && [ ! -L "$rc_path" ] || cp -a --parents -- "$rc_path" "$rc_attempt/before" || return 1
done
${appendNotes(rollback.notes ?? [])} || return 1
${writeScript("do.new")}
rc_begun=$rc_attempt/begun
printf '' >"$rc_begun" && rc_flush_disks "$rc_attempt" && mv -f -- "$rc_attempt/do.new" "$rc_attempt/do" || return 1
{ read -r rc_boot </proc/sys/kernel/random/boot_id; } 2>/dev/null
printf '%s\\n' "$rc_boot" ${EARLIER_PASS} >"$rc_begun" || return 1
${guard === null ? "" : armGuard(unit, guard)}`;
}

function appendNotes(notes: readonly string[]): string {
  return `printf '%s' ${quote(` ${notes.join(" ")}`)} >>"$rc_attempt/notes"`;
}

/**
 * Surrounds the calls of a step that runs a command without `undo` with notes. The first is written before the command
 * starts, so that a command that was cut off counts as run.
 */
export function withIrreversibleCommandNotes(
  calls: readonly string[],
  { resource, isTrial }: Step,
  { rollbacks = [] }: ChangeRequest,
): readonly string[] {
  if (isTrial || !rollbacks.some(({ commands }) => commands?.includes(resource))) return calls;
  return [
    appendNotes([rollbackNote("ran", resource)]),
    'sync "$rc_attempt/notes"',
    ...calls,
    `{ [ "$rc_code" != ${NOT_NEEDED} ] || ${appendNotes([rollbackNote("skipped", resource)])}; }`,
  ];
}

function settle({ unit, onFailure, guard }: UnitRollback): string {
  return `${onFailure ? `[ -z "$rc_failed" ] || { ${stackOf(unit)}; rc_run_rollback; return; }` : ""}
${guard?.until === "finish" ? `[ -n "$rc_failed" ] || rc_store ${quote(`${undoDirectory(unit)}/state`)} "confirmed $rc_run"` : ""}`;
}

/** A failed change may fill the disk, and its rollback needs a few small files. A nearly full disk is left to the change. */
const RESERVE_SPACE = `rc_disk_full "$rc_state" 16384 || fallocate -l 1M "$rc_attempt/reserve" || :`;

/** Returns shell that frees the reserved space if this request asks for a rollback. All units of a visit share it. */
export function freeReservedSpace({ rollBack }: ChangeRequest): string {
  return rollBack === undefined ? "" : 'rm -f -- "$rc_state"/undo/*/[0-9]*/reserve';
}

const DROP_EARLIER = `rc_depth=0
[ ! -d "$rc_stack" ] || rc_drop_rollbacks`;
const COUNT_EARLIER = `rc_depth=0
for rc_old in "$rc_stack"/[0-9]*; do [ ! -d "$rc_old" ] || rc_depth=$((rc_depth + 1)); done`;

/**
 * Returns shell that saves files for the rollback as hard links. Across file systems they are copied, and flushed
 * before the originals are replaced.
 */
function keepFiles(paths: readonly string[]): string {
  return `set --
for rc_path in ${paths.map(quote).join(" ")}; do
[ ! -e "$rc_path" ] && [ ! -L "$rc_path" ] || set -- "$@" "$rc_path"
done
[ $# = 0 ] || cp -al --parents -- "$@" "$rc_attempt/before" 2>/dev/null || {
rm -rf -- "$rc_attempt/before" && mkdir -- "$rc_attempt/before" && cp -a --parents -- "$@" "$rc_attempt/before" && rc_flush_disks "$rc_attempt"
} || return 1`;
}

function stackOf(unit: string): string {
  return `rc_stack=${undoDirectoryShellPath(unit)}`;
}

/** Defines `rc_run_rollback`, which runs the rollback and reports it as one extra step at the end. */
const rollbackFunction = ({ steps }: Pick<ChangeRequest, "steps">) => `rc_run_rollback() {
printf '\\n%s step ${steps.length}\\n' "$rc_mark" >&3
rc_roll_back
rc_store "undo/\${rc_stack##*/}/state" "$rc_undone $rc_run $rc_why"
rc_record "undo $rc_undone $rc_why"
[ "$rc_undone" != stays ]
}`;
