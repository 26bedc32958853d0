import type { DesiredState } from "../../desired/desired-state.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import { parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { type RepairAdvice, repairAdvice } from "../deployed/repairs.ts";
import { describeSchedule } from "../rounds/describe-schedule.ts";
import type { BoardCell, PendingReason } from "../status/cell.ts";
import { missingSecretsText } from "../status/missing-secrets.ts";
import type { FleetPlan, NextUnitAction, UnitPlan, UnitStage } from "./fleet-plan.ts";
import { planFleet } from "./planner.ts";

/** A unit's status and next step. Every output prints these values unchanged, so that all outputs agree. */
export interface UnitStatus {
  readonly standing: UnitStatusCode;
  /** One line with the reason and the affected nodes, or an empty string. */
  readonly detail: string;
  /** The next command, or alternatives joined by ", or ". Empty if no command is needed or would help. */
  readonly hint: string;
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
    "unit" | "cells" | "next" | "held" | "deployed" | "repairs" | "repairsOnRequest" | "drained" | "nextRound"
  >,
): UnitStatus {
  const status = withDrainedNodes(withScheduleStatus(rolloutStatus(plan), plan), plan);
  const repair = repairAdvice(plan);
  if (repair === null) return status;
  return {
    standing: repair.hasFailed && plan.next.kind !== "stopped" ? "failed" : status.standing,
    detail: [status.detail, repair.detail].filter(Boolean).join("; "),
    hint: hintWithRepair(plan.next, status.hint, repair),
  };
}

/** A node that is out of service fails its role, even while a change of that role only waits for its stage or its hours. */
function withDrainedNodes(status: UnitStatus, { next, drained }: Pick<UnitPlan, "next" | "drained">): UnitStatus {
  const [first] = drained;
  if (first === undefined || next.kind === "start") return status;
  const detail = status.detail.includes(first.detail)
    ? ""
    : `${abbreviateList(drained.map(({ node }) => node))}: ${first.detail}`;
  return {
    standing: next.kind === "stopped" ? status.standing : "failed",
    detail: [detail, status.detail].filter(Boolean).join("; "),
    // The waiting change may be the correction.
    hint: [...new Set([status.hint, next.kind === "stopped" && next.hold === undefined ? "" : first.hint])]
      .filter(Boolean)
      .join(", or "),
  };
}

/** Adds the schedule to the status of a recurring parcel's current round. Other units keep their status. */
function withScheduleStatus(status: UnitStatus, plan: Pick<UnitPlan, "unit" | "held" | "nextRound">): UnitStatus {
  const { unit, held, nextRound } = plan;
  if (nextRound === undefined) return status;
  const { isDue, starts, obstacle, isAfterFinishedRound } = nextRound;
  const schedule = describeSchedule(plan);
  if (starts) return { standing: "scheduled", detail: schedule, hint: "rollcall reconcile" };
  if (isDue && obstacle !== null && isAfterFinishedRound)
    return { standing: "paused", detail: schedule, hint: obstacle.hint };
  if (held !== null && status.hint === "") {
    const isPause = held.hold.signal === "pause";
    const hint = `rollcall rollout ${isPause ? "resume" : "start"} ${unit.id}`;
    // An operator may hold a parcel between rounds. That stops nothing until a round is due.
    if (isDue) return { standing: isPause ? "paused" : "canceled", detail: `${held.hold.detail}; ${schedule}`, hint };
    return { standing: "scheduled", detail: `${held.hold.detail}; ${schedule}`, hint };
  }
  const hasRound = (unit.recurrence?.round?.number ?? 0) > 0 && unit.targets.length > 0;
  if (!hasRound) return { standing: "scheduled", detail: schedule, hint: "" };
  return isDue ? { ...status, detail: [status.detail, schedule].filter(Boolean).join("; ") } : status;
}

/** What stops a rollout or closes a stage matters to more nodes than one repair does, unless that repair has failed. */
function hintWithRepair(next: NextUnitAction, own: string, { hint, hasFailed }: RepairAdvice): string {
  if (next.kind === "stopped") return own;
  return next.kind === "waiting" && !hasFailed ? [...new Set([own, hint])].filter(Boolean).join(", or ") : hint || own;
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
  if (!unit.enforced) return { standing: "observed", detail: "", hint: "" };
  switch (next.kind) {
    case "start": {
      if (next.finishes !== undefined && next.finishes.hold.opens === undefined) {
        const { state, detail } = next.finishes.hold;
        const unfinished = `the change is unfinished on ${abbreviateList(next.waves.flat())}`;
        return { standing: stoppedAs(state), detail: `${detail}; ${unfinished}`, hint: "rollcall reconcile" };
      }
      const round = unit.recurrence?.round?.number;
      const detail = round === undefined ? BECAUSE[next.because] : `round ${round} is not finished`;
      return { standing: "due", detail, hint: "rollcall reconcile" };
    }
    case "stopped":
      return { standing: stoppedAs(next.state), detail: next.detail, hint: next.hint };
    case "out-of-hours":
      return {
        standing: next.kind,
        detail: `goes on ${next.opens}, or now${unit.reboot === "never" ? "" : ", which may reboot nodes"}`,
        hint: next.hint,
      };
    case "waiting":
      if (next.stage !== undefined) return stageStatus(unit.id, next.stage);
      return { standing: "waiting", detail: `${waitsFor(next.on, unit)}${besideNote(unit, next)}`, hint: "" };
    default:
      return settled(unit.id, cells);
  }
}

function stageStatus(unit: string, { name, state, detail, blockers = [] }: UnitStage): UnitStatus {
  const promote = `rollcall rollout promote ${unit}`;
  if (state !== "blocked")
    return { standing: "staged", detail: `${name} ${detail}`, hint: state === "approval" ? promote : "" };
  // Marking a node down does not open the stage, so it is no step here.
  const steps = [...blockers.slice(0, 1).flatMap(unblock), `${promote} --reason "…"`];
  return { standing: "waiting", detail: `${name} ${detail}`, hint: steps.join(", or ") };
}

/** A stage that waits for a node opens once a run finds that node in order. */
function unblock({ node, problem }: NonNullable<UnitStage["blockers"]>[number]): readonly string[] {
  if (problem === "down") return [`rollcall node up ${node}`];
  if (problem === "changed on the node") return [`rollcall apply ${node}`];
  return problem === "only claimed" ? [] : [`repair ${node}, then rollcall reconcile`];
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
  leaving: "to be released from nodes that no longer declare it",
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
  const isMoving = on.every((one) => one.startsWith(`${id} on `));
  if (kind !== "role" || !isLeaving || isMoving) return "";
  return `; if both cannot run side by side, remove ${id} in a pull request of its own`;
}

/** Describes what a unit waits for: other units, nodes that must recover, and missing secrets. */
function waitsFor(on: readonly string[], unit: Unit): string {
  const units = on.filter((one) => parseUnit(one) !== undefined);
  const secrets = on.filter((one) => unit.secrets.includes(one));
  const others = on.filter((one) => !units.includes(one) && !secrets.includes(one));
  return [
    ...(units.length === 0 ? [] : [`${units.join(", ")} must come first`]),
    ...(secrets.length === 0 ? [] : [missingSecretsText(secrets)]),
    ...others.map((one) => `waits for ${one}`),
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
    return { standing: first.standing, detail, hint: hintOf(unit, first.own) };
  }
  const claimed = cells.filter(({ state }) => state === "claimed").map(({ node }) => node);
  if (claimed.length > 0) return { standing: "claimed", detail: `${abbreviateList(claimed)}: not verified`, hint: "" };
  if (cells.some(({ state }) => state === "applied")) return { standing: "applied", detail: "", hint: "" };
  return { standing: "no-targets", detail: cells.length === 0 ? "" : "every node declines it", hint: "" };
}

/** The statuses that pending nodes can give a unit, most significant first. */
const LEFT = [
  "failed",
  "drift",
  "due",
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
  "not-repeated": "drift",
  "missed-round": "scheduled",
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
  const [only = "", ...others] = new Set(own.map(({ detail }) => detail));
  if (others.length > 0 || only === "") return names;
  // Match the format of run output, as in `n1 unreachable: no route to host`.
  return standing === "silent" ? `${names} ${only}` : `${names}: ${only}`;
}

/** Combines the hints of several nodes into one command if they differ only in the node name. */
function hintOf(unit: string, cells: readonly Pending[]): string {
  const [{ node, hint } = { node: "", hint: "" }] = cells;
  if (cells.length === 1 || !hint.endsWith(` ${node}`)) return hint;
  const head = hint.slice(0, -node.length - 1);
  const alike = cells.filter((cell) => cell.hint === `${head} ${cell.node}`);
  return buildNodeListCommand(
    head,
    alike.map((cell) => cell.node),
    unit,
  );
}

/** Builds a runnable command for several nodes. `head` is the command without the node names. */
export function buildNodeListCommand(head: string, nodes: readonly string[], unit: string): string {
  // `node show` accepts only one node.
  if (head.split(" ")[1] === "node") return `${head} ${nodes[0]}`;
  if (nodes.length <= MAX_NAMED) return [head, ...nodes].join(" ");
  return head.endsWith(` ${unit}`) ? head : `${head} --unit ${unit}`;
}

const MAX_NAMED = 8;
