import type { Node } from "../../desired/desired-state.ts";
import { addressOf } from "../../desired/node-address.ts";
import { laterOf } from "../../kit/compare-text.ts";
import { type Marker, markerId, type Proof } from "../../model/observed/marker.ts";
import type { NodeReport, NodeState } from "../../model/observed/node-record.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import {
  isDrift,
  isSecretChange,
  isStaleSecret,
  type RecordedItem,
  rotatedSecrets,
  unitOfItem,
} from "../../observed/recorded-items.ts";
import { UNSEEN } from "../../resources/upgrade/upgrade-spec.ts";
import type { Unit } from "../../units/contract.ts";
import type { Ignores } from "./ignored-drift.ts";

/** What the marker of a unit on a node is worth now (DESIGN §3.4): computed each time, stored nowhere. */
export type ProofStatus =
  /** Nothing of it was ever begun there, or all of it was released. */
  | { readonly kind: "none" }
  /** Applied. `lastRead`: the newest observation that found it so (RFC 3339). */
  | { readonly kind: "valid"; readonly marker: Marker; readonly proof: Proof; readonly lastRead: string }
  /** The last visit left it halfway, or no run knows its end: rollcall's own doing. */
  | { readonly kind: "unfinished"; readonly marker: Marker }
  /** It proved something else than what is asked now. */
  | { readonly kind: "other-digest"; readonly marker: Marker; readonly proof: Proof }
  /** `known`: the machine that stands there now, by its own word; null where it has no id. */
  | { readonly kind: "other-machine"; readonly marker: Marker; readonly known: string | null }
  /** Nothing says that it changed, and nothing says that it is still so: a look settles it. */
  | { readonly kind: "unread"; readonly marker: Marker; readonly why: string }
  /** A parcel ran under this name or at this address before. `isUnread`: a check may still find that it is the same machine. */
  | { readonly kind: "elsewhere"; readonly why: string; readonly isUnread: boolean }
  /** A parcel for a macOS node that the run of the current commit left out, as releases before 0.2 did. */
  | { readonly kind: "merged-earlier" }
  /** It was applied, and another one that changes the very same was after it. */
  | { readonly kind: "overtaken"; readonly marker: Marker; readonly by: Marker }
  /** A secret has another value than the node was given. */
  | { readonly kind: "secret-changed"; readonly marker: Marker; readonly references: readonly string[] }
  /** A later look found that it is not so any more: it changed on the node; `items` is not empty. */
  | { readonly kind: "lost"; readonly marker: Marker; readonly items: readonly RecordedItem[] };

/** What a node's markers are held against. */
export interface ProofContext {
  readonly observedState: ObservedState;
  /** What `drift.ignore` names takes no proof away. */
  readonly ignores: Ignores;
}

/** `digest`: what the node is asked for. Applied is `valid`, and nothing else is. */
export function proofStatus(
  { id, repeats, kin = [] }: Pick<Unit, "id" | "repeats" | "kin">,
  digest: string,
  node: Node,
  context: ProofContext,
): ProofStatus {
  return proofOn({ id, repeats, kin }, digest, seenNode(node, context.observedState), context);
}

/** All that the record has of one node, for who asks it for each of its units. */
export interface SeenNode {
  readonly node: Node;
  readonly state: NodeState | undefined;
  readonly report: NodeReport | undefined;
  /** When it last answered (RFC 3339). */
  readonly observedAt: string | null;
  readonly machine: string | null;
  /** The newest look was held against all that the node proved, and found nothing. */
  readonly isClean: boolean;
}

export function seenNode(node: Node, { states, reports, heartbeats }: ObservedState): SeenNode {
  const [state, report] = [states.get(node.name), reports.get(node.name)];
  const observedAt = heartbeats.get(node.name)?.observed_at ?? null;
  const markers = state?.markers ?? [];
  const held = report === undefined ? [] : markers.filter((one) => report.against[one.unit] === markerId(one));
  const isClean =
    report !== undefined &&
    report.items.length === 0 &&
    held.length === markers.length &&
    markers.every(({ unit, digest }) => report.digests[unit] === digest);
  // Of the last look where it was made after the last visit, else of that visit.
  const isNewest = report !== undefined && (state === undefined || held.length > 0);
  const machine = isNewest ? report.machine_id : (state?.machine_id ?? null);
  return { node, state, report, observedAt, machine, isClean };
}

export function proofOn(
  { id, repeats, kin = [] }: Pick<Unit, "id" | "repeats" | "kin">,
  digest: string,
  seen: SeenNode,
  context: ProofContext,
): ProofStatus {
  const { node } = seen;
  const marker = seen.state?.markers.find((one) => one.unit === id);
  if (marker === undefined || marker.result === "released") return { kind: "none" };
  const { result, proved: proof } = marker;
  if (result !== "converged" || proof === null) return { kind: "unfinished", marker };
  if (marker.digest !== digest) return { kind: "other-digest", marker, proof };
  // What happened on a machine has happened there, wherever it stands: a look tells whether it is that one.
  const hasMoved = marker.address !== addressOf(node);
  if (hasMoved && (repeats || seen.report?.address !== addressOf(node)))
    return { kind: "unread", marker, why: `its address changed; it was applied at ${marker.address}` };
  if (repeats && node.adopt !== null && Date.parse(marker.at) < Date.parse(node.adopt.at))
    return { kind: "unread", marker, why: "another fleet managed the node since" };
  const by = seen.state?.markers.find((one) => kin.includes(one.unit) && isAfter(one, marker));
  if (by !== undefined) return { kind: "overtaken", marker, by };
  const known = seen.machine;
  if (marker.machine_id !== known || marker.machine_id !== (node.machineId ?? known))
    return { kind: "other-machine", marker, known };
  if (repeats && marker.visited_as !== null)
    return { kind: "unread", marker, why: `${marker.visited_as} was at its address since` };
  return afterLooks(marker, proof, seen, context);
}

function isAfter({ result, at }: Marker, { at: before }: Marker): boolean {
  return result === "converged" && Date.parse(at) > Date.parse(before);
}

/** What looks say that were held against this very marker. */
function afterLooks(
  marker: Marker,
  proof: Proof,
  { node, report, observedAt, isClean }: SeenNode,
  context: ProofContext,
): ProofStatus {
  const { unit, digest } = marker;
  if (!isClean && report?.against[unit] !== markerId(marker))
    return { kind: "valid", marker, proof, lastRead: marker.at };
  const items = isClean ? [] : comparedItems(unit, digest, node, context);
  if (items === null) return { kind: "unread", marker, why: "it was last compared with another version" };
  if (items.some(isSecretChange) && !items.some(isStaleSecret))
    return { kind: "secret-changed", marker, references: rotatedSecrets(items) };
  if (items.length > 0) return { kind: "lost", marker, items };
  return { kind: "valid", marker, proof, lastRead: laterOf(observedAt ?? marker.at, marker.at) };
}

/** What differed when the node was last read, of what it is to be now and what counts; null: it was not read since. */
export function comparedItems(
  unit: string,
  digest: string,
  node: Node,
  { observedState, ignores }: ProofContext,
): readonly RecordedItem[] | null {
  const report = observedState.reports.get(node.name);
  if (report?.digests[unit] !== digest) return null;
  return report.items.filter(
    (item) => isDrift(item) && unitOfItem(item) === unit && ignores(node.name, item) === undefined,
  );
}

/** An upgrade of which nobody knows whether it is healthy. */
export function isUnseen({ action_to_apply: { params } }: RecordedItem): boolean {
  return Array.isArray(params?.reasons) && params.reasons.includes(UNSEEN);
}
