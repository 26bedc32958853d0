import type { RolloutEvent } from "../../../model/observed/rollout-event.ts";
import { parseUnit } from "../../../model/unit.ts";
import { attemptsOf, MAX_RELEASES } from "../../../plan/releases/attempts.ts";
import { foldRollout } from "../../../plan/rollout/fold-rollout.ts";
import { FINAL_ROLLOUT_STATES, type Rollout } from "../../../plan/rollout/rollout.ts";

type Logs = ReadonlyMap<string, readonly RolloutEvent[]>;

/** A rollout with the latest timestamp in its log. Clocks differ, so that need not be the last event's. */
interface Aged {
  readonly rollout: Rollout;
  readonly lastMs: number;
}

/**
 * Returns the ids of finished rollouts whose events are all older than `before`, so that their logs may be deleted
 * (docs/decisions/014). Each unit keeps its newest rollout and those that `revert` and `rollback` need.
 */
export function expiredRollouts(logs: Logs, before: Date): readonly string[] {
  const aged = [...logs.values()].flatMap((events): readonly Aged[] => {
    const rollout = foldRollout(events);
    return rollout === null ? [] : [{ rollout, lastMs: Math.max(...events.map(({ at }) => Date.parse(at))) }];
  });
  const over = aged.filter(
    ({ rollout, lastMs }) => FINAL_ROLLOUT_STATES.has(rollout.state) && lastMs < before.getTime(),
  );
  const units = new Set(over.map(({ rollout }) => rollout.unit));
  const kept = new Set([...units].flatMap((unit) => keptOf(unit, aged, logs)));

  // Runs delete the logs of old rounds themselves. Without its log, a round would be due again.
  const isRound = (id: string): boolean => logs.get(id)?.some(({ event }) => event === "round-started") === true;
  return over
    .flatMap(({ rollout: { id, unit, digest } }) => (kept.has(`${unit} ${digest}`) || isRound(id) ? [] : id))
    .sort();
}

/**
 * Returns the rollouts of a unit to keep: the newest by generation, the newest by time, those of each node's last
 * releases, and those with a rollback.
 */
function keptOf(unit: string, aged: readonly Aged[], logs: Logs): readonly string[] {
  const own = aged.filter(({ rollout }) => rollout.unit === unit);
  const byGeneration = own.toSorted((a, b) => a.rollout.generation - b.rollout.generation || a.lastMs - b.lastMs);
  const byClock = byGeneration.toSorted((a, b) => a.lastMs - b.lastMs);
  const newest = [...byGeneration.slice(-1), ...byClock.slice(-1)];

  const verified = attemptsOf(logs, unit).filter(({ result }) => result === "verified");
  const releases = [...Map.groupBy(verified.toReversed(), ({ node }) => node).values()].flatMap((attempts) =>
    // Only a role can return to more than the version before.
    [...new Set(attempts.map(({ unitDigest }) => unitDigest))].slice(
      0,
      parseUnit(unit)?.kind === "role" ? MAX_RELEASES : 2,
    ),
  );

  const requested = own.filter(({ rollout }) =>
    logs.get(rollout.id)?.some(({ event }) => event === "rollback-requested"),
  );
  return [...releases, ...[...newest, ...requested].map(({ rollout }) => rollout.digest)].map(
    (digest) => `${unit} ${digest}`,
  );
}
