import { cached } from "../../kit/cached.ts";
import { groupBy } from "../../kit/group-by.ts";
import type { Proof } from "../../model/observed/marker.ts";
import type { DeclaredHashes } from "../../model/observed/rollback-events.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

export type RollbackRequest = Extract<RolloutEvent, { event: "rollback-requested" }>;

/** A request to roll back a role, with what has become of it. */
export interface LoggedRollback {
  readonly unit: string;
  /** The digest that names the log which holds the request. */
  readonly log: string;
  readonly request: RollbackRequest;
  /** What main declared at the request, or at the last merge since. */
  readonly declared: DeclaredHashes;
  readonly endedBy: "merge" | "operator" | null;
}

/** Logs only grow, so their length tells whether a cached result still holds. */
const cache = new WeakMap<readonly RolloutEvent[], Map<number, readonly LoggedRollback[]>>();

/** Returns the requests of each role, newest first. */
export function rollbacksByUnit({
  rollouts,
}: Pick<ObservedState, "rollouts">): ReadonlyMap<string, readonly LoggedRollback[]> {
  const all = [...rollouts].flatMap(([id, events]) => {
    const byLength = cached(cache, events, () => new Map<number, readonly LoggedRollback[]>());
    return cached(byLength, events.length, () => readLog(id, events));
  });
  all.sort((a, b) => b.request.number - a.request.number || b.request.seq - a.request.seq);
  return groupBy(all, ({ unit }) => unit);
}

function readLog(id: string, events: readonly RolloutEvent[]): readonly LoggedRollback[] {
  const [unit = "", log = ""] = id.split("@");
  const found: LoggedRollback[] = [];
  const updateLast = (change: Partial<LoggedRollback>): void => {
    const last = found.pop();
    if (last !== undefined) found.push({ ...last, ...change });
  };
  for (const event of events) {
    if (event.event === "rollback-requested")
      found.push({ unit, log, request: event, declared: event.declared, endedBy: null });
    if (event.event === "rollback-continued") updateLast({ declared: event.declared });
    if (event.event === "rollback-ended") updateLast({ endedBy: event.commit === null ? "operator" : "merge" });
  }
  return found;
}

/** Returns the commit whose secrets a proof was rendered with, if a rollback has made that differ from its own. */
export function secretsCommitOf(
  { commit, digest }: Pick<Proof, "commit" | "digest">,
  rollbacks: readonly LoggedRollback[],
): string | undefined {
  for (const { request } of rollbacks) {
    const pins = request.pins.filter(({ to }) => to.commit === commit);
    const pin = pins.find(({ to }) => to.digest === digest) ?? pins[0];
    if (pin !== undefined) return pin.secrets;
  }
  return undefined;
}
