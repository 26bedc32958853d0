import type { RolloutEvent } from "../../../../src/model/observed/rollout-event.ts";
import * as real from "../../../../src/plan/rollout/fold-rollout.ts";
import type { Rollout } from "../../../../src/plan/rollout/rollout.ts";

export {
  applyEventToDraft,
  checkSignal,
  describeFailure,
  describeRollback,
  rolloutState,
} from "../../../../src/plan/rollout/fold-rollout.ts";

const ids = new WeakMap<RolloutEvent, string>();
const known = new Map<string, Rollout | null>();
let count = 0;

export function foldRollout(events: readonly RolloutEvent[]): Rollout | null {
  const key = events.map(idOf).join(" ");
  const rollout = known.get(key);
  if (rollout !== undefined) return rollout;
  const folded = real.foldRollout(events);
  if (known.size > 100_000) known.clear();
  known.set(key, folded);
  return folded;
}

function idOf(event: RolloutEvent): string {
  const id = ids.get(event) ?? (++count).toString(36);
  ids.set(event, id);
  return id;
}
