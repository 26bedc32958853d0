import { groupBy } from "../kit/group-by.ts";
import { itemName } from "../model/node/resource-name.ts";
import { type Marker, markerId, type Proof } from "../model/observed/marker.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { segmentPath } from "../model/observed/observed-layout.ts";
import type { NewRolloutEvent, RolloutEvent } from "../model/observed/rollout-event.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import { appendEvents } from "./append-events.ts";
import { isOvertaken } from "./next-heartbeat.ts";
import { isDrift, isSecretChange, isStaleSecret, itemKey, type RecordedItem, unitOfItem } from "./recorded-items.ts";

/** On a node other things than before are not as they were applied. */
export interface FoundDrift {
  /** When that look began (RFC 3339). */
  readonly at: string;
  readonly node: string;
  readonly unit: string;
  readonly proof: Proof;
  /** All of them; empty: it is as applied again. */
  readonly items: readonly RecordedItem[];
}

/** What a look has to say that is not in the report before it. `markers`: those that stand now. */
export function foundDrift(
  before: NodeReport | undefined,
  after: NodeReport,
  markers: readonly Marker[],
  at: string,
): readonly FoundDrift[] {
  return markers.flatMap((marker) => {
    const { unit, proved: proof } = marker;
    const items = changedSince(marker, after);
    if (items === null || proof === null || keysOf(items) === keysOf(changedSince(marker, before) ?? [])) return [];
    return [{ at, node: after.node, unit, proof, items }];
  });
}

/** null: the report does not say whether it is so. */
function changedSince(marker: Marker, report: NodeReport | undefined): readonly RecordedItem[] | null {
  if (report === undefined || !isHeldAgainst(report, marker)) return null;
  // A restart that is due follows from another item, and nothing happened to the service itself.
  const items = report.items.filter(
    (item) => unitOfItem(item) === marker.unit && isDrift(item) && !isStaleSecret(item),
  );
  return items.some(isSecretChange)
    ? items.filter((item) => !isSecretChange(item) && item.action_to_apply.params?.because === undefined)
    : items;
}

/** Whether the report says if what the marker applied is still so. */
export function isHeldAgainst({ against, digests }: NodeReport, marker: Marker): boolean {
  const { unit, result, digest } = marker;
  return result === "converged" && against[unit] === markerId(marker) && digests[unit] === digest;
}

export function keysOf(items: readonly RecordedItem[]): string {
  return items.map(itemKey).join();
}

/** Who found it. */
type Finder = Pick<RolloutEvent, "run_id" | "actor">;

/**
 * Appends it to the logs of the rollouts that had applied it; to be called inside `ObservedStore.record`, as `appendEvents`. A node that
 * changes with each look fills no log: its oldest events go.
 */
export function driftEvents(
  files: ObservedFiles,
  found: readonly FoundDrift[],
  finder: Finder,
  now: Date,
): ObservedWrites {
  const isKnown = knownIn(files, now);
  const news = found.filter((one) => !isKnown(one));
  const writes = new Map<string, string | null>();
  for (const own of groupBy(news, ({ unit, proof }) => segmentPath(unit, proof.unit_digest, SEGMENT)).values()) {
    const [{ unit, proof }] = own as [FoundDrift];
    const events = own.map((one) => eventOf(one, finder));
    for (const [path, text] of appendEvents(files, unit, proof.unit_digest, SEGMENT, events))
      writes.set(path, withoutOldest(text ?? ""));
  }
  return writes;
}

/** Whether this look, or one that began later, has said there already how the unit is on the node. */
export function knownIn(files: ObservedFiles, now: Date): (found: FoundDrift) => boolean {
  const newest = new Map<string, ReadonlyMap<string, string>>();
  return ({ at, node, unit, proof }) => {
    const path = segmentPath(unit, proof.unit_digest, SEGMENT);
    const known = newest.get(path) ?? newestIn(files.paths.includes(path) ? (files.read(path) ?? "") : "");
    newest.set(path, known);
    const there = known.get(node) ?? "";
    return there === at || isOvertaken(at, there, now);
  };
}

/** When each node was last spoken of. */
function newestIn(text: string): ReadonlyMap<string, string> {
  return new Map(text.split("\n").map((line) => [NODE.exec(line)?.[1] ?? "", AT.exec(line)?.[1] ?? ""]));
}

/** One for all runs and audits: a file for each that finds something would be thousands a year. */
const SEGMENT = "drift";

/** Events of one node in one log. */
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

/** Inside a text of the line their quotes would be escaped. */
const NODE = /"node":"([^"]*)"/;
const AT = /"at":"([^"]*)"/;
