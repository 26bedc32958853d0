import type { DesiredState } from "../../desired/desired-state.ts";
import { compareText, isLater } from "../../kit/compare-text.ts";
import { writeAgingLists } from "../../model/aging/aging-facts.ts";
import { isLeftToNextRun } from "../../model/combine-advice.ts";
import type { Board, BoardUnit } from "../../model/document/board.ts";
import { RECONCILE } from "../../model/next-step.ts";
import { activeFreeze } from "../../observed/freeze.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isRecurring, storedKindOf } from "../../units/unit-predicates.ts";
import { groupStatuses } from "../groups/group-status.ts";
import { FINAL_ROLLOUT_STATES, type Rollout } from "../rollout/rollout.ts";
import { currentWarnings } from "../rollout/summarize-rollout.ts";
import { describeSchedule } from "../rounds/describe-schedule.ts";
import { type AgingStatus, agingStatuses } from "../status/aging-status.ts";
import type { BoardCell } from "../status/cell.ts";
import { withNotes } from "../status/pending-details.ts";
import { upgradeOfUnit } from "../upgrades/upgrade-of-unit.ts";
import { blockerTexts } from "./blocker.ts";
import { overridesOf, type UnitPlan } from "./fleet-plan.ts";
import { currentPlan, rolloutStatus, unitStatus } from "./unit-status.ts";
import { unreachableNodes } from "./unreachable-nodes.ts";

/** Builds the board: the current state of every unit on each of its target nodes. */
export function boardOf(
  state: DesiredState,
  observedState: ObservedState,
  now: Date,
  desired: Board["desired"],
): Board {
  const plan = currentPlan(state, observedState, now);
  const freeze = activeFreeze(observedState, now);
  const reports = state.nodes.flatMap(
    ({ name, inactive }) => (inactive === undefined && observedState.reports.get(name)) || [],
  );
  const aging = Map.groupBy(agingStatuses(reports, now), ({ unit }) => unit);

  return {
    generation: plan.generation,
    desired,
    at: null,
    observed: { commit: observedState.commit, read_at: lastAnswer(observedState), unsigned: false },
    ...(freeze !== null && { freeze }),
    units: plan.units
      .filter(({ unit }) => unit.targets.length > 0 || isRecurring(unit))
      .map((plan) => unitOf(plan, aging.get(plan.unit.id) ?? [], state)),
    ...groupsOf(plan.units),
    ...servicesOf(state, observedState),
    silent: unreachableNodes(state.nodes, observedState.heartbeats, state, plan.units, now).map((node) => ({
      ...node,
      behind: [...node.behind],
    })),
    damaged: observedState.damaged.map(({ path, message }) => ({ path, message })),
  };
}

/**
 * Returns the board's exit code: 0 if every unit is applied, 1 if a target is pending or claimed or nothing is applied
 * at all, and 4 if all is applied but a node has been unreachable too long. Units that are only observed or declined
 * everywhere do not count.
 */
export function boardExitCode({ units, silent }: Board): 0 | 1 | 4 {
  const counted = units.filter(countsOnBoard);
  const isEmpty = counted.length === 0 && !units.some(({ standing }) => standing === "scheduled");
  if (isEmpty || counted.some(({ behind }) => behind)) return 1;
  return silent.some(({ reason }) => reason !== "unreachable") ? 4 : 0;
}

export function countsOnBoard({ standing, targets, behind }: BoardUnit): boolean {
  if (standing === "scheduled") return targets > 0 || behind;
  return standing !== "observed" && standing !== "no-targets";
}

function groupsOf(plans: readonly UnitPlan[]): Pick<Board, "groups"> {
  const groups = [...groupStatuses(plans).values()].map(({ id, state, failure_policy, components }) => ({
    id,
    state,
    failure_policy,
    order: components.map(({ unit }) => unit),
  }));
  return groups.length === 0 ? {} : { groups };
}

function servicesOf({ nodes }: DesiredState, { reports }: ObservedState): Pick<Board, "services"> {
  const running = nodes.flatMap(({ name, profiles, inactive }) =>
    profiles.flatMap((profile) => {
      const version = reports.get(name)?.versions?.[profile];
      return version === undefined || inactive !== undefined ? [] : { profile, version, node: name };
    }),
  );
  const alike = Map.groupBy(running, ({ profile, version }) => `${profile} ${version}`);
  const services = [...alike]
    .toSorted(([a], [b]) => compareText(a, b))
    .flatMap(([, those]) =>
      those.slice(0, 1).map(({ profile, version }) => ({ profile, version, nodes: those.map(({ node }) => node) })),
    );
  return services.length === 0 ? {} : { services };
}

function unitOf(plan: UnitPlan, aging: readonly AgingStatus[], state: DesiredState): BoardUnit {
  const { unit, cells, rollout, next, packageLists = [] } = plan;
  const applied = only(cells, "applied");
  const claimed = only(cells, "claimed");
  const pending = only(cells, "pending");
  const grade = (wanted: string): number => applied.filter((cell) => cell.grade === wanted).length;

  const upgrade = upgradeOfUnit(unit.id, state);
  const { standing, detail, advice } = unitStatus(plan);
  const why = plan.deployed.length === 0 ? detail : rolloutStatus(plan).detail;
  const waves = new Map(
    next.kind === "start" ? next.waves.flatMap((names, at) => names.map((name) => [name, at])) : [],
  );

  return {
    unit: unit.id,
    kind: storedKindOf(unit),
    title: unit.title,
    version: unit.version,
    ...(upgrade && { upgrade }),
    digest: unit.digest,
    enforced: unit.enforced,
    standing,
    behind: pending.length > 0 || claimed.length > 0 || plan.nextRound?.isDue === true,
    ...scheduleOf(plan),
    targets: cells.length,
    applied: applied.map(({ node }) => node),
    claimed: claimed.map(({ node }) => node),
    pending: pending.map((cell) =>
      pendingOf(behindGate(cell, next), { next, rollout: plan.held ?? rollout }, why, waves.get(cell.node)),
    ),
    not_for_me: only(cells, "not-for-me").map(({ node, reason, by }) => ({ node, reason, by })),
    grades: { transition: grade("transition"), "already-true": grade("already-true") },
    oldest_read: applied.map(({ lastRead }) => lastRead).reduce(earlier, null),
    claims: claimed.map(({ node, note, by, at }) => ({ node, note, by, at })),
    rollout: rollout === null ? null : rolloutOf(rollout),
    next: { kind: next.kind, detail, advice, waiting_on: next.kind === "waiting" ? blockerTexts(next.on) : [] },
    warnings: warningsOf(plan),
    ...(packageLists.length > 0 && {
      packages: packageLists.map(({ title, entries }) => ({ title, entries: [...entries] })),
    }),
    ...writeAgingLists(aging, ({ node, name, details, overdue }) => ({ node, name, ...details, overdue })),
    escapes: overridesOf(plan),
    ignored: (rollout?.ignored ?? []).map(({ event, why }) => ({ event, why })),
  };
}

function scheduleOf(plan: UnitPlan): Pick<BoardUnit, "schedule"> {
  const { unit, nextRound } = plan;
  if (!isRecurring(unit) || nextRound === undefined) return {};

  const { schedule, round } = unit.recurrence;
  const current = round === null || round.number === 0 ? null : round;
  return {
    schedule: {
      repeat: schedule.text,
      round: current?.number ?? null,
      started_at: current?.startedAt ?? null,
      next_at: nextRound.at,
      overdue: nextRound.isDue && !nextRound.starts,
      detail: describeSchedule(plan),
    },
  };
}

type PendingCell = Extract<BoardCell, { state: "pending" }>;

/** Shows a new node in a closed stage as due rather than unreachable, since no run has tried to contact it. */
function behindGate(cell: PendingCell, next: UnitPlan["next"]): PendingCell {
  const isUntried = next.kind === "waiting" && next.stage !== undefined && cell.reason === "never-reported";
  return isUntried ? { ...cell, reason: "due", advice: [RECONCILE] } : cell;
}

/** Builds a pending node's board entry, omitting reasons and advice that are already shown for the whole unit. */
function pendingOf(
  { node, reason, since, detail, ownDetail, shortDetail, advice }: PendingCell,
  { next, rollout }: Pick<UnitPlan, "next" | "rollout">,
  why: string,
  wave: number | undefined,
): BoardUnit["pending"][number] {
  if (next.kind === "waiting" && isLeftToNextRun(advice)) return { node, reason, since, detail: why, advice: [] };
  if (next.kind === "start" && wave !== undefined) {
    // Other nodes have failed, but this node does not depend on their success.
    const isDue = reason === "paused" || reason === "due";
    const isLater = wave > 0 && rollout?.state === "running";
    const wait = isLater ? `waits for wave ${wave + 1} of ${next.waves.length}` : "";
    const details = isDue ? { detail: wait } : withNotes({ detail, shortDetail }, "", wait);
    const shownReason = isDue ? (isLater ? "waiting" : "due") : reason;
    return { node, reason: shownReason, since, ...details, advice: [RECONCILE] };
  }
  if (next.kind !== "stopped" || rollout === null) return { node, reason, since, detail, shortDetail, advice };

  // Without an operator's hold, a paused node is only waiting for other nodes to be verified.
  const isLater = reason === "paused" && rollout.hold === null;
  return { node, reason: isLater ? "waiting" : reason, since, detail: ownDetail ?? detail, shortDetail, advice: [] };
}

function only<State extends BoardCell["state"]>(
  cells: readonly BoardCell[],
  state: State,
): readonly Extract<BoardCell, { readonly state: State }>[] {
  return cells.filter((cell): cell is Extract<BoardCell, { readonly state: State }> => cell.state === state);
}

function rolloutOf(rollout: Rollout): BoardUnit["rollout"] {
  const { id, round, strategy, state, reason, wave, waves } = rollout;
  return { id, round, strategy, state, reason, wave, waves: waves.length };
}

/** Returns the warnings about current or upcoming waves. Those of a finished rollout are dropped. */
function warningsOf({ next, rollout, stages }: UnitPlan): string[] {
  const standing =
    rollout !== null && !FINAL_ROLLOUT_STATES.has(rollout.state)
      ? { ...rollout.reasons, warnings: currentWarnings(rollout) }
      : null;
  const reasons = next.kind === "start" ? next.reasons : standing;
  if (reasons === null) return [];
  const { missing, why } = reasons.second_canary;
  // Each stage has its own canaries, and one with a single node cannot have a second.
  const [canary] = (next.kind === "start" ? next.waves : (rollout?.waves ?? [])).flat();
  const isAlone = stages.some(({ nodes }) => nodes.length === 1 && nodes[0] === canary);
  return [...(missing && !isAlone ? [`no second canary: ${why}`] : []), ...reasons.warnings];
}

function lastAnswer({ heartbeats }: ObservedState): string | null {
  return [...heartbeats.values()].map(({ observed_at }) => observed_at).reduce(later, null);
}

function earlier(a: string | null, b: string | null): string | null {
  if (a === null || b === null) return a ?? b;
  return isLater(a, b) ? b : a;
}

function later(a: string | null, b: string | null): string | null {
  if (a === null || b === null) return a ?? b;
  return isLater(a, b) ? a : b;
}
