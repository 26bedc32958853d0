import { itemName } from "../model/node/resource-name.ts";
import { type Marker, markerId, type Proof } from "../model/observed/marker.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { segmentPath } from "../model/observed/observed-layout.ts";
import type { NewRolloutEvent, RolloutEvent } from "../model/observed/rollout-event.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import { appendEvents } from "./append-events.ts";
import { hasNewerTimestamp } from "./next-heartbeat.ts";
import {
  ignoredCausesOf,
  isDrift,
  isSecretChange,
  isStaleSecret,
  itemKey,
  type RecordedItem,
  unitOfItem,
} from "./recorded-items.ts";

/** A change in the drift of one applied unit on a node. */
export interface FoundDrift {
  /** When the check that found the change began, in RFC 3339 format. */
  readonly at: string;
  readonly node: string;
  readonly unit: string;
  readonly proof: Proof;
  /** All current drift items of the unit. Empty if the drift is gone. */
  readonly items: readonly RecordedItem[];
}

/** Returns the units whose drift differs between two reports. `markers` are the node's current markers. */
export function findDriftChanges(
  before: NodeReport | undefined,
  after: NodeReport,
  markers: readonly Marker[],
  at: string,
): readonly FoundDrift[] {
  return markers.flatMap((marker) => {
    const { unit, proved: proof } = marker;
    const items = driftFromProof(marker, after);
    if (
      items === null ||
      proof === null ||
      joinedItemKeys(items) === joinedItemKeys(driftFromProof(marker, before) ?? [])
    )
      return [];
    return [{ at, node: after.node, unit, proof, items }];
  });
}

/** Returns the drift from what a marker last verified, or null if the report was not compared with that. */
export function driftFromProof(marker: Marker, report: NodeReport | undefined): readonly RecordedItem[] | null {
  if (report === undefined || !wasComparedWithMarker(report, marker)) return null;
  // A pending restart only follows from another item, and does not mean that the service itself drifted.
  const items = report.items.filter(
    (item) => unitOfItem(item) === marker.unit && isDrift(item) && !isStaleSecret(item),
  );
  return items.some(isSecretChange) ? items.filter(differsBesidesSecret) : items;
}

function differsBesidesSecret(item: RecordedItem): boolean {
  const { because, needs_repair } = item.action_to_apply.params ?? {};
  return needs_repair === true || (!isSecretChange(item) && because === undefined);
}

/** Returns whether a report was compared with exactly the version that this marker last verified. */
export function wasComparedWithMarker({ against, digests }: NodeReport, marker: Marker): boolean {
  const { unit, result, digest, proved } = marker;
  // After a newer version has failed, the node may have been rolled back to the verified one.
  const isVerified = result === "converged" || (result === "differs" && digest !== proved?.digest);
  const verified = result === "converged" ? digest : proved?.digest;
  return isVerified && verified !== undefined && against[unit] === markerId(marker) && digests[unit] === verified;
}

/** Returns a key that changes if a difference comes or goes, or if an ignored file starts or stops explaining it. */
export function joinedItemKeys(items: readonly RecordedItem[]): string {
  return items.flatMap((item) => [itemKey(item), ...ignoredCausesOf(item)]).join();
}

/** The run and actor that found the drift. */
type Finder = Pick<RolloutEvent, "run_id" | "actor">;

/**
 * Returns the writes that append drift events to the logs of the affected rollouts. Call it inside
 * `ObservedStore.record`. The oldest events of a node are dropped, so that constant drift cannot fill a log.
 */
export function driftEventWrites(
  files: ObservedFiles,
  found: readonly FoundDrift[],
  finder: Finder,
  now: Date,
): ObservedWrites {
  const isKnown = createLoggedDriftMatcher(files, now);
  const unlogged = found.filter((drift) => !isKnown(drift));
  const writes = new Map<string, string | null>();
  for (const own of Map.groupBy(unlogged, ({ unit, proof }) =>
    segmentPath(unit, proof.unit_digest, SEGMENT),
  ).values()) {
    const [{ unit, proof }] = own as [FoundDrift];
    const events = own.map((drift) => eventOf(drift, finder));
    for (const [path, text] of appendEvents(files, unit, proof.unit_digest, SEGMENT, events))
      writes.set(path, withoutOldest(text ?? ""));
  }
  return writes;
}

/**
 * Returns a predicate that tells whether the log already has this finding, or a later one for the same node and unit.
 */
export function createLoggedDriftMatcher(files: ObservedFiles, now: Date): (found: FoundDrift) => boolean {
  const newest = new Map<string, ReadonlyMap<string, string>>();
  return ({ at, node, unit, proof }) => {
    const path = segmentPath(unit, proof.unit_digest, SEGMENT);
    const known = newest.get(path) ?? newestIn(files.paths.includes(path) ? (files.read(path) ?? "") : "");
    newest.set(path, known);
    const there = known.get(node) ?? "";
    return there === at || hasNewerTimestamp(at, there, now);
  };
}

/** Returns the time of each node's latest event in a log segment. */
function newestIn(text: string): ReadonlyMap<string, string> {
  return new Map(text.split("\n").map((line) => [NODE.exec(line)?.[1] ?? "", AT.exec(line)?.[1] ?? ""]));
}

/** The log segment that all runs and audits share for drift. One file per run would add thousands a year. */
const SEGMENT = "drift";

/** The maximum number of drift events kept per node in one log. */
const MAX_KEPT = 50;

const MAX_NAMED = 10;

function eventOf({ at, node, items }: FoundDrift, finder: Finder): NewRolloutEvent {
  const names = items.slice(0, MAX_NAMED).map((item) => itemName(item).slice(0, 200));
  return { event: "drift-found", node, items: names, more: items.length - names.length, at, ...finder };
}

function withoutOldest(text: string): string {
  const left = new Map<string, number>();
  const kept = text
    .split("\n")
    .reverse()
    .filter((line) => {
      const [, node = ""] = NODE.exec(line) ?? [];
      left.set(node, (left.get(node) ?? MAX_KEPT) - 1);
      return line === "" || (left.get(node) ?? 0) >= 0;
    });
  return kept.reverse().join("\n");
}

/** Patterns that match a field of an event line. They cannot match inside a JSON string, where quotes are escaped. */
const NODE = /"node":"([^"]*)"/;
const AT = /"at":"([^"]*)"/;
