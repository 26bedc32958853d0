import { knownHostName } from "../kit/ssh/host-names.ts";
import { parseKnownHosts } from "../kit/ssh/known-hosts.ts";
import { fingerprint } from "../kit/ssh/public-key.ts";
import { contentText } from "../model/text-content.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Fleet } from "./desired-state.ts";
import { KNOWN_HOSTS } from "./layout.ts";
import type { NodeFile } from "./schema/node.ts";

/** `SHA256:` and 12 characters are enough to tell two machines apart. */
const FINGERPRINT_LENGTH = 19;

export function knownHostsText(files: DesiredFiles): string {
  const content = files.read(KNOWN_HOSTS);
  return content === undefined ? "" : contentText(content);
}

/** Gives each node that has a `source` the fingerprint of its first host key. */
export function withKeyFingerprints<Entry extends { readonly value: NodeFile }>(
  nodes: readonly Entry[],
  files: DesiredFiles,
  fleet: Fleet | undefined,
): readonly Entry[] {
  if (fleet === undefined || nodes.every(({ value }) => value.source === undefined)) return nodes;
  const { named } = parseKnownHosts(knownHostsText(files));
  return nodes.map((node) => {
    const { source, address, port } = node.value;
    const lines = source === undefined ? [] : named.get(knownHostName(address, port ?? fleet.defaults.port));
    const key = lines?.find(({ marker }) => marker === null)?.key;
    if (key === undefined) return node;
    return { ...node, value: { ...node.value, hostKey: fingerprint(key).slice(0, FINGERPRINT_LENGTH) } };
  });
}
