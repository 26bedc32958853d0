import type { Artifact } from "../../model/upgrade-operation.ts";
import { HEALTH_UNCONFIRMED_FILE, unpackedSumFile } from "../../model/upgrade-operation.ts";
import type { OperationBlock } from "../block.ts";
import { renderArtifactChoice } from "../functions/chosen-artifact.ts";
import { runVersionCommand } from "../functions/version-command.ts";
import { recordBaseline, renderRecoveryChecks } from "../functions/watching.ts";
import { formatSleepSeconds, quote } from "../text.ts";
import { printContent } from "../upload.ts";

/** Returns a file's location in a backup. It includes the whole path, because two config files may share a name. */
function copyOf(path: string): string {
  return `files${path}`;
}

/** Returns the start of a path's line in a backup's `manifest.json`. */
function lineOf(path: string): string {
  return `  ${JSON.stringify(path)}: "`;
}

export const renderKeepBackup: OperationBlock<"keep-backup"> = ({ backup, paths, profile, keep, baseline }) => {
  const list = paths.map(
    (path, index) =>
      `rc_up_list ${quote(path)} ${quote(lineOf(path))} '${index === paths.length - 1 ? "" : ","}' || return 1`,
  );

  const copies = paths.map((path) => `rc_up_copy ${quote(path)} ${quote(copyOf(path))}`);
  const save = `rc_up_backup ${quote(backup)}
if rc_up_touched && [ -e "$rc_up_folder/manifest.json" ]; then return 0; fi
rc_up_lines=''
${list.join("\n")}
rc_up_lines="{
$rc_up_lines}"
[ "$(cat "$rc_up_folder/manifest.json" 2>/dev/null)" != "$rc_up_lines" ] || return 0
rm -rf -- "$rc_up_folder"
(umask 077; mkdir -p -- "$rc_up_folder") || { rc_fail write-failed; return 1; }
{ ${[...copies, "true"].join(" && ")}; } || { rc_fail write-failed; return 1; }
printf '%s\\n' ${quote(profile)} >"$rc_up_folder/profile"
rc_store ${quote(`upgrade-backup/${backup}/manifest.json`)} "$rc_up_lines" || { rc_fail write-failed; return 1; }
rc_up_count=0
rc_up_keep ${quote(profile)} ${keep}`;

  return baseline === undefined
    ? save
    : `rc_up_save() {\n${save}\n}\nrc_up_save || return 1\n${recordBaseline(baseline)}`;
};

export const renderFetchProgram: OperationBlock<"fetch-program"> = ({ path, artifacts, problem = "" }) =>
  renderArtifactChoice(artifacts, (artifact) => {
    const fetch = `rc_up_fetch ${quote(path)} ${quote(artifact.url)} ${artifact.sha256} ${quote(problem)}`;
    if (artifact.member === undefined) return fetch;
    return `rc_up_at ${quote(path)}\nif rc_up_unpacked ${unpackedSumFile(artifact)}; then rc_up_drop ${quote(path)}; else ${fetch}; fi`;
  });

export const renderCheckProgram: OperationBlock<"check-program"> = ({ path, artifacts, query, version }) => {
  const matches = (file: string, { sha256 }: Artifact): string =>
    `rc_up_sum "${file}" && { [ "$rc_up_said" = ${sha256} ] || rc_fail content-mismatch "its sha256 is $rc_up_said, not ${sha256}"; }`;
  const installed = renderArtifactChoice(artifacts, (artifact) =>
    artifact.member === undefined
      ? matches("$rc_up_real", artifact)
      : `rc_up_unpacked ${unpackedSumFile(artifact)} || rc_fail content-mismatch`,
  );

  const staged = renderArtifactChoice(
    artifacts,
    (artifact) =>
      `${matches("$rc_up_new", artifact)}${artifact.member === undefined ? "" : ` && rc_up_unpack ${quote(artifact.member)} ${unpackedSumFile(artifact)}`}`,
  );

  return `rc_up_at ${quote(path)}
# An earlier run has put it in its place already.
if [ ! -e "$rc_up_new" ]; then ${installed}
return; fi
{ ${staged}
} || return 1
rc_up_check ${quote(path)} || return 1
${query === null || !query.run.includes(query.program) ? "" : checkVersion(query.run, query.program, version)}`;
};

/**
 * Returns shell that runs the new binary's version command before the service stops, which reveals missing libraries
 * and noexec mounts.
 */
function checkVersion(run: string, program: string, version: string): string {
  const other = `[0-9]+(\\.[0-9A-Za-z]+)+`;
  const own = version.replace(/^v(?=[0-9])/, "").replace(/[^0-9A-Za-z]/g, "\\$&");
  const word = `(^|[^0-9A-Za-z.+~-])v?${own}($|[^0-9A-Za-z.+~-]|[.]($|[^0-9A-Za-z]))`;
  return `rc_up_said=$(
file=$rc_up_new program=${quote(program)}
export file program
timeout -k 2 20 sh -c ${quote(runVersionCommand(run))} </dev/null 2>&1)
rc_up_left=$?
printf '%s\\n' "$rc_up_said"
case $rc_up_left in
126 | 127 | 13[2-9]) rc_fail wrong-program "it cannot be started: $(printf '%s' "$rc_up_said" | tail -n 1)"; return 1 ;;
esac
printf '%s\\n' "$rc_up_said" | grep -Eq ${quote(word)} && return 0
printf '%s\\n' "$rc_up_said" | grep -Eq ${quote(other)} || return 0
rc_fail wrong-program "it says: $(printf '%s' "$rc_up_said" | head -n 1); declared is ${version.replace(/[^0-9A-Za-z.+~_-]/g, "")}"`;
}

export const renderStageFile: OperationBlock<"stage-file"> = ({ path, content }) => {
  return `rc_up_alone ${quote(path)} || return 1
rm -f -- "$rc_up_new" "$rc_up_gone"
{ ! rc_up_sum "$rc_up_real" || [ "$rc_up_said" != ${content.sha256} ]; } 2>/dev/null || return 0
rc_up_content() {
${printContent(content)}
}
rc_up_begin && rc_up_content >"$rc_up_new" || { rc_fail write-failed; return 1; }
rc_up_sum "$rc_up_new" && [ "$rc_up_said" = ${content.sha256} ] || { rc_fail content-mismatch; return 1; }
rc_up_like 0644 && sync "$rc_up_new" || rc_fail write-failed`;
};

function fromBackup(backup: string, paths: readonly string[], optional: readonly string[] = []): string {
  const call = (verb: string, path: string): string => {
    const line = `${verb} ${quote(path)} ${quote(lineOf(path))} ${quote(copyOf(path))}`;
    return optional.includes(path) ? `{ ! rc_up_recorded ${quote(lineOf(path))} || ${line}; }` : line;
  };
  const each = (verb: string) => paths.map((path) => call(verb, path)).join(" &&\n");
  return `rc_up_backup ${quote(backup)}
[ -e "$rc_up_folder/manifest.json" ] || { rc_fail backup-missing "$rc_up_folder has no backup; register an upgrade to the version that you need"; return 1; }
${each("rc_up_check_copy")} || return 1
${each("rc_up_stage_copy")} || { [ -n "$rc_code" ] || rc_fail write-failed; return 1; }`;
}

export const renderStageBackup: OperationBlock<"stage-backup"> = ({
  backup,
  paths,
  optional,
  unedited = [],
  overwritesEdits,
}) => {
  const checks = unedited.map(({ path, installed }) => {
    const sums = installed.map((file) =>
      file.member === undefined ? file.sha256 : `"$(cat "$rc_state/${unpackedSumFile(file)}" 2>/dev/null)"`,
    );
    const otherwise = overwritesEdits
      ? `rc_save_copy edit ${quote(path)} || return 1`
      : `rc_up_note_edited ${quote(path)}`;
    return `rc_up_unedited ${[quote(path), quote(lineOf(path)), ...sums].join(" ")} || ${otherwise}`;
  });
  return `${fromBackup(backup, paths, optional)}
rc_up_edited=''
${checks.join("\n")}
[ -z "$rc_up_edited" ] || rc_fail edited-since "changed after the upgrade:$rc_up_edited; nothing was replaced; rollout force overwrites them"`;
};

export const renderPlaceStaged: OperationBlock<"place-staged"> = ({ paths }) =>
  [...paths.map((path) => `rc_up_place ${quote(path)} || { rc_fail write-failed; return 1; }`), "true"].join("\n");

export const renderDropStaged: OperationBlock<"drop-staged"> = ({ paths }) =>
  [...paths.map((path) => `rc_up_drop ${quote(path)}`), "true"].join("\n");

export const renderStopService: OperationBlock<"stop-service"> = ({ unit, backup }) => `rc_up_backup ${quote(backup)}
rc_up_note_dependents ${quote(unit.name)} &&
: >"$rc_up_folder/${HEALTH_UNCONFIRMED_FILE}" && : >"$rc_up_folder/stopped" && sync "$rc_up_folder/stopped" "$rc_up_folder" ||
{ rc_fail write-failed; return 1; }
rc_my_reset_failed ${quote(unit.user ?? "")} ${quote(unit.name)}
rc_my_stop ${quote(unit.user ?? "")} ${quote(unit.name)}`;

/** Wraps rollback shell so that it does nothing if the upgrade has not stopped the service. */
function ifUpgradeBegan(backup: string, then: string): string {
  return `rc_up_backup ${quote(backup)}
rc_up_touched || return 0
${then}`;
}

export const renderUndoStart: OperationBlock<"undo-start"> = ({ unit, backup }) =>
  ifUpgradeBegan(backup, `rc_my_stop ${quote(unit.user ?? "")} ${quote(unit.name)}`);

export const renderUndoFiles: OperationBlock<"undo-files"> = ({ backup, paths }) =>
  paths.length === 0
    ? "true"
    : ifUpgradeBegan(
        backup,
        `${fromBackup(backup, paths)}
${paths.map((path) => `rc_up_place ${quote(path)} || { rc_fail write-failed; return 1; }`).join("\n")}`,
      );

export const renderUndoStop: OperationBlock<"undo-stop"> = ({ unit, backup, waitMs, health }) =>
  ifUpgradeBegan(
    backup,
    `rc_my_reload ${quote(unit.user ?? "")}
rc_my_run ${quote(unit.user ?? "")} start ${quote(unit.name)} && rc_up_lasts ${quote(unit.name)} ${formatSleepSeconds(waitMs)} &&
rc_up_start_dependents || return 1
${renderRecoveryChecks(health, "rc_up")}
rm -f -- "$rc_up_folder/stopped" "$rc_up_folder/${HEALTH_UNCONFIRMED_FILE}"`,
  );
