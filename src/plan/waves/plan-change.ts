import { abbreviateList, plural } from "../../kit/text.ts";
import type { Advice, NextStep } from "../../model/next-step.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel, isUpgradeStep } from "../../units/unit-predicates.ts";
import type { DueTarget } from "../fleet/due-targets.ts";
import type { NextUnitAction, UnitPlan } from "../fleet/fleet-plan.ts";
import { describeFailure, describeRollback } from "../rollout/fold-rollout.ts";
import { recoveryAdvice, rollBackStep } from "../rollout/rolled-back.ts";
import type { Rollout, RolloutFailure } from "../rollout/rollout.ts";
import { claimedCanary, listAcceptedCanaries, type UnverifiedNode } from "./claimed-canary.ts";
import { unprovenCohorts } from "./cohorts.ts";
import type { WaveFleet, WaveRequest } from "./form-waves.ts";
import { failureHold, formWaves } from "./form-waves.ts";
import type { Hold } from "./hold.ts";
import { heldBy } from "./holds.ts";

/** The inputs for deciding what happens next with one unit. `due` has the targets that no other unit or secret blocks. */
export interface ChangeInput extends WaveRequest, Pick<UnitPlan, "cells" | "deployed"> {
  readonly hold: Hold | null;
  /** The nodes that have this exact version of a role, but could not verify it. */
  readonly unverified?: readonly UnverifiedNode[];
  /** The nodes of all stages that have had an upgrade which needs an approval. */
  readonly upgraded?: readonly string[];
  /** The nodes already visited in this run, which are left for the next run. */
  readonly visited: ReadonlySet<string>;
  /** Returns the commands that help after these nodes failed, best first. */
  readonly remedies: (failed: readonly DueTarget[]) => Advice;
}

/**
 * Decides what the next run does with a unit. The result is derived each time from signals, verified state and
 * failures.
 */
export function planChange(given: ChangeInput, fleet: WaveFleet): NextUnitAction {
  const situation = { ...given, proved: listAcceptedCanaries(given) };
  const { unit, rollout } = situation;
  if (!unit.enforced) return { kind: "observe" };

  const due = situation.due.filter(({ candidate: { node } }) => rollout?.skipped.has(node) !== true);
  if (due.length === 0) return afterRollback(situation) ?? settled(situation);
  if (isParcel(unit) && unit.refusal !== null) return { kind: "stopped", state: "paused", ...unit.refusal };
  if (given.hold === null || given.hold.postpones) return planDueTargets(situation, due, fleet);

  // A damaged log does not say reliably which visits are unfinished.
  const next = given.hold.kind === "damaged-log" ? null : planDueTargets(situation, due, fleet);
  return next?.kind === "start" ? next : heldBy(given.hold, []);
}

function planDueTargets(situation: ChangeInput, due: readonly DueTarget[], fleet: WaveFleet): NextUnitAction {
  const { unit, rollout, visited } = situation;
  const failures = failuresOf(due, rollout);
  const { byShare = false } = strategy(unit.strategy);
  const unreachable = due.filter(
    (target) => isCutOff(target, visited) || (byShare && visited.has(target.candidate.node) && !failures.has(target)),
  );

  const isUnclear = [...failures.values()].some(
    ({ outcome, cause }) => stopsWholeRollout(outcome, unit) || cause.kind === "witness",
  );
  const isForced = rollout?.forced === true && !unit.policy.stopsAtFailure;
  const hold = isForced ? null : isUnclear ? "unproved" : failureHold([...failures.keys(), ...unreachable], situation);

  // A node that had this spec before needs no canary, and is stopped only by the failure threshold.
  const cohorts = unprovenCohorts(unit, situation.proved);
  const failedCohorts = new Set(
    [...failures.keys(), ...unreachable].flatMap(({ candidate }) => cohorts.get(candidate.node) ?? []),
  );

  const able = due
    .filter(
      ({ isOwn, candidate }) => isOwn || situation.atOnce || !failedCohorts.has(cohorts.get(candidate.node) ?? ""),
    )
    .filter((target) => !failures.has(target) && !target.candidate.unavailable && !visited.has(target.candidate.node))
    .filter(({ isOwn, because }) => hold === null || (hold === "unproved" && isOwn && because !== "leaving"));
  if (able.length > 0) return claimedCanary(situation) ?? start(situation, due, able, fleet);

  if (rollout !== null && failures.size > 0) {
    const quoted = [...failures.values()].slice(0, 3);
    const words = quoted.map(describeFailure).join("; ");
    const detail =
      hold === "threshold" && !unit.policy.stopsAtFailure
        ? `${plural(failures.size, "node")} failed, more than failure_threshold: ${words}`
        : words;
    const advice = situation.remedies([...failures.keys()]);
    return { kind: "stopped", state: rollout.state, detail, advice, quotedNodes: quoted.map(({ node }) => node) };
  }

  if (rollout !== null && hold !== null) {
    const cutOff = unreachable.filter(({ isOpen }) => isOpen);
    // Nodes that were unreachable before anything was sent to them say nothing about the change.
    if (cutOff.length === 0) return waitingForUnreachable(situation, due, unreachable);
    const names = cutOff.map(({ candidate: { node } }) => node).join(", ");
    const detail = `${names} has not answered since the change started, which may have cut it off`;
    return { kind: "stopped", state: rollout.state, detail, advice: situation.remedies(unreachable), isUnknown: true };
  }
  return settled(situation);
}

function waitingForUnreachable(
  situation: ChangeInput,
  due: readonly DueTarget[],
  unreachable: readonly DueTarget[],
): NextUnitAction {
  if (due.length === unreachable.length) return settled(situation);
  const names = unreachable.map(({ candidate }) => candidate.node);
  const detail = `${abbreviateList(names)} did not answer and was not changed; that exceeds failure_threshold, so the other nodes wait`;
  const advice: Advice = [{ do: "skip", unit: situation.unit.id, nodes: names, needsReason: true }];
  return { kind: "stopped", state: "paused", detail, advice };
}

/**
 * Returns whether an outcome stops the rollout regardless of the failure threshold. Unknown health needs an operator's
 * review.
 */
export function stopsWholeRollout(outcome: OutcomeCode, { policy }: Pick<Unit, "policy">): boolean {
  return outcome === "health-unknown" && policy.batch?.force !== true;
}

/** Stops a rolled-back unit. Main still declares it, so an operator must decide whether to apply it again. */
function afterRollback({ unit, rollout, cells }: ChangeInput): NextUnitAction | null {
  if (rollout === null || rollout.rolledBack === null) return null;

  const left = cells.filter(({ state }) => state === "applied" || state === "claimed").map(({ node }) => node);
  const stays = left.length === 0 ? "" : `; it stays on ${abbreviateList(left)}`;
  const detail = `${describeRollback(rollout.rolledBack)}${stays}; main still declares it`;
  return { kind: "stopped", state: "rolled_back", detail, advice: recoveryAdvice(unit) };
}

/** Forms the waves. During a hold, they have only the visits that an earlier run left unfinished. */
function start(
  situation: ChangeInput,
  due: readonly DueTarget[],
  able: readonly DueTarget[],
  fleet: WaveFleet,
): NextUnitAction {
  const { hold } = situation;
  const approved = able.filter((target) => !needsApproval(target, situation));
  if (approved.length === 0) return unapproved(situation);

  const now = new Set(approved.filter((target) => hold === null || isUnfinished(target, situation)));
  if (hold !== null && now.size === 0) return heldBy(hold, nodesOf(approved));

  const next = formWaves(
    { ...situation, due: due.filter((target) => target.candidate.unavailable || now.has(target)) },
    fleet,
  );
  if (hold === null || next.kind !== "start") return next;

  const onlyIfBegun = nodesOf([...now].filter((target) => !isCompletedAtAnyHour(target, situation)));
  return { ...next, finishes: { hold, onlyIfBegun } };
}

/** `retry` and `start` close a visit in the log, although nobody has judged it. */
function isUnfinished({ isOpen, candidate }: DueTarget, { rollout }: ChangeInput): boolean {
  return isOpen || rollout?.nodes.get(candidate.node)?.state === "in_progress";
}

function nodesOf(targets: readonly DueTarget[]): readonly string[] {
  return targets.map(({ candidate }) => candidate.node);
}

/**
 * Returns whether an unfinished visit goes on whatever the node shows. `rollout.hours` lets the whole wave finish, and a
 * parcel's window admits the nodes on which a run saw the work begin.
 */
function isCompletedAtAnyHour({ candidate }: DueTarget, { hold, rollout }: ChangeInput): boolean {
  return hold?.kind === "window" ? rollout?.nodes.get(candidate.node)?.state === "failed" : hold?.kind === "hours";
}

/** After its canaries, an upgrade whose data the old version cannot read goes to no further node without an approval. */
function needsApproval({ candidate }: DueTarget, { unit, rollout, upgraded = [] }: ChangeInput): boolean {
  const { batch } = unit.policy;
  if (batch?.approval !== true || rollout === null || rollout.approved || rollout.rolledBack !== null) return false;
  return upgraded.length >= batch.canaries && !upgraded.includes(candidate.node);
}

function unapproved({ unit, upgraded = [] }: ChangeInput): NextUnitAction {
  const detail = `the canary ${upgraded.join(", ")} has it; the others wait for an approval`;
  const approve: NextStep = { do: "approve-canary", unit: unit.id };
  const advice: Advice = isUpgradeStep(unit) ? [approve] : [approve, rollBackStep(unit)];
  return { kind: "stopped", state: "paused", detail, advice };
}

/** Returns the failures since the last `retry` that concern exactly the version now due. */
function failuresOf(due: readonly DueTarget[], rollout: Rollout | null): ReadonlyMap<DueTarget, RolloutFailure> {
  return new Map(
    due.flatMap((target) => {
      const failure = rollout?.failures.get(target.candidate.node);
      return failure?.digest === target.candidate.digest ? [[target, failure] as const] : [];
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

/**
 * Returns the result when no node can be visited. It counts as success only if the unit is applied somewhere or has no
 * targets.
 */
function settled({ unit, cells }: ChangeInput): NextUnitAction {
  const isClaimed = cells.some(({ state }) => state === "claimed") && cells.every(({ state }) => state !== "pending");
  if (unit.targets.length === 0 || isClaimed || cells.some(({ state }) => state === "applied"))
    return { kind: "nothing" };

  const counts = new Map<string, number>();
  for (const cell of cells) {
    const word = cell.state === "pending" ? cell.reason : cell.state === "claimed" ? "claimed" : "declined";
    counts.set(word, (counts.get(word) ?? 0) + 1);
  }

  const words = [...counts]
    .map(([word, count]) => `${count} ${word === "proof-lost" ? "changed since it was applied" : word}`)
    .sort();
  return { kind: "no-node", detail: `no node can take it now: ${words.join(", ")}` };
}
