import { quote, quoteWords } from "../../text.ts";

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

/** Returns a self-contained command that fails if a running container of the service refuses its files. */
export function validateServiceCommand(stack: string, service: string, words: readonly string[]): string {
  const running = `${listRunning(stack, service)} --filter status=running`;
  return `(ids=$(${running}) && for id in $ids; do docker exec "$id" ${quoteWords(...words)} || exit; done)`;
}

function listRunning(stack: string, service?: string): string {
  return [`project=${stack}`, "oneoff=False", ...(service === undefined ? [] : [`service=${service}`])].reduce(
    (command, label) => `${command} --filter ${quote(`label=com.docker.compose.${label}`)}`,
    "docker ps -q --no-trunc",
  );
}
