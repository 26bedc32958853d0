import { VALIDATIONS_DIRECTORY } from "../../../model/node/applied-validations.ts";
import { STATE_DIRECTORY } from "../../../model/node/state-directory.ts";
import { quote } from "../../text.ts";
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

/**
 * Returns a self-contained command that fails if a container which that command restarts refuses the files that it would
 * get. It uses the commands that the node has kept, so its text does not change with any role.
 */
export function validateStackCommand(name: string): string {
  const [stack = "", service] = name.split("/");
  const prefix = quote(`${STATE_DIRECTORY}/${VALIDATIONS_DIRECTORY}/compose:${stack}:`);
  return `rc_ct() { docker "$@"; }
rc_ct_ask() { docker container inspect -f "$2" "$1"; }
${restartValidationScript}
for kept in ${prefix}*; do
  [ -f "$kept" ] || continue
  service=\${kept#${prefix}}
  restarted=$(${listRunning(stack, service)}) || exit
  ids=$(${listRunning(stack)} --filter "label=com.docker.compose.service=\${service%,*}" --filter status=running) || exit
  eval "set -- $(cat -- "$kept")"
  for id in $ids; do
    owner=$(rc_ct_ask "$id" '{{.HostConfig.NetworkMode}}' | sed -n 's/^container://p')
    case $restarted in *"$id"* | *"\${owner:-$id}"*) ;; *) continue ;; esac
    if rc_st_sees_files "$id"; then docker exec "$id" "$@"; else rc_st_run_as_restarted "$id" "$@"; fi || exit
  done
done`;
}

function listRunning(stack: string, service?: string): string {
  return [`project=${stack}`, "oneoff=False", ...(service === undefined ? [] : [`service=${service}`])].reduce(
    (command, label) => `${command} --filter ${quote(`label=com.docker.compose.${label}`)}`,
    "docker ps -q --no-trunc",
  );
}
