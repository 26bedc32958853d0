import type { StepText } from "../../model/node/step.ts";
import { unitId } from "../../model/unit.ts";
import type { OperationBlock } from "../block.ts";
import backupCopy from "../functions/backup-copy.sh";
import { payloadPresentCondition, shipPayload } from "../functions/payloads.ts";
import { renderStepCall } from "../functions/steps.ts";
import { quote } from "../text.ts";
import { undoDirectoryShellPath } from "../undo/undo-directory.ts";
import parcelRecord from "./parcel-record.sh";
import shareBackup from "./share-backup.sh";

type RunStep = Parameters<OperationBlock<"run-step">>[0];

/** The shell that runs before and after a step. */
interface Surroundings {
  readonly before: readonly string[];
  readonly after: readonly string[];
}

const WRITE_FAILED = "{ rc_fail write-failed; return 1; }";

/**
 * Renders a parcel's step. `apply` first backs up the files in `backup`, and a retry keeps the first attempt's copies,
 * which hold the original content. Exit status 124 means a timeout.
 */
export const renderRunStep: OperationBlock<"run-step"> = (operation) => {
  const { step, ships } = operation;
  const state = undoDirectoryShellPath(unitId("parcel", step.parcel));
  const { before, after } = surroundingsOf(operation, state);

  const ship =
    step.payload !== null && ships ? [`${payloadPresentCondition(step.payload)} || ${shipPayload(step.payload)}`] : [];
  const arrived =
    step.payload === null
      ? []
      : [
          `${payloadPresentCondition(step.payload)} || { rc_fail write-failed "its payload did not arrive"; return 1; }`,
        ];

  return [
    ...ship,
    ...arrived,
    ...before,
    ...withReadableBackup(step, `${state}/before`, [renderStepCall(step, '"$rc_timeout"'), "rc_my_exit=$?"]),
    ...after,
    `[ "$rc_my_exit" != 124 ] || rc_fail step-timeout "still running after $rc_timeout seconds"`,
    ...(step.payload === null ? [] : [EXPLAIN_NOEXEC]),
    "return $rc_my_exit",
  ].join("\n");
};

function surroundingsOf(operation: RunStep, state: string): Surroundings {
  switch (operation.purpose) {
    case "apply":
      return aroundApply(operation, state);
    case "rollback":
      return aroundRollback(operation, state);
    case "undo":
      return { before: [], after: [] };
  }
}

function aroundApply({ step, backup }: RunStep, state: string): Surroundings {
  const prepare = `(umask 077; ${prepareBackupDirectory(state, step.roundStart)}) || ${WRITE_FAILED}`;
  return {
    before: [
      backupCopy,
      parcelRecord,
      `rc_my_open_record ${state} || ${WRITE_FAILED}`,
      ...(backup.length === 0 ? [] : [prepare]),
      ...callForEach("rc_my_back_up", state, backup).map((call) => `${call} || return 1`),
      ...beginStep(state),
    ],
    after: step.roundStart === undefined ? callForEach("rc_my_note_left", state, backup) : [],
  };
}

/** Every file is checked before anything runs. The stored scripts of failed attempts end with the rollback. */
function aroundRollback({ step, backup, overwritesEdits }: RunStep, state: string): Surroundings {
  const lostState = "the node no longer has the $STATE that apply left; nothing was run";
  const requireState = `[ -d ${state} ] || rc_fail backup-missing ${quote(lostState)}`;
  const checks = [
    ...callForEach("rc_my_require_copy", state, backup),
    ...(/\$\{?STATE\b/.test(step.run) ? [requireState] : []),
    ...(overwritesEdits ? [] : callForEach("rc_my_require_unedited", state, backup)),
  ];
  const finish = `true >${state}/.record/rolled-back && rm -f -- ${state}/[0-9]*/do || ${WRITE_FAILED}`;
  return {
    before: [backupCopy, parcelRecord, ...checks.map((check) => `${check} || return 1`), ...beginStep(state)],
    after: [...callForEach("rc_my_note_left", state, backup), `[ "$rc_my_exit" != 0 ] || ${finish}`],
  };
}

function beginStep(state: string): readonly string[] {
  return [`rc_my_begin_step ${state} || ${WRITE_FAILED}`, `rc_flush_disks ${state} || return 1`];
}

function callForEach(name: string, state: string, paths: readonly string[]): readonly string[] {
  return paths.map((path, index) => `${name} ${state} ${index} ${quote(path)}`);
}

/**
 * Only root can enter the state directory, so another account gets a temporary copy of the backup as its `$STATE`. The copy
 * is among the payloads, whose cleanup also removes one that a power loss left.
 */
function withReadableBackup({ runAs }: StepText, before: string, call: readonly string[]): readonly string[] {
  if (runAs === null || runAs === "root") return call;
  const failure = `rc_fail write-failed ${quote(`its backup could not be copied for ${runAs}`)}`;
  return [
    shareBackup,
    `rc_my_share_backup ${before} ${quote(runAs)} || { rc_my_unshare_backup; ${failure}; return 1; }`,
    ...call,
    "rc_my_unshare_backup",
  ];
}

/** The copies of an earlier round are deleted, because a rollback must restore the files of this one. */
function prepareBackupDirectory(state: string, roundStart: number | undefined): string {
  const directory = `${state}/before`;
  const create = `mkdir -p -- ${directory}`;
  if (roundStart === undefined) return create;
  const stamp = `${directory}.round`;
  // A successful rollback deletes the directory and leaves the stamp, so a retry in the same round creates it again.
  const isCurrent = `[ -d ${directory} ] && [ "$(cat ${stamp} 2>/dev/null)" = ${roundStart} ]`;
  return `${isCurrent} || { rm -rf -- ${directory} ${state}/.record/* && ${create} && echo ${roundStart} >${stamp}; }`;
}

const EXPLAIN_NOEXEC = `if [ "$rc_my_exit" = 126 ] && findmnt -no OPTIONS -T "$PAYLOAD" 2>/dev/null | grep -qw noexec; then
rc_fail command-failed "$(findmnt -no TARGET -T "$PAYLOAD" | tail -n 1) is mounted noexec; run a script with: "'sh "$PAYLOAD/FILE"'
fi`;
