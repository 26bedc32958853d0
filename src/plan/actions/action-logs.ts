import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { type ActionName, actionNameOf } from "../../model/operator-action.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** How long a request stays valid, and how long after its last node an unfinished action can be continued. */
export const ACTION_WINDOW_MS = 2 * 3_600_000;

/** How many logs are kept under each id. */
const MAX_LOGS = 20;

/** The event has this name for every action. */
export type LoggedRequest = Extract<RolloutEvent, { event: "restart-requested" }>;

/** What the log says about one action. */
export interface ActionLog {
  readonly action: ActionName;
  readonly unit: string;
  readonly digest: string;
  /** The request that began it. */
  readonly first: LoggedRequest;
  /** The ids of the comments that began or continued it. */
  readonly comments: readonly string[];
  /** When it was requested or last reached a node, in milliseconds since the epoch. */
  readonly activeAt: number;
  readonly end: "completed" | "superseded" | null;
}

/** Returns all logged actions, newest first. */
export function actionLogs({ rollouts }: Pick<ObservedState, "rollouts">): readonly ActionLog[] {
  const logs = [...rollouts].flatMap(([id, events]) => readLog(id, events) ?? []);
  return logs.sort((a, b) => b.activeAt - a.activeAt);
}

function readLog(id: string, events: readonly RolloutEvent[]): ActionLog | null {
  const action = actionNameOf(id);
  if (action === null) return null;

  const requests = events.filter((event): event is LoggedRequest => event.event === "restart-requested");
  const [first] = requests;
  if (first === undefined) return null;

  const active = events.findLast(({ event }) => event === "node-started" || event === "node-succeeded") ?? first;
  const ends = events.flatMap(({ event }) => (event === "completed" || event === "superseded" ? event : []));
  return {
    action,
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
  return !(Math.abs(now.getTime() - at) <= ACTION_WINDOW_MS);
}

/**
 * Returns the logs of a unit that may be deleted when another one begins. A recent log always stays, because it keeps a
 * job that runs again from repeating its request.
 */
export function surplusLogs(logs: readonly ActionLog[], unit: string, now: Date): readonly ActionLog[] {
  return logs
    .filter((log) => log.unit === unit)
    .slice(MAX_LOGS - 1)
    .filter(({ activeAt }) => now.getTime() - activeAt > 2 * ACTION_WINDOW_MS);
}
