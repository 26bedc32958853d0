import { FILES_VERSION } from "../../desired/current-files.ts";
import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { formerNames } from "../../desired/former-names.ts";
import { ALLOWED_SIGNERS, KNOWN_HOSTS } from "../../desired/layout.ts";
import { fleetSchema } from "../../desired/schema/fleet.ts";
import { compareText } from "../../kit/compare-text.ts";
import { TRUST_CODES, type TrustChange } from "../../model/document/trust-change.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../model/secret/rekeyed-secrets.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { accessFileChanges } from "./access-file-changes.ts";
import { containerFacts, unrevokedContainerFacts } from "./container-facts.ts";
import { drainFacts } from "./drain-facts.ts";
import { hostKeyFacts, type NodesByHost, nodesByHost } from "./host-keys.ts";
import { signerFacts } from "./signers.ts";
import {
  backupFacts,
  connectionFacts,
  fleetFacts,
  grantFacts,
  operatorStatementFacts,
  secretFacts,
  type TrustFact,
  unrevokedGrantFacts,
  unrevokedReaderFacts,
} from "./trust-facts.ts";
import { maskVariableChange, variableFacts } from "./variable-facts.ts";

/** One revision to compare: its desired state and its files, which include known_hosts and the allowed signers. */
export interface TrustSource {
  readonly state: DesiredState;
  readonly files: DesiredFiles;
}

/**
 * Returns the differences in trust between `base` and `head`, most serious first. A null `base` means that nothing was
 * trusted before. The result depends only on the two revisions.
 */
export function trustChanges(base: TrustSource | null, head: TrustSource): TrustChange[] {
  const staying = new Set(head.state.nodes.map(({ name }) => name));
  const same = sameOf(base, head);
  // Index both the old and new addresses, so that moving a node does not look like a key change.
  const hosts = same.hostKeys ? new Map() : nodesByHost([...(base?.state.nodes ?? []), ...head.state.nodes]);

  const known = new Set(base?.state.nodes.map(({ name }) => name));
  const renamed = new Map(
    [...formerNames(head.state.nodes, (name) => known.has(name))].map(([now, then]) => [then, now]),
  );
  const rekeyed = readRekeyedSecrets(head.state.secretFiles);
  // A new fleet has no parcels yet, so no choice of signatures weakens anything.
  const unwritten = { ...NO_FLEET, signatures: head.state.fleet.signatures };
  const earlier = (base === null ? fleetFacts(unwritten) : factsOf(base, hosts, same, head.state)).map((fact) =>
    fact.code === "secret" ? { ...fact, subject: rekeyedReference(fact.subject, rekeyed) } : fact,
  );
  const before = trustedIn(earlier, renamed);

  const kept =
    base === null
      ? []
      : [
          ...unrevokedGrantFacts(base.state, head.state),
          ...unrevokedContainerFacts(base.state, head.state),
          ...unrevokedReaderFacts(base.state, head.state),
        ];
  const after = trustedIn([...factsOf(head, hosts, same), ...kept], renamed);
  const places = new Set([...before.keys(), ...after.keys()]);
  const changes = [...places].flatMap((place): Changed[] => {
    const was = before.get(place);
    const is = after.get(place);
    const at = (is ?? was)?.fact;
    const from = trustedValue(was);
    const to = trustedValue(is);
    if (at === undefined || from === to) return [];
    // Do not report trust that ends because its node was removed, or its secret or drain is no longer used.
    const endsHarmlessly = at.code === "secret" || at.code === "drain" || (at.node !== null && !staying.has(at.node));
    if (to === null && endsHarmlessly) return [];
    return [{ code: at.code, node: at.node, subject: at.subject, from, to }];
  });

  const files = accessFileChanges(base?.state ?? null, head.state, renamed).toSorted((a, b) =>
    compareText(a.subject, b.subject),
  );
  const exposed = [...(base?.state.exposedSecrets ?? []), ...head.state.exposedSecrets];
  const merged = mergeAcrossNodes(changes).map((change) => maskVariableChange(change, exposed));
  return [...merged, ...files].sort((a, b) => weight(a) - weight(b));
}

type Changed = Omit<TrustChange, "nodes"> & { readonly node: string | null };

/** All trusted values for one code, node and subject. `fact` is a representative of them. */
interface Trusted {
  readonly fact: TrustFact;
  readonly values: string[];
}

function trustedValue(side: Trusted | undefined): string | null {
  if (side === undefined) return null;
  const [first = "", ...others] = side.values;
  return others.length === 0 ? first : [...new Set(side.values)].sort().join(", ");
}

/** A fleet with only default settings. */
const NO_FLEET = fleetSchema.parse({ version: String(FILES_VERSION), generation: "1" });

/** The parts that are identical in both revisions and can be skipped, which is most nodes in a large fleet. */
interface Same {
  readonly nodes: ReadonlySet<Node>;
  readonly hostKeys: boolean;
}

function sameOf(base: TrustSource | null, head: TrustSource): Same {
  const before = new Set(base?.state.nodes);
  return {
    nodes: new Set(head.state.nodes.filter((node) => before.has(node))),
    hostKeys: base !== null && textOf(base.files, KNOWN_HOSTS) === textOf(head.files, KNOWN_HOSTS),
  };
}

function factsOf({ state, files }: TrustSource, hosts: NodesByHost, same: Same, head = state) {
  return [
    ...(same.hostKeys ? [] : hostKeyFacts(textOf(files, KNOWN_HOSTS), hosts)),
    ...signerFacts(textOf(files, ALLOWED_SIGNERS)),
    ...state.nodes.flatMap((node) =>
      same.nodes.has(node) ? [] : [...connectionFacts(node), ...operatorStatementFacts(node)],
    ),
    ...fleetFacts(state.fleet),
    ...grantFacts(state, head),
    ...backupFacts(state),
    ...containerFacts(state),
    ...variableFacts(state),
    ...drainFacts(state),
    ...secretFacts(state),
  ];
}

function trustedIn(
  facts: readonly TrustFact[],
  renamed: ReadonlyMap<string | null, string>,
): ReadonlyMap<string, Trusted> {
  const places = new Map<string, Trusted>();
  for (const original of facts) {
    const now = renamed.get(original.node);
    const fact = now === undefined ? original : { ...original, node: now };
    // A newline is a safe separator, because codes and node names never contain one.
    const place = `${fact.code}\n${fact.node ?? ""}\n${fact.subject}`;
    const there = places.get(place);
    if (there === undefined) places.set(place, { fact, values: [fact.value] });
    else there.values.push(fact.value);
  }
  return places;
}

function textOf(files: DesiredFiles, path: string): string {
  return new TextDecoder().decode(files.read(path)?.bytes() ?? new Uint8Array());
}

/** Merges identical changes on several nodes into one entry, in a deterministic order. */
function mergeAcrossNodes(changes: readonly Changed[]): TrustChange[] {
  const alike = Map.groupBy(changes, ({ code, node, subject, from, to }) =>
    JSON.stringify([code, node === null, subject, from, to]),
  );
  return [...alike]
    .map(([key, those]) => {
      const { node: _node, ...change } = those[0] as Changed;
      return { key, change: { ...change, nodes: those.flatMap(({ node }) => node ?? []).sort() } };
    })
    .sort((a, b) => compareText(a.key, b.key))
    .map(({ change }) => change);
}

function weight({ code }: Pick<TrustChange, "code">): number {
  return TRUST_CODES.indexOf(code);
}
