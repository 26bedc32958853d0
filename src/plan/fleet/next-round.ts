import { nextWindowOpening } from "../../kit/hours.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { HoldReason, NodeTraits } from "../../strategies/contract.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import { describeFailure, describeRollback } from "../rollout/fold-rollout.ts";
import { unblockCommand } from "../rollout/fold-rollout-signal.ts";
import { recoveryCommands } from "../rollout/rolled-back.ts";
import type { Rollout, RolloutFailure } from "../rollout/rollout.ts";
import { claimedCanary, type UnverifiedNode, withApprovedClaims } from "./claimed-canary.ts";
import { unprovenCohorts, withCohortCanaries } from "./cohorts.ts";
import type { DueTarget, LeftOutTarget } from "./due-targets.ts";
import type { NextUnitAction, UnitPlan } from "./fleet-plan.ts";

/** The inputs for deciding what happens next with one unit. `cells` has the state of each target. */
export interface NextRoundInput extends Pick<UnitPlan, "unit" | "cells" | "rollout" | "held" | "proved" | "deployed"> {
  /** The due targets that no other unit or missing secret blocks. */
  readonly due: readonly DueTarget[];
  readonly leftOut: readonly LeftOutTarget[];
  /** The nodes that have this exact version of a role, but could not verify it. */
  readonly unverified?: readonly UnverifiedNode[];
  /** The nodes that have released this exact version. */
  readonly released: readonly NodeTraits[];
  /** The nodes already visited in this run, which are left for the next run. */
  readonly visited: ReadonlySet<string>;
  /** When a scheduled run may start more nodes, or null if it may now. */
  readonly opens: string | null;
  /** Whether a parcel that a stage already has may be repeated there without passing the stages again. */
  readonly restoresParcels?: boolean;
  /** Whether to use a single wave, as when an operator applies unmerged changes. */
  readonly atOnce: boolean;
  /** Returns the commands that help after these nodes failed, best first. */
  readonly remedies: (failed: readonly DueTarget[]) => readonly string[];
}

type Start = Extract<NextUnitAction, { kind: "start" }>;

/**
 * Decides what the next run does with a unit. The result is derived each time from signals, verified state and
 * failures.
 */
export function planNextRound(given: NextRoundInput): NextUnitAction {
  const situation = { ...given, proved: withApprovedClaims(given) };
  const { unit, rollout, held, visited } = situation;
  if (!unit.enforced) return { kind: "observe" };
  const due = situation.due.filter(({ candidate: { node } }) => rollout?.skipped.has(node) !== true);
  if (due.length === 0) return afterRollback(rollout) ?? settled(situation);
  if (unit.refusal !== null) return { kind: "stopped", state: "paused", ...unit.refusal };
  if (held !== null) return stopped(held, held.hold.detail, [unblockCommand(held)]);
  const failures = failuresOf(due, rollout);
  const { byShare = false } = strategy(unit.strategy);
  const unreachable = due.filter(
    (one) => isCutOff(one, visited) || (byShare && visited.has(one.candidate.node) && !failures.has(one)),
  );
  const isUnclear = [...failures.values()].some(({ outcome }) => stopsWholeRollout(outcome, unit));
  const isForced = rollout?.forced === true;
  const hold = isForced ? null : isUnclear ? "unproved" : holdOf([...failures.keys(), ...unreachable], situation);
  // A node that had this spec before needs no canary, and is stopped only by the failure threshold.
  const cohorts = unprovenCohorts(unit, situation.proved);
  const failedCohorts = new Set(
    [...failures.keys(), ...unreachable].flatMap(({ candidate }) => cohorts.get(candidate.node) ?? []),
  );
  const able = due
    .filter(
      ({ isOwn, candidate }) => isOwn || situation.atOnce || !failedCohorts.has(cohorts.get(candidate.node) ?? ""),
    )
    .filter((one) => !failures.has(one) && !one.candidate.unavailable && !visited.has(one.candidate.node))
    .filter(({ isOwn, because }) => hold === null || (hold === "unproved" && isOwn && because !== "leaving"));
  if (able.length > 0) return claimedCanary(situation) ?? unapproved(situation) ?? startInHours(situation, due, able);
  if (rollout !== null && failures.size > 0) {
    const words = [...failures.values()].slice(0, 3).map(describeFailure).join("; ");
    const detail =
      hold === "threshold" ? `${failures.size} nodes failed, more than failure_threshold: ${words}` : words;
    return stopped(rollout, detail, situation.remedies([...failures.keys()]));
  }
  if (rollout !== null && hold !== null) {
    const cutOff = unreachable.filter(({ isOpen }) => isOpen);
    // Nodes that were unreachable before anything was sent to them say nothing about the change.
    if (cutOff.length === 0) return waitingForUnreachable(situation, due, unreachable);
    const names = cutOff.map(({ candidate: { node } }) => node).join(", ");
    const detail = `${names} has not answered since the change started, which may have cut it off`;
    return stopped(rollout, detail, situation.remedies(unreachable));
  }
  return settled(situation);
}

function waitingForUnreachable(
  situation: NextRoundInput,
  due: readonly DueTarget[],
  unreachable: readonly DueTarget[],
): NextUnitAction {
  if (due.length === unreachable.length) return settled(situation);
  const names = unreachable.map(({ candidate }) => candidate.node);
  const detail = `${abbreviateList(names)} did not answer and was not changed; that exceeds failure_threshold, so the other nodes wait`;
  const hint = `rollcall rollout skip ${situation.unit.id} ${names.join(" ")} --reason "…"`;
  return { kind: "stopped", state: "paused", detail, hint };
}

/**
 * Returns whether an outcome stops the rollout regardless of the failure threshold. Unknown health needs an operator's
 * review.
 */
export function stopsWholeRollout(outcome: OutcomeCode, { policy }: Pick<Unit, "policy">): boolean {
  return outcome === "health-unknown" && policy.batch?.force !== true;
}

/** Stops a rolled-back unit. Main still declares it, so an operator must decide whether to apply it again. */
function afterRollback(rollout: Rollout | null): NextUnitAction | null {
  if (rollout === null || rollout.rolledBack === null) return null;
  const detail = `${describeRollback(rollout.rolledBack)}; main still declares it`;
  return { kind: "stopped", state: "rolled_back", detail, hint: recoveryCommands(rollout.unit).join(", or ") };
}

/** Returns when a scheduled run may start more nodes of a unit, or null if it may now. */
export function nextOpeningTime(unit: Unit, now: Date): string | null {
  const hours = rolloutHoursOf(unit);
  return hours === null ? null : nextWindowOpening(hours, now);
}

/** Returns the hours in which a scheduled run may start a unit, or null if there is no limit, as for safe changes. */
export function rolloutHoursOf({ risk, pace }: Pick<Unit, "risk" | "pace">): Unit["pace"]["hours"] {
  return risk === "safe" ? null : pace.hours;
}

/** Starts a wave if `rollout.hours` allows it. Visits that an earlier run left unfinished are completed at any time. */
function startInHours(
  situation: NextRoundInput,
  due: readonly DueTarget[],
  able: readonly DueTarget[],
): NextUnitAction {
  const { opens } = situation;
  const now = opens === null ? able : able.filter(({ isOpen }) => isOpen);
  if (opens === null || now.length > 0) return start(situation, due, now);
  return { kind: "out-of-hours", opens, nodes: able.map(({ candidate: { node } }) => node) };
}

/**
 * Pauses an upgrade after its canary if it needs approval, for example because the old version cannot read the new
 * data.
 */
function unapproved({ unit, rollout, proved }: NextRoundInput): NextUnitAction | null {
  const { batch } = unit.policy;
  if (batch?.approval !== true || rollout === null || rollout.approved || rollout.rolledBack !== null) return null;
  if (proved.length < batch.canaries) return null;
  const detail = `the canary ${proved.map(({ node }) => node).join(", ")} has it; the others wait for an approval`;
  const commands = [`rollcall rollout approve-canary ${unit.id}`, `rollcall rollout rollback ${unit.id}`];
  return { kind: "stopped", state: "paused", detail, hint: commands.join(", or ") };
}

/** Returns why these failures block other nodes, or null. Applies and releases are evaluated separately. */
function holdOf(inTheWay: readonly DueTarget[], { unit, proved, released, atOnce }: NextRoundInput): HoldReason | null {
  if (atOnce) return null;
  const { holds } = strategy(unit.strategy);
  const of = (isLeaving: boolean) =>
    inTheWay.filter(({ because }) => (because === "leaving") === isLeaving).map(({ candidate }) => candidate);
  return holds(of(false), proved, unit.policy) ?? holds(of(true), released, unit.policy);
}

/** Returns the failures since the last `retry` that concern exactly the version now due. */
function failuresOf(due: readonly DueTarget[], rollout: Rollout | null): ReadonlyMap<DueTarget, RolloutFailure> {
  return new Map(
    due.flatMap((one) => {
      const failure = rollout?.failures.get(one.candidate.node);
      return failure?.digest === one.candidate.digest ? [[one, failure] as const] : [];
    }),
  );
}

/**
 * Returns whether a node stopped answering during this change. The change may be the cause, so marking the node as down
 * does not clear this.
 */
function isCutOff({ candidate: { node, unavailable }, isOpen }: DueTarget, visited: ReadonlySet<string>): boolean {
  return isOpen && (unavailable || visited.has(node));
}

/** Forms the next round of waves. Applies come before releases, and neither serves as a canary for the other. */
function start(situation: NextRoundInput, due: readonly DueTarget[], able: readonly DueTarget[]): Start {
  const { unit, rollout, leftOut } = situation;
  const isAble = new Set(able);
  const [coming, leaving] = [false, true].map((isLeaving) =>
    due.filter((one) => (one.because === "leaving") === isLeaving && (one.candidate.unavailable || isAble.has(one))),
  ) as [DueTarget[], DueTarget[]];
  const isLeaving = able.every(({ because }) => because === "leaving");
  const now = isLeaving ? leaving : coming;
  const name = rollout?.forced === true || situation.atOnce ? "safe" : unit.strategy;
  const { waves: first, reasons } = wavesOf(situation, now, { name, isLeaving });
  const last = isLeaving || leaving.length === 0 ? [] : wavesOf(situation, leaving, { name, isLeaving: true }).waves;
  const waves = [...openFirst(first, now, situation), ...last].filter((wave) => wave.length > 0);
  const inWaves = new Set(waves.flat());
  const targets = [...now, ...(isLeaving ? [] : leaving)].flatMap(({ candidate: { node, action, digest } }) =>
    inWaves.has(node) ? { node, action, digest } : [],
  );
  const because = becauseOf(now, rollout);
  return { kind: "start", round: (rollout?.round ?? 0) + 1, strategy: name, waves, reasons, targets, leftOut, because };
}

/** Forms the waves for due targets. Nodes that had this same spec before need no canary and go first. */
function wavesOf(
  { unit, proved, released }: NextRoundInput,
  now: readonly DueTarget[],
  { name, isLeaving }: { readonly name: Start["strategy"]; readonly isLeaving: boolean },
): Pick<Start, "waves" | "reasons"> {
  const goesFirst = ({ isOwn, candidate }: DueTarget): boolean => !isLeaving && isOwn && !candidate.unavailable;
  const own = now.filter(goesFirst);
  const others = now.filter((one) => !goesFirst(one)).map(({ candidate }) => candidate);
  const input = { policy: unit.policy, others: othersOf(unit, now, proved) };
  if (others.every(({ unavailable }) => unavailable)) {
    const alone = strategy("safe").waves({ ...input, candidates: now.map(({ candidate }) => candidate), proved: [] });
    return { ...alone, reasons: { ...alone.reasons, canary: "none needed, these nodes had this version before" } };
  }
  const proofs = isLeaving ? released : [...proved, ...own.map(({ candidate }) => candidate)];
  const { waves: formed, reasons } = strategy(name).waves({ ...input, candidates: others, proved: proofs });
  const waves =
    name === "safe"
      ? formed
      : withCohortCanaries(formed, unprovenCohorts(unit, proofs), unit.policy.concurrent ? 2 : 1);
  const first = own.map(({ candidate: { node } }) => node).sort();
  if (isLeaving && unit.reversible)
    return {
      waves,
      reasons: { ...reasons, canary: "none, a rollback takes a quarter of each class at a time", warnings: [] },
    };
  const shownReasons =
    name === unit.strategy ? reasons : { ...reasons, canary: "none, an operator applies it everywhere at once" };
  return { waves: first.length === 0 ? waves : [first, ...waves], reasons: shownReasons };
}

function othersOf({ targets }: Unit, now: readonly DueTarget[], proved: readonly NodeTraits[]): readonly NodeTraits[] {
  const known = new Set([...now.map(({ candidate }) => candidate), ...proved].map(({ node }) => node));
  return targets.filter(({ node, action }) => action === "converge" && !known.has(node));
}

function becauseOf(due: readonly DueTarget[], rollout: Rollout | null): Start["because"] {
  const kinds = new Set(due.map(({ because }) => because));
  if (kinds.has("changed")) return rollout === null ? "first" : "changed";
  if (kinds.has("joined")) return rollout === null ? "first" : "joined";
  return kinds.has("leaving") ? "leaving" : "heal";
}

/**
 * Returns the result when no node can be visited. It counts as success only if the unit is applied somewhere or has no
 * targets.
 */
function settled({ unit, cells }: NextRoundInput): NextUnitAction {
  if (unit.targets.length === 0 || cells.some(({ state }) => state === "applied")) return { kind: "nothing" };
  const counts = new Map<string, number>();
  for (const cell of cells) {
    const word = cell.state === "pending" ? cell.reason : cell.state === "claimed" ? "claimed" : "declined";
    counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  const words = [...counts].map(([word, count]) => `${count} ${word}`).sort();
  return { kind: "no-node", detail: `no node can take it now: ${words.join(", ")}` };
}

function stopped({ state }: Rollout, detail: string, commands: readonly string[]): NextUnitAction {
  return { kind: "stopped", state, detail, hint: commands.join(", or ") };
}

/**
 * Moves nodes that the change may have cut off into a wave before all others, if their failure would block the rollout.
 */
function openFirst(waves: Start["waves"], now: readonly DueTarget[], situation: NextRoundInput): Start["waves"] {
  const open = now.filter(({ isOpen }) => isOpen);
  const hasCanaryWave = situation.proved.length === 0 && situation.unit.strategy !== "safe";
  if (hasCanaryWave || situation.rollout?.forced === true || holdOf(open, situation) === null) return waves;
  const names = new Set(open.map(({ candidate: { node } }) => node));
  const first = waves.flat().filter((node) => names.has(node));
  return [first, ...waves.map((wave) => wave.filter((node) => !names.has(node)))].filter((wave) => wave.length > 0);
}
