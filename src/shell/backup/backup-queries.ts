import { DATA_FILES } from "../../model/data/data-status.ts";
import type { Probe, ProbeQuery } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import * as simulated from "../../simulation/backups.ts";
import { quote } from "../text.ts";
import { BACKUP_SCRIPT } from "./backup-script.ts";
import dataFilesScript from "./data-files.sh";
import fillingScript from "./filling.sh";
import readStatusesScript from "./read-statuses.sh";

/** Reads what the node has recorded about all of its data. It does not contact the repository. */
export const DATA_STATUSES: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "data",
    script: `${readStatusesScript}\nrc_print_data_statuses ${DATA_FILES.join(" ")}`,
    simulate: simulated.readDataFiles,
  }),
};

const VERSION_LINE = /^# Version: .*$/m.exec(BACKUP_SCRIPT)?.[0] ?? "";

/** The key is the declared file of settings. The answer has the settings in force, and `current` if the file is. */
export const BACKUP_SETTINGS: Probe = defineProbe({
  name: "backup",
  script: `for rc_my_file; do
[ -f "$rc_state/backup/backup" ] && [ -f "$rc_state/backup/env" ] || continue
while IFS= read -r rc_line; do rc_answer "$rc_my_file" "$rc_line"; done <"$rc_state/backup/settings"
grep -qxF ${quote(VERSION_LINE)} "$rc_state/backup/backup" || rc_answer "$rc_my_file" old-script
if read -r rc_line <"$rc_state/backup/last-run"; then rc_answer "$rc_my_file" "last-run $rc_line"; fi
if [ "$(sha256sum <"$rc_my_file")" = "$(sha256sum <"$rc_state/backup/env")" ]; then rc_answer "$rc_my_file" current; fi
done 2>/dev/null`,
  simulate: simulated.readSettings,
});

export const FILLING_FUNCTIONS = `${dataFilesScript}\n${fillingScript}`;

/** The key is a directory. The answer is `declared` if it has only links and files that roles have written. */
export const DIRECTORY_FILLING: Probe = defineProbe({
  name: "filling",
  script: `${FILLING_FUNCTIONS}
for rc_my_path; do
if [ -d "$rc_my_path" ]; then rc_answer "$rc_my_path" "$(rc_print_filling "$rc_my_path")"; else rc_answer "$rc_my_path" missing; fi
done`,
  simulate: simulated.readFilling,
});

/** The key is a data directory. Until it is deployed, the answer has `WRITER PATH` for each other one that has data. */
export const OTHER_DIRECTORIES: Probe = defineProbe({
  name: "other-directories",
  script: `${FILLING_FUNCTIONS}
for rc_my_key; do
[ ! -f "$rc_state/data/directory:$(printf %s "$rc_my_key" | tr / %)/declared" ] || continue
for rc_my_file in "$rc_state"/data/directory:*/declared; do
rc_my_path=$(sed -n 's/^path //p' "$rc_my_file" 2>/dev/null)
[ "$(rc_print_filling "$rc_my_path")" = filled ] || continue
sed -n 's/^writer //p' "$rc_my_file" | while IFS= read -r rc_line; do rc_answer "$rc_my_key" "$rc_line $rc_my_path"; done
done
done`,
  simulate: () => [],
});

/** Reads the filling of a mounted file or directory, with the key `STACK PATH`. It is read only until the stack has a record. */
export const MOUNT_FILLING: Probe = defineProbe({
  name: "mount-filling",
  script: `${FILLING_FUNCTIONS}
for rc_my_key; do
[ -f "$rc_state/stack-\${rc_my_key%% *}" ] || rc_answer "$rc_my_key" "$(rc_print_filling "\${rc_my_key#* }")"
done`,
  simulate: simulated.readMountFilling,
});

/**
 * The key is a reading command of the script with its arguments. The last line of the answer is `done` unless it failed.
 * It runs this version's script, and leaves the installed one alone. The keys of one request share one list of snapshots,
 * and a failure leaves the later ones without an answer.
 */
export const REPOSITORY_READING: Probe = defineProbe({
  name: "repository",
  script: `set -f
rc_my_listing=''
[ $# = 1 ] || rc_my_listing=$(mktemp -d /run/rollcall-listing.XXXXXX 2>/dev/null)
for rc_my_key; do
# shellcheck disable=SC2086 # The key is a list of words.
{ printf %s ${quote(BACKUP_SCRIPT)} | ROLLCALL_LISTING=$rc_my_listing sh -c 'eval "$(cat)"' "$rc_state/backup/backup" $rc_my_key 2>&1 && echo 'done'; } | {
rc_my_last=''
while IFS= read -r rc_line; do rc_answer "$rc_my_key" "$rc_line"; rc_my_last=$rc_line; done
[ "$rc_my_last" = 'done' ]
} || break
done
[ -z "$rc_my_listing" ] || rm -rf -- "$rc_my_listing"
set +f`,
  simulate: simulated.readRepository,
});

/** Reads the kilobytes that each running restore has written, and will write: `DIRECTORY WRITTEN TOTAL`. */
export const RESTORE_PROGRESS: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "restoring",
    script: `for rc_my_own in "$rc_state"/data/*; do
[ -f "$rc_my_own/progress" ] || continue
rc_answer all "\${rc_my_own##*/} $(while read -r rc_line rc_my_path; do echo "$(timeout 20 du -sk -- "$rc_my_path" 2>/dev/null | cut -f 1) $rc_line"; done <"$rc_my_own/progress" |
awk '{ written += $(NF - 1); total += $NF } END { printf "%.0f %.0f", written, total }')"
done`,
    simulate: () => [],
  }),
};
