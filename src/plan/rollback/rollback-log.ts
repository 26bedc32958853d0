import { cached } from "../../kit/cached.ts";
import type { Proof } from "../../model/observed/marker.ts";
import type { RollbackSpan } from "../../model/observed/rollback-events.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Surroundings } from "../deployed/deployed-version.ts";

export type RollbackRequest = Extract<RolloutEvent, { event: "rollback-requested" }>;

/** A request to roll back a role, with what has become of it. */
export interface LoggedRollback {
  readonly unit: string;
  /** The digest that names the log which holds the request. */
  readonly log: string;
  readonly request: RollbackRequest;
  readonly span: RollbackSpan;
  readonly endedBy: "merge" | "operator" | null;
  /** The commit whose merge ended it. */
  readonly endedWith: string | null;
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
  return Map.groupBy(all, ({ unit }) => unit);
}

function readLog(id: string, events: readonly RolloutEvent[]): readonly LoggedRollback[] {
  const [unit = "", log = ""] = id.split("@");
  const found: LoggedRollback[] = [];
  for (const event of events) {
    if (event.event === "rollback-requested")
      found.push({ unit, log, request: event, span: event.span, endedBy: null, endedWith: null });
    if (event.event !== "rollback-ended") continue;
    const last = found.pop();
    if (last) found.push({ ...last, endedBy: event.commit === null ? "operator" : "merge", endedWith: event.commit });
  }
  return found;
}

/** Returns what a proof was rendered with, if a rollback has made that differ from its own commit. */
export function surroundingsOf(
  { commit, digest, spec }: Pick<Proof, "commit" | "digest"> & { readonly spec?: string },
  rollbacks: readonly LoggedRollback[],
): Surroundings | undefined {
  const pins = rollbacks.flatMap(({ request }) => request.pins.filter(({ to }) => to.commit === commit));
  // A machine that joined after the request has a digest of its own, and the spec of the pin that it followed.
  const pin = pins.find(({ to }) => to.digest === digest) ?? pins.find(({ to }) => to.spec === spec);
  return pin && { secrets: pin.secrets, peers: pin.peers };
}
