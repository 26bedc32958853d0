import { quote, quoteWords } from "../../text.ts";
import restartValidationScript from "../proxy/restart-validation.sh";

/**
 * Returns a self-contained command that restarts the running containers of `STACK`, or of `STACK/SERVICE`. It is for
 * hooks that run on a node without rollcall. Containers that share the network of a restarted one follow it.
 */
export function restartStackCommand(name: string): string {
  const [stack = "", service] = name.split("/");
  const joined = `docker inspect -f '{{.Id}} {{.HostConfig.NetworkMode}}' $(${listRunning(stack)}) | grep ' container:' | while read -r id mode; do case $ids in *"\${mode#*:}"*) docker restart "$id" || exit ;; esac; done`;
  const own = listRunning(stack, service);
  return `{ ids=$(${own}) && { [ -z "$ids" ] || { docker restart $ids && ${joined}; } >/dev/null; }; }`;
}

/** Returns a self-contained command that fails if a running container of the service refuses the files that a restart gives it. */
export function validateServiceCommand(stack: string, service: string, words: readonly string[]): string {
  const running = `${listRunning(stack, service)} --filter status=running`;
  return `rc_ct() { docker "$@"; }
rc_ct_ask() { docker container inspect -f "$2" "$1"; }
${restartValidationScript}
ids=$(${running}) || exit
set -- ${quoteWords(...words)}
for id in $ids; do
  if rc_st_sees_files "$id"; then docker exec "$id" "$@"; else rc_st_run_as_restarted "$id" "$@"; fi || exit
done`;
}

function listRunning(stack: string, service?: string): string {
  return [`project=${stack}`, "oneoff=False", ...(service === undefined ? [] : [`service=${service}`])].reduce(
    (command, label) => `${command} --filter ${quote(`label=com.docker.compose.${label}`)}`,
    "docker ps -q --no-trunc",
  );
}
