import { BACKUP_DIRECTORY, type DataFile, dataFilePath } from "../../model/data/data-status.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import * as simulated from "../../simulation/backups.ts";
import { putFile, removeFile } from "../../simulation/files/file-operations.ts";
import { defineOperation, type OperationRollback, restoreFile } from "../operations/contract.ts";
import { quote, quoteWords } from "../text.ts";
import { BACKUP_SCRIPT } from "./backup-script.ts";
import stepsScript from "./steps.sh";

export const BACKUP_STEPS = stepsScript;

/** The time that a backup or a restore may take. */
export const TRANSFER_MS = 24 * 3_600_000;

export const RESTORES_DATA = "restores data";

/** Defines `rc_my_install_backup` too. As a function, the long script is sent once for all operations of a request. */
export const INSTALLING_BACKUP_STEPS: readonly string[] = [
  stepsScript,
  `rc_my_install_backup() { rc_my_store_for_backup "$rc_state/backup/backup" ${quote(BACKUP_SCRIPT)}; }`,
];

function renderDataFile(name: string, file: DataFile): string {
  return `"$rc_state"${quote(dataFilePath(name, file).slice(STATE_DIRECTORY.length))}`;
}

/** The restores of one run share one list of the repository's snapshots. */
export function renderPutBack(name: string): string {
  return `rc_my_backup put-back ${quote(name)} "$rc_state/runs/$rc_run/listing"`;
}

/** Opens or creates the repository with new settings, and only then puts them into force. */
export const activateBackup = defineOperation<simulated.BackupActivation>("activate-backup", {
  shell: ({ file, settings, names, mustExist }) =>
    `rc_my_install_backup &&\nrc_my_backup ${mustExist ? "reopen" : "activate"} ${quoteWords(file, settings, ...names)}`,
  functions: INSTALLING_BACKUP_STEPS,
  simulate: simulated.simulateActivation,
  inverse: restoreSettings,
});

/** The repository and its snapshots stay. */
export const removeBackup = defineOperation<object>("remove-backup", {
  shell: () =>
    `systemctl stop rollcall-backup.service 2>/dev/null\nrm -f -- "$rc_state/backup/env" "$rc_state/backup/settings"`,
  simulate: simulated.simulateRemoval,
  inverse: restoreSettings,
});

function restoreSettings(): OperationRollback {
  return ["env", "settings", "key-hint"].map((name) => restoreFile(`${BACKUP_DIRECTORY}/${name}`));
}

/** Tells the node what a stack or directory declares about its data. An empty text declares nothing. */
export const declareData = defineOperation<{ readonly name: string; readonly text: string }>("declare-data", {
  shell: ({ name, text }) =>
    text === ""
      ? `rm -f -- ${renderDataFile(name, "declared")}`
      : `rc_my_store_for_backup ${renderDataFile(name, "declared")} ${quote(text)}`,
  functions: [stepsScript],
  simulate: (node, { name, text }) => {
    if (text === "") return removeFile(node, dataFilePath(name, "declared"));
    putFile(node, dataFilePath(name, "declared"), text);
    return null;
  },
  inverse: ({ name }) => [restoreFile(dataFilePath(name, "declared"))],
});

/**
 * Tells the node whether storage that has never had a file may be saved as empty. It is no part of the declaration,
 * whose new text would be drift on every node that an earlier version has set up.
 */
export const declareEmptiness = defineOperation<{ readonly name: string; readonly mayBeEmpty: boolean }>(
  "declare-emptiness",
  {
    shell: ({ name, mayBeEmpty }) =>
      mayBeEmpty
        ? `rc_my_store_for_backup ${renderDataFile(name, "may-be-empty")} ${quote("yes\n")}`
        : `rm -f -- ${renderDataFile(name, "may-be-empty")}`,
    functions: [stepsScript],
    simulate: (node, { name, mayBeEmpty }) => {
      if (!mayBeEmpty) return removeFile(node, dataFilePath(name, "may-be-empty"));
      putFile(node, dataFilePath(name, "may-be-empty"), "yes\n");
      return null;
    },
    inverse: ({ name }) => [restoreFile(dataFilePath(name, "may-be-empty"))],
  },
);

/** Ends the permission of `restore --empty`. A start that is rolled back has not used it. */
export const endEmptyStart = defineOperation<{ readonly name: string }>("end-empty-start", {
  shell: ({ name }) => `rm -f -- ${renderDataFile(name, "accepted")}`,
  simulate: (node, { name }) => removeFile(node, dataFilePath(name, "accepted")),
  inverse: ({ name }) => [restoreFile(dataFilePath(name, "accepted"))],
});

/** Runs a command of the script for an operator, who also gets this version of the script. */
export const runBackupCommand = defineOperation<simulated.BackupCommand>("run-backup-command", {
  shell: ({ command, names, units }) =>
    `rc_my_install_backup &&\nrc_my_backup ${quoteWords(command, ...(units ? [units.join(" ")] : []), ...names)}`,
  functions: INSTALLING_BACKUP_STEPS,
  simulate: simulated.simulateCommand,
  inverse: () => "runs a backup",
});

interface SnapshotCopy {
  readonly directory: string;
  /** An empty `path` selects all of a snapshot. */
  readonly parts: readonly { readonly name: string; readonly snapshot: string; readonly path: string }[];
}

/** Extracts snapshots to a new directory. It touches no data, and a simulated snapshot has no files. */
export const copySnapshots = defineOperation<SnapshotCopy>("copy-snapshots", {
  shell: ({ directory, parts }) =>
    `rc_my_install_backup &&\nrc_my_backup copy-out ${quoteWords(directory, ...parts.flatMap(({ name, snapshot, path }) => [name, snapshot, path]))}`,
  functions: INSTALLING_BACKUP_STEPS,
  simulate: () => null,
  inverse: () => "extracts a snapshot",
});

/** Records an operator's request, which the next visit of the data's role carries out. */
export const requestRestore = defineOperation<simulated.RestoreRequest>("request-restore", {
  shell: (request) => `rc_my_install_backup &&
rm -f -- ${renderDataFile(request.name, "restored")} ${renderDataFile(request.name, "replaced")} ${renderDataFile(request.name, "finished")} &&
{ [ -f ${renderDataFile(request.name, "begun")} ] || rm -f -- ${renderDataFile(request.name, "swapped")}; } &&
rc_my_store_for_backup ${renderDataFile(request.name, "request")} ${quote(simulated.requestText(request))}`,
  functions: INSTALLING_BACKUP_STEPS,
  simulate: simulated.simulateRequest,
  inverse: () => RESTORES_DATA,
});

/** Notes that a command has seen the end of a restore. The same command is a new restore from then on. */
export const acknowledgeRestore = defineOperation<{ readonly name: string }>("acknowledge-restore", {
  shell: ({ name }) => `rm -f -- ${renderDataFile(name, "finished")}`,
  simulate: (node, { name }) => removeFile(node, dataFilePath(name, "finished")),
  inverse: () => RESTORES_DATA,
});

/** Keeps a directory's writers from starting, as their package would have them. */
export const holdWriters = defineOperation<{ readonly name: string }>("hold-writers", {
  shell: ({ name }) => `rc_my_install_backup &&\nrc_my_backup hold ${quote(name)}`,
  functions: INSTALLING_BACKUP_STEPS,
  simulate: () => null,
  inverse: () => RESTORES_DATA,
});

/** `together` lists the directories that are restored as one, in order. The first stops all writers, and the last starts them. */
export const restoreDirectoryData = defineOperation<{ readonly name: string; readonly together: readonly string[] }>(
  "restore-data",
  {
    shell: ({ name, together }) =>
      [
        "rc_my_install_backup",
        ...(name === together[0] ? [`rc_my_backup prepare-restore ${quoteWords(...together)}`] : []),
        renderPutBack(name),
        ...(name === together.at(-1) ? [`rc_my_backup complete-restore "$rc_run" ${quoteWords(...together)}`] : []),
      ].join(" &&\n"),
    functions: INSTALLING_BACKUP_STEPS,
    simulate: (node, { name }) => simulated.simulateRestore(node, name),
    inverse: () => RESTORES_DATA,
    mayStartServices: true,
  },
);
