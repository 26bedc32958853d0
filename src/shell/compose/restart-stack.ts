import { quote } from "../text.ts";

/**
 * Returns a self-contained command that restarts the running containers of `STACK`, or of `STACK/SERVICE`. It is for
 * hooks that run on a node without rollcall.
 */
export function restartStackCommand(name: string): string {
  const [stack, service] = name.split("/");
  const labels = [`project=${stack}`, "oneoff=False", ...(service === undefined ? [] : [`service=${service}`])];
  const filters = labels.map((label) => `--filter ${quote(`label=com.docker.compose.${label}`)}`);
  return `{ ids=$(docker ps -q ${filters.join(" ")}) && { [ -z "$ids" ] || docker restart $ids >/dev/null; }; }`;
}
