import type { DesiredState } from "../../desired/desired-state.ts";
import { nextWindowOpening, type TimeWindow } from "../../kit/hours.ts";
import { abbreviateList } from "../../kit/text.ts";
import { type Advice, RECONCILE } from "../../model/next-step.ts";
import type { UnreviewedHold } from "../../model/observed/node-record.ts";
import { rolloutId } from "../../model/unit.ts";
import { damagedLogs, type LogDamage } from "../../observed/damage.ts";
import type { Freeze } from "../../observed/freeze.ts";
import { activeFreeze, describeFreeze, isExceptedFromFreeze } from "../../observed/freeze.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import type { NextUnitAction } from "../fleet/fleet-plan.ts";
import { type RoleRollback, roleRollbacks, rollbackHold } from "../rollback/role-rollback.ts";
import { unblockAdvice } from "../rollout/fold-rollout-signal.ts";
import { findPausedOrCancelledRollout, type HeldRollout, rolloutsByUnit } from "../rollout/holder.ts";
import type { Rollout } from "../rollout/rollout.ts";
import type { Hold } from "./hold.ts";
import { type Circumstances, type HoldCode, obeys } from "./hold-table.ts";

/** Something that a run wants to do with a unit. */
export interface Work extends Circumstances {
  readonly unit: Unit;
  /** The id of the rollout that a repair continues. */
  readonly rolloutId?: string;
  /** Other units that a restart interrupts, whose pauses and damaged logs hold it too. */
  readonly guards?: readonly Unit[];
}

/** Finds the holds of the table that concern whole units. Those of single nodes are tested where nodes are selected. */
export class Holds {
  readonly rollouts: ReadonlyMap<string, readonly Rollout[]>;
  readonly rollbacks: ReadonlyMap<string, RoleRollback>;
  readonly damaged: ReadonlyMap<string, LogDamage>;
  readonly #activeFreeze: Freeze | null;
  readonly #unreviewedHold: UnreviewedHold | undefined;
  readonly #now: Date;
  readonly #ignored: readonly HoldCode[];

  /** The `ignored` holds count as lifted. */
  constructor(state: DesiredState, observedState: ObservedState, now: Date, ignored: readonly HoldCode[] = []) {
    this.rollouts = rolloutsByUnit(observedState);
    this.rollbacks = roleRollbacks(state, observedState);
    this.damaged = damagedLogs(observedState, state.fleet.observedBranch);
    this.#activeFreeze = activeFreeze(observedState, now);
    this.#unreviewedHold = observedState.reconciled?.unreviewed;
    this.#now = now;
    this.#ignored = ignored;
  }

  obeys(code: HoldCode, work: Circumstances): boolean {
    return !this.#ignored.includes(code) && obeys(code, work);
  }

  /** Returns the first hold in the order of the table, or null if the work may start. */
  find(work: Work, ...ignored: readonly HoldCode[]): Hold | null {
    const found = [
      this.#damage(work),
      this.#rolledBack(work),
      this.#pause(work),
      this.#unreviewed(work),
      this.#freeze(work),
      this.#time("hours", rolloutHoursOf(work.unit), work, [RECONCILE]),
      this.#time("window", work.unit.pace.window ?? null, work, [{ do: "apply", unit: work.unit.id }]),
    ];
    return found.find((hold) => hold !== null && !ignored.includes(hold.kind)) ?? null;
  }

  /** Returns the rollout, of any version of the unit, that an operator paused or canceled. */
  pausedRollout(unit: string): HeldRollout | null {
    return findPausedOrCancelledRollout(this.rollouts.get(unit) ?? []);
  }

  #damage(work: Work): Hold | null {
    const { unit, guards = [] } = work;
    const [damage] = [unit, ...guards].flatMap(({ id }) => this.damaged.get(id) ?? []);
    if (damage === undefined || !this.obeys("damaged-log", work)) return null;
    const current = this.rollouts.get(unit.id)?.find(({ id }) => id === rolloutId(unit.id, unit.digest));
    return { kind: "damaged-log", state: current?.state ?? "paused", ...damage };
  }

  /** Returns the rollback that holds a role: its own, or that of a role whose resources it has taken over. */
  rollbackHolding(id: string): RoleRollback | undefined {
    const holding = [...this.rollbacks.values()].filter(({ isHolding }) => isHolding);
    return holding.find(({ unit }) => unit === id) ?? holding.find(({ heirs }) => heirs.includes(id));
  }

  #rolledBack(work: Work): Hold | null {
    const rollback = this.rollbackHolding(work.unit.id);
    return rollback !== undefined && this.obeys("rolled-back", work) ? rollbackHold(rollback) : null;
  }

  #pause(work: Work): Hold | null {
    for (const unit of work.guards ?? [work.unit]) {
      const held = this.pausedRollout(unit.id);
      if (held === null || !this.obeys("pause", { ...work, isPausedVersion: held.id === work.rolloutId })) continue;
      const hold = { kind: "pause", state: held.state, detail: held.hold.detail, advice: unblockAdvice(held) } as const;
      if (unit === work.unit) return hold;
      // A parcel that is canceled or has not started is not in progress on any node.
      if (!isParcel(unit) || (held.hold.signal === "pause" && held.wave > 0))
        return { ...hold, detail: `${unit.id} is ${hold.detail}` };
    }
    return null;
  }

  #unreviewed(work: Work): Hold | null {
    const held = this.#unreviewedHold;
    const isHeld = [work.unit, ...(work.guards ?? [])].some(({ id }) => held?.units.includes(id));
    if (held === undefined || !isHeld || !this.obeys("unreviewed-plan", work)) return null;

    const places = held.pull_requests.map((number) => `#${number}`);
    const origin = places.length === 0 ? "" : ` from ${abbreviateList(places)}`;
    return {
      kind: "unreviewed-plan",
      state: "paused",
      detail: `held, because no reviewed plan showed the change of ${abbreviateList(held.causes)}${origin}`,
      advice: [{ do: "accept", after: ` on ${places[0] ?? "the issue Merge not applied"}` }],
    };
  }

  #freeze(work: Work): Hold | null {
    const freeze = this.#activeFreeze;
    if (freeze === null || !this.obeys("freeze", work) || isExceptedFromFreeze(freeze, work.unit.id)) return null;
    return {
      kind: "freeze",
      state: "paused",
      detail: describeFreeze(freeze),
      advice: [{ do: "unfreeze" }],
      postpones: true,
    };
  }

  #time(kind: HoldCode, window: TimeWindow | null, work: Work, advice: Advice): Hold | null {
    const opens = window !== null && this.obeys(kind, work) ? nextWindowOpening(window, this.#now) : null;
    if (opens === null) return null;
    const detail = `goes on ${opens}, or now`;
    return { kind, state: "pending", detail, advice, postpones: true, opens };
  }
}

/** Returns the hours in which a scheduled run may start a unit, or null if there is no limit, as for safe changes. */
export function rolloutHoursOf({ risk, pace }: Pick<Unit, "risk" | "pace">): TimeWindow | null {
  return risk === "safe" || pace.window !== undefined ? null : pace.hours;
}

/** Returns whether the unit's window or hours were open at `since`, and are closed now. */
export function hasWindowClosed(unit: Unit, since: Date, now: Date): boolean {
  const window = unit.pace.window ?? rolloutHoursOf(unit);
  return window !== null && nextWindowOpening(window, now) !== null && nextWindowOpening(window, since) === null;
}

/** Describes a unit whose due nodes wait for a hold. */
export function heldBy({ kind, state, detail, advice, opens }: Hold, nodes: readonly string[]): NextUnitAction {
  if (opens !== undefined) return { kind: "out-of-hours", opens, advice, nodes };
  return { kind: "stopped", state, detail, advice, hold: kind };
}
