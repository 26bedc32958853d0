import type { StepText } from "../../model/node/step.ts";
import { unitId } from "../../model/unit.ts";
import type { OperationBlock } from "../block.ts";
import backupCopy from "../functions/backup-copy.sh";
import { payloadPresentCondition, shipPayload } from "../functions/payloads.ts";
import { renderStepCall } from "../functions/steps.ts";
import { quote } from "../text.ts";
import { undoDirectoryShellPath } from "../undo/undo-directory.ts";
import shareBackup from "./share-backup.sh";

/**
 * Renders a parcel's step, after backing up the files in `backup`. A retry keeps the first attempt's copies, which hold
 * the original content. Exit status 124 means a timeout.
 */
export const renderRunStep: OperationBlock<"run-step"> = ({ step, backup, ships }) => {
  const before = `${undoDirectoryShellPath(unitId("parcel", step.parcel))}/before`;
  const copies = backup.map(
    (path) => `if [ -e ${quote(path)} ] && ! [ -e ${before}${quote(path)} ]; then
rc_my_keep ${quote(path)} ${before} || return 1
fi`,
  );

  const copy =
    backup.length === 0
      ? []
      : [
          backupCopy,
          `(umask 077; ${prepareBackupDirectory(before, step.roundStart)}) || { rc_fail write-failed; return 1; }`,
        ];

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
    ...copy,
    ...copies,
    ...(backup.length === 0 ? [] : [`rc_flush_disks ${before} || return 1`]),
    ...withReadableBackup(step, before, [renderStepCall(step, '"$rc_timeout"'), "rc_my_exit=$?"]),
    `[ "$rc_my_exit" != 124 ] || rc_fail step-timeout "still running after $rc_timeout seconds"`,
    ...(step.payload === null ? [] : [EXPLAIN_NOEXEC]),
    "return $rc_my_exit",
  ].join("\n");
};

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
function prepareBackupDirectory(directory: string, roundStart: number | undefined): string {
  const create = `mkdir -p -- ${directory}`;
  if (roundStart === undefined) return create;
  const stamp = `${directory}.round`;
  // A successful rollback deletes the directory and leaves the stamp, so a retry in the same round creates it again.
  const isCurrent = `[ -d ${directory} ] && [ "$(cat ${stamp} 2>/dev/null)" = ${roundStart} ]`;
  return `${isCurrent} || { rm -rf -- ${directory} && ${create} && echo ${roundStart} >${stamp}; }`;
}

const EXPLAIN_NOEXEC = `if [ "$rc_my_exit" = 126 ] && findmnt -no OPTIONS -T "$PAYLOAD" 2>/dev/null | grep -qw noexec; then
rc_fail command-failed "$(findmnt -no TARGET -T "$PAYLOAD" | tail -n 1) is mounted noexec; run a script with: "'sh "$PAYLOAD/FILE"'
fi`;
