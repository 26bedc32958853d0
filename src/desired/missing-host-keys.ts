import type { Diagnostic } from "../kit/diagnostic.ts";
import { isIdentified, lookUpHostIdentity, parseKnownHosts } from "../kit/ssh/known-hosts.ts";
import { knownHostsLines } from "../kit/ssh/known-hosts-line.ts";
import { abbreviateList, withoutByteOrderMark } from "../kit/text.ts";
import { contentText } from "../model/text-content.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { KNOWN_HOSTS } from "./layout.ts";
import { fileDiagnostic } from "./problem-at.ts";

interface Roster {
  readonly state: Pick<DesiredState, "nodes">;
  readonly files: DesiredFiles;
}

/** A hashed line has to be compared with each node, so a large fleet with such lines is left to the run. */
const MAX_HASHES = 20_000;

/** Warns of the nodes to which no run can connect, apart from those that had no key in `base` either. */
export function checkMissingHostKeys(head: Roster, base: Roster | null = null): readonly Diagnostic[] {
  // A fleet without any key is an example or a draft, until a change adds a node to it.
  const isDraft = base === null && knownHostsLines(readKnownHosts(head.files) ?? "").length === 0;
  const keyless = isDraft ? [] : listKeylessNodes(head);
  const known = new Set(keyless.length === 0 || base === null ? [] : listKeylessNodes(base));
  const names = keyless.filter((name) => !known.has(name));
  if (names.length === 0) return [];

  return [
    fileDiagnostic(KNOWN_HOSTS, {
      code: "no-host-key",
      severity: "warning",
      message: `there is no host key for ${abbreviateList(names)}, so no run can connect`,
      hint: `Add the key to ${KNOWN_HOSTS}.`,
    }),
  ];
}

function readKnownHosts(files: DesiredFiles): string | undefined {
  const content = files.read(KNOWN_HOSTS);
  return content === undefined ? undefined : withoutByteOrderMark(contentText(content));
}

function listKeylessNodes({ state, files }: Roster): readonly string[] {
  const text = readKnownHosts(files);
  if (text === undefined) return [];

  const hosts = parseKnownHosts(text);
  const contacted = state.nodes.filter(({ inactive, os }) => inactive === undefined && os !== "windows");
  if (hosts.hashed.length * contacted.length > MAX_HASHES) return [];

  return contacted
    .filter(({ address, port }) => !isIdentified(lookUpHostIdentity(hosts, address, port)))
    .map(({ name }) => name);
}
