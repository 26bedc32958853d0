import { plural } from "../../../kit/text.ts";
import type { PlanCause, PlannedItem } from "../../../model/document/plan-document.ts";
import type { TrustChange } from "../../../model/document/trust-change.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { code, joinPhrases, type Phrase, phrase, strong } from "../../../output/text/phrase.ts";
import { distinct, groupAlike, nodesOf } from "./effects.ts";
import type { ShownUnit } from "./shown-units.ts";

interface SeparatedTrust {
  /** The names of the nodes that join the roster. */
  readonly added: readonly string[];
  /** The addresses, host keys and other connection settings of those nodes. */
  readonly identities: readonly TrustChange[];
  readonly others: readonly TrustChange[];
}

const CONNECTION_CODES = ["address", "host-key", "machine-id", "login", "become", "transport", "jump"];

/** Leaves out the entries that only repeat a rotation, because the secret is written to the same places as before. */
export function withoutRotations(trust: readonly TrustChange[], causes: readonly PlanCause[]): readonly TrustChange[] {
  const rotated = new Map(
    causes.flatMap(({ kind, name, to, places }) => (kind === "secret" ? [[`${name}@${to}`, places]] : [])),
  );
  return trust.filter(({ code: kind, subject, to }) => {
    const places = kind === "secret" ? rotated.get(subject) : undefined;
    if (places === undefined || to === null) return true;

    // Each use is a place and its role in parentheses. The name of a command can contain commas itself.
    const longestFirst = places.toSorted((a, b) => b.length - a.length);
    const roles = longestFirst.reduce((uses, place) => uses.replaceAll(`${place} (`, "("), to);
    return !roles.split(", ").every((role) => /^\([^() ]*\)$/.test(role));
  });
}

export function separateNewNodes(trust: readonly TrustChange[]): SeparatedTrust {
  const added = nodesOf(trust.filter(({ code: kind, from }) => kind === "address" && from === null));
  const isAdded = new Set(added);
  const isIdentity = ({ code: kind, from, nodes }: TrustChange): boolean =>
    CONNECTION_CODES.includes(kind) && from === null && nodes.length > 0 && nodes.every((node) => isAdded.has(node));
  return { added, identities: trust.filter(isIdentity), others: trust.filter((change) => !isIdentity(change)) };
}

/** Leaves out what is declared absent on new nodes, which nobody has seen there. */
export function withoutAssumedRemovals(unit: ShownUnit, added: readonly string[]): ShownUnit {
  const isOfNewNodes = ({ nodes }: { readonly nodes: readonly string[] }): boolean =>
    nodes.every((node) => added.includes(node));
  const isAssumed = ({ kind, basis }: PlannedItem): boolean => kind === "remove" && basis === "unknown";
  const groups = unit.groups.map((group) =>
    isOfNewNodes(group) ? { ...group, items: group.items.filter((item) => !isAssumed(item)) } : group,
  );
  const statements = unit.statements.filter(
    (statement) => statement.kind !== "removes" || statement.certainty === "certain" || !isOfNewNodes(statement),
  );
  return { ...unit, groups, statements };
}

/** Up to this many new nodes are shown with all their values. */
const MAX_LISTED = 3;

/** The trust changes of a plan, with many new nodes as one line. */
export interface TrustOverview {
  readonly changes: readonly TrustChange[];
  readonly newNodes: Phrase | null;
  /** The values that `newNodes` stands for. */
  readonly identities: readonly TrustChange[];
}

const OWN_CODES = ["address", "host-key", "machine-id"];

export function trustOverview(trust: readonly TrustChange[]): TrustOverview {
  const { added, identities } = separateNewNodes(trust);
  if (added.length <= MAX_LISTED) return { changes: trust, newNodes: null, identities: [] };

  const own = identities.filter((change) => OWN_CODES.includes(change.code));
  // A login or jump host that only some of the nodes have keeps its own line.
  const shared = identities.filter((change) => !own.includes(change) && change.nodes.length === added.length);

  const ofKind = (kind: string): readonly TrustChange[] => own.filter((change) => change.code === kind);
  const pinned = nodesOf(ofKind("host-key")).length;
  const facts = [
    phrase`at ${code(formatAddresses(ofKind("address")))}`,
    ...shared.map((change) => phrase`${change.code} ${code(change.to ?? "")}`),
    ...(pinned === 0 ? [] : [phrase`${plural(pinned, "new host key")}`]),
  ];

  const names = code(formatNodeNames(added, Number.POSITIVE_INFINITY));
  const summarized = new Set([...own, ...shared]);
  return {
    changes: trust.filter((change) => !summarized.has(change)),
    newNodes: phrase`${strong(`${added.length} new nodes`)} ${names} ${joinPhrases(facts, ", ")}`,
    identities: own,
  };
}

/** Abbreviates addresses as ranges, or as a pattern such as `NAME.example.org`. */
function formatAddresses(changes: readonly TrustChange[]): string {
  const addresses = changes.map(({ to, nodes: [node = ""] }) => (to ?? "").replaceAll(node, "NAME").split(" port "));
  return groupAlike(addresses, ([, port]) => port ?? null)
    .map((those) => [formatNodeNames(distinct(those.map(([host = ""]) => host))), ...those[0].slice(1)].join(" port "))
    .join(", ");
}
