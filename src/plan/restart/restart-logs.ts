import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { isRestartUnit } from "../../model/restart-unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** How long a request stays valid, and how long after its last node an unfinished restart can be continued. */
export const RESTART_WINDOW_MS = 2 * 3_600_000;

/** How many logs are kept for the restarts of each role, and for reboots. */
const MAX_LOGS = 20;

type Requested = Extract<RolloutEvent, { event: "restart-requested" }>;

/** What the log says about one restart or reboot. */
export interface RestartLog {
  readonly unit: string;
  readonly digest: string;
  /** The request that began it. */
  readonly first: Requested;
  /** The ids of the comments that began or continued it. */
  readonly comments: readonly string[];
  /** When it was requested or last reached a node, in milliseconds since the epoch. */
  readonly activeAt: number;
  readonly end: "completed" | "superseded" | null;
}

/** Returns all logged restarts and reboots, newest first. */
export function restartLogs({ rollouts }: Pick<ObservedState, "rollouts">): readonly RestartLog[] {
  const logs = [...rollouts].flatMap(([id, events]) => (isRestartUnit(id) ? (readLog(id, events) ?? []) : []));
  return logs.sort((a, b) => b.activeAt - a.activeAt);
}

function readLog(id: string, events: readonly RolloutEvent[]): RestartLog | null {
  const requests = events.filter((event): event is Requested => event.event === "restart-requested");
  const [first] = requests;
  if (first === undefined) return null;
  const active = events.findLast(({ event }) => event === "node-started" || event === "node-succeeded") ?? first;
  const ends = events.flatMap(({ event }) => (event === "completed" || event === "superseded" ? event : []));
  return {
    unit: id.slice(0, id.lastIndexOf("@")),
    digest: first.digest,
    first,
    comments: requests.flatMap(({ comment }) => comment ?? []),
    activeAt: Date.parse(active.at),
    end: ends[0] ?? null,
  };
}

/** A time in the future counts too, so that a fast clock cannot keep a request valid. */
export function isExpired(at: number, now: Date): boolean {
  return !(Math.abs(now.getTime() - at) <= RESTART_WINDOW_MS);
}

/**
 * Returns the logs of a unit that may be deleted when another one begins. A recent log always stays, because it keeps a
 * job that runs again from repeating its request.
 */
export function surplusLogs(logs: readonly RestartLog[], unit: string, now: Date): readonly RestartLog[] {
  return logs
    .filter((log) => log.unit === unit)
    .slice(MAX_LOGS - 1)
    .filter(({ activeAt }) => now.getTime() - activeAt > 2 * RESTART_WINDOW_MS);
}
