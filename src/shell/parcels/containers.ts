import type { ContainerReplacement } from "../../model/container-operation.ts";
import { HEALTH_UNCONFIRMED_FILE } from "../../model/upgrade-operation.ts";
import type { OperationBlock } from "../block.ts";
import { renderArtifactChoice } from "../functions/chosen-artifact.ts";
import { PROCESS_FUNCTIONS, renderHealthWatch, renderRecoveryChecks } from "../functions/watching.ts";
import { formatSleepSeconds, quote } from "../text.ts";
import containerWatchFunctionsScript from "./container-watch-functions.sh";

const begin = ({ container, backup }: ContainerReplacement) =>
  `rc_ct_begin ${quote(container)} ${quote(backup)} || return 1`;

export const renderKeepContainer: OperationBlock<"keep-container"> = ({ container: name, backup, from, configs }) => {
  // An existing NAME.bak is expected if it is the container that this rollback restores.
  const isWanted =
    from === null
      ? "false"
      : `{ rc_up_backup ${quote(from)}; rc_ct_read id; rc_up_backup ${quote(backup)}; [ "$rc_ct_said" = "$rc_ct_bak" ]; }`;
  return `${begin({ container: name, backup })}
if rc_up_touched; then
# An earlier run has begun to replace it: what it kept is how it was before. Else another one has its name since.
if [ "$rc_ct_own" = "$rc_ct_made" ] || [ -z "$rc_ct_own" ]; then return 0; fi
case "$rc_ct_old" in "$rc_ct_own" | "$rc_ct_bak") return 0 ;; esac
rm -f -- "$rc_up_folder/stopped"
fi
[ -n "$rc_ct_own" ] || { rc_fail not-replaceable "there is no container ${name}"; return 1; }
rc_ct_said=$(rc_ct_obstacles ${name} | paste -s -d ';')
[ -z "$rc_ct_said" ] || { rc_fail not-replaceable "$rc_ct_said"; return 1; }
${configs.map((path) => `rc_ct_seen ${name} ${quote(path)} || return 1`).join("\n")}
if [ -n "$rc_ct_bak" ] && ! ${isWanted}; then
rc_ct_said=$(rc_ct_lost "$rc_ct_bak")
if [ -n "$rc_ct_said" ] || ! grep -qsx "$rc_ct_bak" "$rc_state"/upgrade-backup/*/*/container/id; then
rc_fail not-replaceable "${name}.bak is still there\${rc_ct_said:+, with files outside of its volumes: $rc_ct_said}; when nobody needs it: docker rm ${name}.bak"
return 1
fi
rc_ct rm "$rc_ct_bak" >/dev/null || return 1
fi
rc_ct_into=$rc_up_folder/container
rm -rf -- "$rc_ct_into"
rc_ct_define ${name} "$rc_ct_into" &&
echo "$rc_ct_own" >"$rc_ct_into/id" && sync -- "$rc_ct_into"/* "$rc_ct_into" || rc_fail not-replaceable`;
};

export const renderFetchImage: OperationBlock<"fetch-image"> = ({ artifacts, from }) =>
  from === null
    ? renderArtifactChoice(
        artifacts,
        ({ url }) => `rc_ct_pull ${quote(url)} ${quote(registryOf(url))} && rc_ct_fits ${quote(url)}`,
      )
    : `rc_up_backup ${quote(from)}\nrc_ct_fetch_again`;

/** Returns an image's registry as `docker login` expects it, or an empty string for the default registry. */
function registryOf(url: string): string {
  const [first = ""] = url.split("/");
  return url.includes("/") && /[.:]|^localhost$/.test(first) ? first : "";
}

export const renderMakeContainer: OperationBlock<"make-container"> = ({ container: name, backup, artifacts, from }) => {
  const drop = `{ [ -z "$rc_ct_new" ] || rc_ct rm -f -v "$rc_ct_new" >/dev/null; }`;
  const make =
    from === null
      ? `${renderArtifactChoice(artifacts, ({ url }) => `rc_ct_image=${quote(url)}`)}
${drop} && rc_ct_create "$rc_up_folder/container" ${name}.new "$rc_ct_image"
rc_ct_left=$?`
      : `rc_up_backup ${quote(from)}
rc_ct_read id
# One that was kept for its files is used again.
rc_ct_id=$rc_ct_said
case "$rc_ct_said" in
"$rc_ct_new") ;;
"$rc_ct_bak") rc_ct rename "$rc_ct_bak" ${name}.new ;;
*) ${drop} && rc_ct_again ${name}.new ;;
esac
rc_ct_left=$?
rc_up_backup ${quote(backup)}`;

  return `${begin({ container: name, backup })}
[ -z "$rc_ct_own" ] || [ "$rc_ct_own" != "$rc_ct_made" ] || return 0
${make}
[ "$rc_ct_left" = 0 ] || { [ -n "$rc_code" ] || rc_fail not-replaceable; return 1; }
echo "$rc_ct_id" >"$rc_up_folder/container/made" && sync "$rc_up_folder/container/made"`;
};

export const renderStopContainer: OperationBlock<"stop-container"> = (operation) => `${begin(operation)}
: >"$rc_up_folder/${HEALTH_UNCONFIRMED_FILE}" && : >"$rc_up_folder/stopped" && sync "$rc_up_folder/stopped" "$rc_up_folder" || { rc_fail write-failed; return 1; }
[ -z "$rc_ct_bak" ] || rc_ct_quiet "$rc_ct_bak" -1 || return 1
[ -z "$rc_ct_own" ] || rc_ct_quiet "$rc_ct_own" -1`;

export const renderSwapContainer: OperationBlock<"swap-container"> = (operation) => `${begin(operation)}
[ -n "$rc_ct_new" ] || return 0
[ -z "$rc_ct_own" ] || rc_ct rename "$rc_ct_own" ${operation.container}.bak || return 1
rc_ct_still "\${rc_ct_own:-$rc_ct_bak}" -1 || return 1
rc_ct rename "$rc_ct_new" ${operation.container}`;

export const renderStartContainer: OperationBlock<"start-container"> = (operation) => `${begin(operation)}
rc_ct_start "$rc_ct_own"`;

export const renderWatchContainer: OperationBlock<"watch-container"> = (operation) => {
  const { container: name, backup, version, says } = operation;
  // If the new container reports another version, a rollback follows, so the old container is not removed.
  const own = quote((version ?? "").replace(/^v(?=[0-9])/, ""));
  return `rc_up_backup ${quote(backup)}
${renderHealthWatch(name, operation, "rc_ct")}
[ "$rc_ct_health" != starting ] || { rc_fail no-health-data "docker's own health check says nothing yet: it asks each $rc_ct_every, and health_wait was ${formatSleepSeconds(operation.waitMs)} s"; return 1; }
${begin({ container: name, backup })}
rm -f -- "$rc_up_folder/${HEALTH_UNCONFIRMED_FILE}"
case $(timeout -k 2 30 sh -c ${quote(says)} </dev/null 2>&1) in *${own}*) ;; *[0-9].[0-9]*) return 0 ;; esac
rc_ct_retire`;
};

const awaitContainer = ({ container, backup }: ContainerReplacement) =>
  `rc_ct_await ${quote(container)} ${quote(backup)} || return 1`;

export const renderDropContainer: OperationBlock<"drop-container"> = ({ container: name, backup, from }) => {
  const kept =
    from === null
      ? ""
      : `rc_up_backup ${quote(from)}
rc_ct_read id
if [ "$rc_ct_new" = "$rc_ct_said" ]; then rc_ct rename "$rc_ct_new" ${name}.bak; return; fi\n`;
  return `${awaitContainer({ container: name, backup })}
[ -n "$rc_ct_new" ] || return 0
${kept}rc_ct rm -f -v "$rc_ct_new" >/dev/null`;
};

/** Wraps rollback shell so that it does nothing if the upgrade has not stopped the container. */
const ifUpgradeBegan = (operation: ContainerReplacement, then: string) => `rc_up_backup ${quote(operation.backup)}
rc_up_touched || return 0
${awaitContainer(operation)}
${then}`;

export const renderUndoContainerStart: OperationBlock<"undo-container-start"> = (operation) =>
  ifUpgradeBegan(operation, `[ -z "$rc_ct_own" ] || rc_ct_quiet "$rc_ct_own" 30`);

export const renderUndoContainerSwap: OperationBlock<"undo-container-swap"> = (operation) => {
  const name = operation.container;
  return ifUpgradeBegan(
    operation,
    `[ "$rc_ct_own" != "$rc_ct_old" ] || return 0
if [ -n "$rc_ct_own" ]; then
rc_ct_quiet "$rc_ct_own" 30 || return 1
[ -z "$rc_ct_new" ] || rc_ct rm -f -v "$rc_ct_new" >/dev/null || return 1
rc_ct rename "$rc_ct_own" ${name}.new || return 1
rc_ct_new=$rc_ct_own
fi
rc_ct_still "$rc_ct_new" 30 || return 1
if [ -n "$rc_ct_bak" ]; then rc_ct rename "$rc_ct_bak" ${name}; return; fi
# Somebody has cleaned up meanwhile: it is made again, on its own volumes.
rc_ct_fetch_again && rc_ct_again ${name} && echo "$rc_ct_id" >"$rc_up_folder/container/id"`,
  );
};

export const renderUndoContainerStop: OperationBlock<"undo-container-stop"> = (operation) =>
  ifUpgradeBegan(
    operation,
    `rc_ct_start "$rc_ct_own" && rc_ct_lasts ${operation.container} ${formatSleepSeconds(operation.waitMs)} || return 1
${renderRecoveryChecks(operation.health, "rc_ct")}
rm -f -- "$rc_up_folder/stopped" "$rc_up_folder/${HEALTH_UNCONFIRMED_FILE}"`,
  );

/** Shell functions that monitor a container, mapping Docker's states to the systemd states that `watching` expects. */
export const CONTAINER_WATCH_FUNCTIONS: string = `${PROCESS_FUNCTIONS}\n${containerWatchFunctionsScript}`;
