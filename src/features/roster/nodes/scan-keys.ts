import { readFleet } from "../../../desired/draft.ts";
import { readNodes } from "../../../desired/edit/node-edits.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { knownHostsText } from "../../../desired/key-fingerprints.ts";
import { KNOWN_HOSTS } from "../../../desired/layout.ts";
import { nodeTarget } from "../../../engine/node/node-work.ts";
import { knownHostName, replaceHostKeys } from "../../../kit/ssh/host-names.ts";
import { isIdentified, lookUpHostIdentity, parseKnownHosts } from "../../../kit/ssh/known-hosts.ts";
import { fingerprint, formatPublicKey } from "../../../kit/ssh/public-key.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import type { JsonObject } from "../../../output/json/fields.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { HostKeyScanner } from "../../../ports/host-key-scanner.ts";
import type { NodeScan } from "./scanned-keys.ts";

/** Returns those of the named nodes that known_hosts does not identify. Call it only for an edit that was accepted. */
export function nodesWithoutHostKey(files: DesiredFiles, names: readonly string[]): readonly NodeTarget[] {
  const fleet = readFleet(files).value?.value;
  const nodes = readNodes(files);
  const wanted = new Set(names);
  const known = parseKnownHosts(knownHostsText(files));
  return nodes
    .filter(({ name, address, port }) => wanted.has(name) && !isIdentified(lookUpHostIdentity(known, address, port)))
    .flatMap((node) => (fleet === undefined || node.os === "windows" ? [] : nodeTarget({ fleet, nodes }, node)));
}

/** Asks the named nodes for their host keys, if `files` have none for them. */
export async function scanMissingKeys(
  scanner: HostKeyScanner,
  files: DesiredFiles,
  names: readonly string[],
): Promise<readonly NodeScan[]> {
  const targets = nodesWithoutHostKey(files, names);
  const results = await scanner(targets, knownHostsText(files));
  return targets.flatMap(({ name, address, port }) => {
    const result = results.get(name);
    return result === undefined ? [] : { node: name, address, port, ...result };
  });
}

/** Adds scanned keys to an edit. A key that known_hosts has gained since the scan is not replaced. */
export function withScannedKeys(
  files: DesiredFiles,
  writes: readonly FileWrite[],
  scans: readonly NodeScan[],
): readonly FileWrite[] {
  if (scans.length === 0) return writes;

  const before = knownHostsText(overlayWrites(files, writes));
  const known = parseKnownHosts(before);
  const keys = scans.flatMap((scan) =>
    "key" in scan && !isIdentified(lookUpHostIdentity(known, scan.address, scan.port))
      ? [[knownHostName(scan.address, scan.port), [formatPublicKey(scan.key)]] as const]
      : [],
  );
  if (keys.length === 0) return writes;

  const others = writes.filter(({ path }) => path !== KNOWN_HOSTS);
  return [{ path: KNOWN_HOSTS, text: replaceHostKeys(before, new Map(keys)) }, ...others];
}

export function scanJson(scan: NodeScan): JsonObject {
  return "key" in scan
    ? { node: scan.node, type: scan.key.type, fingerprint: fingerprint(scan.key), error: null }
    : { node: scan.node, type: null, fingerprint: null, error: scan.error };
}
