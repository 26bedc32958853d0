import { quote } from "../../text.ts";

/**
 * Returns a self-contained command that restarts the running containers of `STACK`, or of `STACK/SERVICE`. It is for
 * hooks that run on a node without rollcall. Containers that share the network of a restarted one follow it.
 */
export function restartStackCommand(name: string): string {
  const [stack, service] = name.split("/");
  const list = (...labels: string[]): string =>
    [`project=${stack}`, "oneoff=False", ...labels].reduce(
      (command, label) => `${command} --filter ${quote(`label=com.docker.compose.${label}`)}`,
      "docker ps -q --no-trunc",
    );
  const joined = `docker inspect -f '{{.Id}} {{.HostConfig.NetworkMode}}' $(${list()}) | grep ' container:' | while read -r id mode; do case $ids in *"\${mode#*:}"*) docker restart "$id" || exit ;; esac; done`;
  const own = service === undefined ? list() : list(`service=${service}`);
  return `{ ids=$(${own}) && { [ -z "$ids" ] || { docker restart $ids && ${joined}; } >/dev/null; }; }`;
}
