import type { DesiredState } from "../../desired/desired-state.ts";
import { abbreviateList } from "../../kit/text.ts";
import { adviceForNodes, adviceKey, afterRepairOf, firstAdvice, joinAdvice } from "../../model/combine-advice.ts";
import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import { type Advice, discarding, RECONCILE, type RolloutCommand } from "../../model/next-step.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { roundOf } from "../../units/unit-predicates.ts";
import { type RepairAdvice, repairAdvice } from "../deployed/repairs.ts";
import { endHoldStep } from "../rollout/fold-rollout-signal.ts";
import { describeSchedule } from "../rounds/describe-schedule.ts";
import type { BoardCell, PendingReason } from "../status/cell.ts";
import { adviseSettingSecrets, missingSecretsText } from "../status/missing-secrets.ts";
import { awaitsPromotion, type Blocker, blockerNames, blockerTexts, namesUnit } from "./blocker.ts";
import type { FleetPlan, NextUnitAction, StageBlocker, UnitPlan, UnitStage } from "./fleet-plan.ts";
import { planFleet } from "./planner.ts";

/** A unit's status and next step. Every output prints these values unchanged, so that all outputs agree. */
export interface UnitStatus {
  readonly standing: UnitStatusCode;
  /** Set if it counts as `failed` only because the result of a change is not known. */
  readonly isUnknown?: boolean | undefined;
  /** One line with the reason and the affected nodes, or an empty string. */
  readonly detail: string;
  readonly advice: Advice;
  /** The nodes whose own details or failures `detail` quotes. */
  readonly quotedNodes?: readonly string[] | undefined;
  /** Whether `detail` includes the schedule of a recurring parcel. */
  readonly hasSchedule?: boolean;
}

type Pending = Extract<BoardCell, { state: "pending" }>;

/**
 * Plans the fleet for status reports. Unreachable nodes are assumed to stay unreachable, since rerunning against them
 * is no progress.
 */
export function currentPlan(state: DesiredState, observedState: ObservedState, now: Date): FleetPlan {
  return planFleet(state, observedState, now, {
    heal: state.fleet.drift.heal,
    assumesStillUnreachable: true,
    respectsHours: true,
  });
}

/** Returns the status of a unit from a {@link currentPlan}. */
export function unitStatus(
  plan: Pick<
    UnitPlan,
    | "unit"
    | "cells"
    | "next"
    | "held"
    | "deployed"
    | "repairs"
    | "repairsOnRequest"
    | "drained"
    | "nextRound"
    | "rollback"
  >,
): UnitStatus {
  const ofRollout = rolloutStatus(plan);
  const scheduled = scheduleStatus(ofRollout, plan);
  const status = withDrainedNodes(scheduled === null ? ofRollout : { ...scheduled, hasSchedule: true }, plan);

  const repair = repairAdvice(plan);
  if (repair === null) return status;
  return {
    ...status,
    standing: repair.hasFailed && plan.next.kind !== "stopped" ? "failed" : status.standing,
    detail: [status.detail, repair.detail].filter(Boolean).join("; "),
    advice: firstAdvice(plan.rollback?.advice ?? [], adviceWithRepair(plan.next, status.advice, repair)),
  };
}

/** A node that is out of service fails its role, even while a change of that role only waits for its stage or its hours. */
function withDrainedNodes(status: UnitStatus, { next, drained }: Pick<UnitPlan, "next" | "drained">): UnitStatus {
  const [first] = drained;
  if (first === undefined || next.kind === "start") return status;

  // The failure that has stopped a rollout does not say that its node is still drained.
  const isDescribed = next.kind !== "stopped" && status.quotedNodes?.includes(first.node) === true;
  const detail = isDescribed ? "" : `${abbreviateList(drained.map(({ node }) => node))}: ${first.detail}`;
  return {
    ...status,
    standing: next.kind === "stopped" ? status.standing : "failed",
    detail: [detail, status.detail].filter(Boolean).join("; "),
    // The waiting change may be the correction.
    advice: joinAdvice(status.advice, next.kind === "stopped" && next.hold === undefined ? [] : first.advice),
  };
}

/** Adds the schedule to the status of a recurring parcel's current round. Returns null if the schedule does not matter. */
function scheduleStatus(status: UnitStatus, plan: Pick<UnitPlan, "unit" | "held" | "nextRound">): UnitStatus | null {
  const { unit, held, nextRound } = plan;
  if (nextRound === undefined) return null;

  const { isDue, starts, obstacle, isAfterFinishedRound } = nextRound;
  const schedule = describeSchedule(plan);
  if (starts) return { standing: "scheduled", detail: schedule, advice: [RECONCILE] };
  if (isDue && obstacle !== null && isAfterFinishedRound)
    return { standing: "paused", detail: schedule, advice: obstacle.advice };

  if (held !== null && status.advice.length === 0) {
    const isPause = held.hold.signal === "pause";
    const advice: Advice = [endHoldStep(unit.id, held.hold)];
    // An operator may hold a parcel between rounds. That stops nothing until a round is due.
    if (isDue) return { standing: isPause ? "paused" : "canceled", detail: `${held.hold.detail}; ${schedule}`, advice };
    return { standing: "scheduled", detail: `${held.hold.detail}; ${schedule}`, advice };
  }

  const hasRound = (roundOf(unit)?.number ?? 0) > 0 && unit.targets.length > 0;
  if (!hasRound) return { standing: "scheduled", detail: schedule, advice: [] };
  return isDue ? { ...status, detail: [status.detail, schedule].filter(Boolean).join("; ") } : null;
}

/** What stops a rollout or closes a stage matters to more nodes than one repair does, unless that repair has failed. */
function adviceWithRepair(next: NextUnitAction, own: Advice, { advice, hasFailed }: RepairAdvice): Advice {
  if (next.kind === "stopped") return own;
  return next.kind === "waiting" && !hasFailed ? joinAdvice(own, advice) : firstAdvice(advice, own);
}

/** Moves the failed units to the front, because their way out matters more than an approval or a repair. */
export function failuresFirst<Status extends Pick<UnitStatus, "standing">>(
  units: readonly Status[],
): readonly Status[] {
  const hasFailed = ({ standing }: Status): boolean => standing === "failed";
  return [...units.filter(hasFailed), ...units.filter((unit) => !hasFailed(unit))];
}

/** Returns the status of the newest version alone. */
export function rolloutStatus({ unit, cells, next }: Pick<UnitPlan, "unit" | "cells" | "next">): UnitStatus {
  if (!unit.enforced) return { standing: "observed", detail: "", advice: [] };
  switch (next.kind) {
    case "start": {
      if (next.finishes !== undefined && next.finishes.hold.opens === undefined) {
        const { state, detail } = next.finishes.hold;
        const unfinished = `the change is unfinished on ${abbreviateList(next.waves.flat())}`;
        return { standing: stoppedAs(state), detail: `${detail}; ${unfinished}`, advice: [RECONCILE] };
      }
      const round = roundOf(unit)?.number;
      const detail = round === undefined ? BECAUSE[next.because] : `round ${round} is not finished`;
      return { standing: "due", detail, advice: [RECONCILE] };
    }
    case "stopped":
      return {
        standing: stoppedAs(next.state),
        detail: next.detail,
        advice: next.advice,
        quotedNodes: next.quotedNodes,
        isUnknown: next.isUnknown,
      };
    case "out-of-hours":
      return {
        standing: next.kind,
        detail: `goes on ${next.opens}, or now${unit.reboot === "never" ? "" : ", which may reboot nodes"}`,
        advice: next.advice,
      };
    case "waiting":
      if (next.stage !== undefined) return stageStatus(unit.id, next.stage);
      // The old node of a move waits for the new one, which says what it needs.
      if (
        isMoving(unit.id, next.on) &&
        cells.some((cell) => cell.state === "pending" && cell.reason === "data-missing")
      )
        return settled(
          unit.id,
          cells.filter(({ node }) => !next.nodes.includes(node)),
        );
      return {
        standing: next.on.length > 0 && next.on.every(awaitsPromotion) ? "staged" : "waiting",
        detail: `${waitsFor(next.on)}${besideNote(unit, next)}`,
        advice: firstAdvice(
          adviseSettingSecrets(blockerNames(next.on, "secret")),
          ...next.on.map(({ advice = [] }) => advice),
        ),
      };
    default:
      return settled(unit.id, cells);
  }
}

export function stageStatus(unit: string, { name, state, detail, blockers = [] }: UnitStage): UnitStatus {
  const promote: RolloutCommand = { do: "promote", unit };
  if (state !== "blocked")
    return { standing: "staged", detail: `${name} ${detail}`, advice: state === "approval" ? [promote] : [] };
  // The old node of a move blocks the stage too, but only until the new one has the data.
  const first = blockers.find((blocker) => blocker.advice !== undefined) ?? blockers[0];
  // Marking a node down does not open the stage, so it is no step here.
  const advice: Advice = [...(first ? unblock(first) : []), { ...promote, needsReason: true }];
  return { standing: "waiting", detail: `${name} ${detail}`, advice };
}

/** A stage that waits for a node opens once a run finds that node in order. */
function unblock({ node, problem, advice }: StageBlocker): Advice {
  if (advice !== undefined) return advice;
  if (problem === "down") return [{ do: "mark-up", node }];
  if (problem === "changed on the node")
    return [{ do: "apply", nodes: [node], ...discarding("undoes what was changed there") }];
  return problem === "only claimed" ? [] : afterRepairOf(node, [RECONCILE]);
}

/** Returns whether runs have nothing more to do for a unit in its current status. */
export function isSettledStatus({ standing }: Pick<UnitStatus, "standing">): boolean {
  return SETTLED.has(standing);
}

const SETTLED: ReadonlySet<UnitStatusCode> = new Set([
  "applied",
  "observed",
  "no-targets",
  "scheduled",
  "claimed",
  "drift",
  "down",
  "not-qualified",
]);

const BECAUSE: Readonly<Record<Extract<NextUnitAction, { kind: "start" }>["because"], string>> = {
  first: "not applied yet",
  changed: "desired state changed",
  joined: "not applied everywhere yet",
  heal: "to be checked and repaired",
  leaving: "to be taken off nodes that no longer declare it",
};

function stoppedAs(state: string): UnitStatusCode {
  if (state === "rolled_back") return "rolled-back";
  return state === "paused" || state === "canceled" ? state : "failed";
}

/**
 * Adds advice for a role whose removal waits for its replacement, which may fail because the old role is still there.
 */
function besideNote({ id, kind, targets }: Unit, { on, nodes }: Extract<NextUnitAction, { kind: "waiting" }>): string {
  const waiting = new Set(nodes);
  const isLeaving = targets.every(({ node, action }) => action === "release" || !waiting.has(node));
  if (kind !== "role" || !isLeaving || isMoving(id, on)) return "";
  return `; if both cannot run side by side, remove ${id} in a pull request of its own`;
}

function isMoving(unit: string, awaited: readonly Blocker[]): boolean {
  return awaited.every(({ kind, name }) => kind === "unit-elsewhere" && name === unit);
}

/** Describes what a unit waits for: other units, nodes that must recover, and missing secrets. */
function waitsFor(on: readonly Blocker[]): string {
  const units = blockerTexts(on.filter(namesUnit));
  const secrets = blockerNames(on, "secret");
  const others = blockerTexts(on.filter((entry) => !namesUnit(entry) && entry.kind !== "secret"));
  return [
    ...(units.length === 0 ? [] : [`${units.join(", ")} must come first`]),
    ...(secrets.length === 0 ? [] : [missingSecretsText(secrets)]),
    ...others.map((other) => `waits for ${other}`),
  ].join("; ");
}

/** Returns the status of a unit with no node to visit, taken from its most significant pending nodes. */
function settled(unit: string, cells: readonly BoardCell[]): UnitStatus {
  const pending = cells.filter((cell): cell is Pending => cell.state === "pending");
  const [first, ...others] = LEFT.flatMap((standing) => {
    const own = pending.filter(({ reason }) => (LEFT_BY[reason] ?? "due") === standing);
    return own.length === 0 ? [] : [{ standing, own }];
  });
  if (first !== undefined) {
    const more = others.map(({ standing, own }) => `${own.length} ${standing}`);
    const detail = [detailOf(first), ...more].join("; ");
    const quotedNodes = sharedDetail(first.own) === "" ? undefined : first.own.map(({ node }) => node);
    return { standing: first.standing, detail, advice: sharedAdvice(unit, first.own), quotedNodes };
  }

  const claimed = cells.filter(({ state }) => state === "claimed").map(({ node }) => node);
  if (claimed.length > 0)
    return { standing: "claimed", detail: `${abbreviateList(claimed)}: not verified`, advice: [] };
  if (cells.some(({ state }) => state === "applied")) return { standing: "applied", detail: "", advice: [] };
  return { standing: "no-targets", detail: cells.length === 0 ? "" : "every node declines it", advice: [] };
}

/** The statuses that pending nodes can give a unit, most significant first. */
const LEFT = [
  "failed",
  "drift",
  "due",
  "by-hand",
  "unsupported",
  "not-qualified",
  "silent",
  "down",
  "scheduled",
] as const satisfies readonly UnitStatusCode[];

const LEFT_BY: Partial<Record<PendingReason, (typeof LEFT)[number]>> = {
  failed: "failed",
  "proof-lost": "drift",
  unhealthy: "failed",
  drained: "failed",
  "stale-secret": "failed",
  "data-missing": "failed",
  "not-repeated": "drift",
  "missed-round": "scheduled",
  "by-hand": "by-hand",
  "unsupported-os": "unsupported",
  "not-qualified": "not-qualified",
  "cut-off": "silent",
  unreachable: "silent",
  "never-reported": "silent",
  stale: "silent",
  down: "down",
  disabled: "down",
};

function detailOf({ standing, own }: { readonly standing: UnitStatusCode; readonly own: readonly Pending[] }): string {
  const names = abbreviateList(own.map(({ node }) => node));
  const shared = sharedDetail(own);
  if (shared === "")
    return own.every(({ reason }) => reason === "data-missing") ? `${names}: they wait for data` : names;

  // Match the format of run output, as in `n1 unreachable: no route to host`.
  return standing === "silent" ? `${names} ${shared}` : `${names}: ${shared}`;
}

/** Returns the detail that all cells have, or an empty string. */
function sharedDetail(cells: readonly Pending[]): string {
  const [first = "", ...others] = new Set(cells.map(({ detail }) => detail));
  return others.length === 0 ? first : "";
}

/** Returns the advice of the first node, with one command for all nodes that need the same. */
function sharedAdvice(unit: string, cells: readonly Pending[]): Advice {
  const [first] = cells;
  if (first === undefined) return [];
  const key = adviceKey(first.advice, first.node);
  const alike = cells.filter(({ advice, node }) => adviceKey(advice, node) === key).map(({ node }) => node);
  return adviceForNodes(first.advice, alike, unit);
}
