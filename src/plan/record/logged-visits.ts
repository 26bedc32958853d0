import { isFinalOutcome } from "../../model/node/node-outcome.ts";
import type { PresentRelease } from "../../model/node/release-record.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

export type Logs = Pick<ObservedState, "rollouts">;

/** A visit that a log has announced, and what it says about its end. */
export interface LoggedVisit {
  readonly node: string;
  readonly runId: string;
  readonly at: string;
  readonly release: PresentRelease;
  readonly generation: number;
  readonly end: "verified" | "rolled-back" | "failed" | "open";
}

/** Lists the visits of a unit to a node that has had these names, oldest first. */
function listLoggedVisits(names: readonly string[], unit: string, { rollouts }: Logs): readonly LoggedVisit[] {
  const logs = [...rollouts].filter(([id]) => id.startsWith(`${unit}@`));
  const visits = logs.flatMap(([, events]) => names.flatMap((name) => visitsByNode(events).get(name) ?? []));
  return visits.sort((a, b) => Date.parse(a.at) - Date.parse(b.at) || a.generation - b.generation);
}

/** Lists the visits with other releases since the last verified one, except those that were rolled back. */
export function listUnverifiedVisits(names: readonly string[], marker: Marker, logs: Logs): readonly LoggedVisit[] {
  if (marker.result === "converged" || marker.result === "released") return [];

  const visits = listLoggedVisits(names, marker.unit, logs);
  const lastVerified = visits.findLastIndex(({ end }) => end === "verified");
  // The marker's own visit is the last one, whatever the clocks of the controllers say.
  return visits
    .filter(({ runId }, index) => index > lastVerified || runId === marker.run_id)
    .filter(({ end, release }) => end !== "rolled-back" && release.digest !== marker.proved?.digest);
}

/** Returns whether a marker's failed visit was rolled back completely. That need not have led to the verified release. */
export function wasRolledBack(names: readonly string[], { unit, result, run_id }: Marker, logs: Logs): boolean {
  if (result !== "differs") return false;
  return listLoggedVisits(names, unit, logs).some(({ runId, end }) => runId === run_id && end === "rolled-back");
}

type VisitsByNode = ReadonlyMap<string, readonly LoggedVisit[]>;

/** Logs only grow, so their length tells whether a cached result still holds. */
const cache = new WeakMap<readonly RolloutEvent[], { readonly length: number; readonly visits: VisitsByNode }>();

function visitsByNode(events: readonly RolloutEvent[]): VisitsByNode {
  const known = cache.get(events);
  if (known?.length === events.length) return known.visits;

  const visits = Map.groupBy(readVisits(events), ({ node }) => node);
  cache.set(events, { length: events.length, visits });
  return visits;
}

function readVisits(events: readonly RolloutEvent[]): readonly LoggedVisit[] {
  const planned = new Map<string, Pick<LoggedVisit, "release" | "generation">>();
  const visits = new Map<string, LoggedVisit>();

  for (const event of events) {
    if (event.event === "created") {
      const { digest: unit_digest, commit, generation } = event;
      for (const { node, digest } of event.targets)
        planned.set(node, { release: { digest, unit_digest, commit }, generation });
    }
    if (!("node" in event)) continue;

    const { node, run_id: runId, at } = event;
    const key = `${node} ${runId}`;
    const version = planned.get(node);
    const end = endOf(event, visits.has(key));
    if (event.event === "node-postponed") visits.delete(key);
    else if (version !== undefined && end !== null) visits.set(key, { ...version, node, runId, at, end });
  }
  return [...visits.values()];
}

function endOf(event: RolloutEvent, hasStarted: boolean): LoggedVisit["end"] | null {
  if (event.event === "node-started") return "open";
  if (event.event === "node-succeeded") return "verified";
  if (event.event !== "node-failed") return null;

  if (event.outcome === "rolled-back") return "rolled-back";
  return hasStarted && isFinalOutcome(event.outcome) ? "failed" : null;
}
