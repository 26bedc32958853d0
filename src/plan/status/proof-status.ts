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
  needsExplicitApply,
  type RecordedItem,
  rotatedSecrets,
  unitOfItem,
} from "../../observed/recorded-items.ts";
import { HEALTH_UNKNOWN } from "../../resources/upgrade/upgrade-spec.ts";
import { type DriftIgnoreMatcher, listIgnoredResources } from "./ignored-drift.ts";

/**
 * Whether a unit's marker on a node still shows that the unit is applied. It is computed on demand and never stored.
 */
export type ProofStatus =
  /** The unit was never started on the node, or was fully released. */
  | { readonly kind: "none" }
  /** The unit is applied. `lastRead` is the latest observation that confirmed it (RFC 3339). */
  | { readonly kind: "valid"; readonly marker: Marker; readonly proof: Proof; readonly lastRead: string }
  /** The last visit failed or has no known result, so any difference is rollcall's own doing. */
  | { readonly kind: "unfinished"; readonly marker: Marker }
  /** The node was verified at a different version from the one now declared. */
  | { readonly kind: "other-digest"; readonly marker: Marker; readonly proof: Proof }
  /** The machine was replaced. `known` is the id that the current machine reports, or null if it has none. */
  | { readonly kind: "other-machine"; readonly marker: Marker; readonly known: string | null }
  /** It is unknown whether the unit is still applied, until the node is read again. */
  | { readonly kind: "unread"; readonly marker: Marker; readonly why: string }
  /**
   * A parcel already ran under this name or at this address. With `isUnread`, a check may still show that it is the
   * same machine.
   */
  | { readonly kind: "elsewhere"; readonly why: string; readonly isUnread: boolean }
  /** The round of a recurring parcel ended while the node was down or unreachable. */
  | { readonly kind: "missed-round" }
  /** The upgrade was applied, but a later one for the same service replaced it. */
  | { readonly kind: "overtaken"; readonly marker: Marker; readonly by: Marker }
  /** A secret's value differs from the one that the node received. `ignored` has the resources that need it, if all are ignored. */
  | {
      readonly kind: "secret-changed";
      readonly marker: Marker;
      readonly references: readonly string[];
      readonly ignored: readonly string[];
    }
  | ({ readonly kind: "lost"; readonly marker: Marker } & UnitDrift);

/** The drift that a check has found in a unit on one node. */
export interface UnitDrift {
  /** The differences that count. There is at least one. */
  readonly items: readonly RecordedItem[];
  /** The ids of the unit's resources that `drift.ignore` lists for the node. */
  readonly ignored: readonly string[];
}

/** Returns whether a run may repair drift unasked. A repair applies the whole unit, including its ignored resources. */
export function mayHeal({ items, ignored }: UnitDrift): boolean {
  return ignored.length === 0 && !needsExplicitApply(items);
}

/** The data that a node's markers are evaluated against. */
export interface ProofContext {
  readonly observedState: ObservedState;
  /** The `drift.ignore` rules. Ignored drift does not invalidate a marker. */
  readonly ignores: DriftIgnoreMatcher;
}

/** Evaluates a parcel's marker on a node by itself, without regard to its rounds or to other upgrades. */
export function parcelProofStatus(id: string, digest: string, node: Node, context: ProofContext): ProofStatus {
  const seen = summarizeObservedNode(node, context.observedState);
  return evaluateMarker({ id, isOneTime: true, isRound: false, kin: [] }, digest, seen, context);
}

/** What decides whether a marker still counts. */
interface MarkerSubject {
  readonly id: string;
  readonly isOneTime: boolean;
  readonly isRound: boolean;
  /** The units that overtake this one if they are applied after it. */
  readonly kin: readonly string[];
}

/** The observed state of one node, gathered once for evaluating all of its units. */
export interface NodeObservedSummary {
  readonly node: Node;
  readonly state: NodeState | undefined;
  readonly report: NodeReport | undefined;
  /** When the node last answered, in RFC 3339 format. */
  readonly observedAt: string | null;
  readonly machine: string | null;
  /** Whether the latest report covers all of the node's current markers and found no drift. */
  readonly isClean: boolean;
}

export function summarizeObservedNode(node: Node, { states, reports, heartbeats }: ObservedState): NodeObservedSummary {
  const state = states.get(node.name);
  const report = reports.get(node.name);
  const observedAt = heartbeats.get(node.name)?.observed_at ?? null;

  const markers = state?.markers ?? [];
  const held = report === undefined ? [] : markers.filter((marker) => report.against[marker.unit] === markerId(marker));
  const isClean =
    report !== undefined &&
    report.items.length === 0 &&
    held.length === markers.length &&
    markers.every(({ unit, digest }) => report.digests[unit] === digest);

  // Take the machine id from the last report if that is newer than the last visit, and otherwise from the visit.
  const isNewest = report !== undefined && (state === undefined || held.length > 0);
  const machine = isNewest ? report.machine_id : (state?.machine_id ?? null);
  return { node, state, report, observedAt, machine, isClean };
}

/** Evaluates a unit's marker on a node against the declared `digest`. Only the result `valid` means applied. */
export function evaluateMarker(
  { id, isOneTime, isRound, kin }: MarkerSubject,
  digest: string,
  seen: NodeObservedSummary,
  context: ProofContext,
): ProofStatus {
  const { node } = seen;
  const marker = seen.state?.markers.find((candidate) => candidate.unit === id);
  if (marker === undefined || marker.result === "released") return { kind: "none" };

  const { result, proved: proof } = marker;
  if (result !== "converged" || proof === null) return { kind: "unfinished", marker };
  if (marker.digest !== digest) return { kind: "other-digest", marker, proof };
  // A finished round stays finished, whatever happens to the node afterwards.
  if (isRound) return { kind: "valid", marker, proof, lastRead: marker.at };

  // A parcel stays applied on a machine that changes its address, but only a read shows whether it is the same machine.
  const hasMoved = marker.address !== addressOf(node);
  if (hasMoved && (!isOneTime || seen.report?.address !== addressOf(node))) {
    const what = node.hostKey === undefined ? "address" : "address or host key";
    return { kind: "unread", marker, why: `its ${what} changed; it was applied at ${marker.address}` };
  }
  if (!isOneTime && node.adopt !== null && Date.parse(marker.at) < Date.parse(node.adopt.at))
    return { kind: "unread", marker, why: "another fleet managed the node since" };

  const by = seen.state?.markers.find((other) => kin.includes(other.unit) && isAfter(other, marker));
  if (by !== undefined) return { kind: "overtaken", marker, by };

  const known = seen.machine;
  if (marker.machine_id !== known || marker.machine_id !== (node.machineId ?? known))
    return { kind: "other-machine", marker, known };
  if (!isOneTime && marker.visited_as !== null)
    return { kind: "unread", marker, why: `${marker.visited_as} was at its address since` };
  return evaluateAgainstReport(marker, proof, seen, context);
}

function isAfter({ result, at }: Marker, { at: before }: Marker): boolean {
  return result === "converged" && Date.parse(at) > Date.parse(before);
}

/** Evaluates a marker against the latest report, if that report was compared with this marker. */
function evaluateAgainstReport(
  marker: Marker,
  proof: Proof,
  { node, report, observedAt, isClean }: NodeObservedSummary,
  context: ProofContext,
): ProofStatus {
  const { unit, digest } = marker;
  if (!isClean && report?.against[unit] !== markerId(marker))
    return { kind: "valid", marker, proof, lastRead: marker.at };

  const items = isClean ? [] : comparedItems(unit, digest, node, context);
  if (items === null) return { kind: "unread", marker, why: "it was last compared with another version" };
  if (items.some(isSecretChange) && !items.some(isStaleSecret)) {
    const rotating = items.filter(isSecretChange).map(({ resource }) => resource);
    const isIgnored = rotating.every((resource) => context.ignores(node.name, { resource }) !== undefined);
    const ignored = isIgnored ? rotating.map(({ id }) => id) : [];
    return { kind: "secret-changed", marker, references: rotatedSecrets(items), ignored };
  }
  if (items.length === 0)
    return { kind: "valid", marker, proof, lastRead: laterOf(observedAt ?? marker.at, marker.at) };

  const ignored = listIgnoredResources({ unit, node: node.name, proof }, report, context.ignores);
  return { kind: "lost", marker, items, ignored };
}

/**
 * Returns a unit's drift from the node's last check, excluding ignored items, or null if this digest was not compared.
 */
export function comparedItems(
  unit: string,
  digest: string,
  node: Node,
  { observedState, ignores }: ProofContext,
): readonly RecordedItem[] | null {
  const report = observedState.reports.get(node.name);
  if (report?.digests[unit] !== digest) return null;
  // A repair reports the new value of a secret only as a warning, but that value is still due.
  return report.items.filter(
    (item) =>
      (isDrift(item) || isSecretChange(item)) && unitOfItem(item) === unit && ignores(node.name, item) === undefined,
  );
}

/** Returns whether an item is an upgrade whose health was never confirmed. */
export function isHealthUnconfirmed({ action_to_apply: { params } }: RecordedItem): boolean {
  return Array.isArray(params?.reasons) && params.reasons.includes(HEALTH_UNKNOWN);
}
