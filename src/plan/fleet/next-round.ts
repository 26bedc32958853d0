import { opensAt } from "../../kit/hours.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { HoldReason, Kin } from "../../strategies/contract.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import { describeFailure, describeRollback } from "../rollout/fold-rollout.ts";
import { wayOn, withdrawCommand } from "../rollout/fold-rollout-signal.ts";
import { recoveryCommands } from "../rollout/rolled-back.ts";
import type { Failure, Rollout } from "../rollout/rollout.ts";
import { unprovenCohorts, withCohortCanaries } from "./cohorts.ts";
import type { DueTarget, LeftOutTarget } from "./due-targets.ts";
import type { UnitNext, UnitPlan } from "./fleet-plan.ts";

/** What the decision about one unit rests on. `cells` are those of its targets. */
export interface UnitSituation extends Pick<UnitPlan, "unit" | "cells" | "rollout" | "held" | "proved"> {
  /** Nothing keeps them back but the unit itself. */
  readonly due: readonly DueTarget[];
  readonly leftOut: readonly LeftOutTarget[];
  /** Nodes that released this very version. */
  readonly released: readonly Kin[];
  /** Visited already in this run: the next run asks again. */
  readonly visited: ReadonlySet<string>;
  /** When a scheduled run may begin with further nodes; null: now. */
  readonly opens: string | null;
  /** All in one wave: an operator applies what was never merged. */
  readonly atOnce: boolean;
  /** The commands that help where these nodes have failed, the best first. */
  readonly remedies: (failed: readonly DueTarget[]) => readonly string[];
}

type Start = Extract<UnitNext, { kind: "start" }>;

/** What comes next of a unit (DESIGN §3.4): derived anew each time from signals, proofs and failures. Pure. */
export function nextOf(given: UnitSituation): UnitNext {
  const situation = withApprovedClaims(given);
  const { unit, rollout, held, visited } = situation;
  if (!unit.enforced) return { kind: "observe" };
  const due = situation.due.filter(({ candidate: { node } }) => rollout?.skipped.has(node) !== true);
  if (due.length === 0) return afterRollback(rollout) ?? settled(situation);
  if (unit.refusal !== null) return { kind: "stopped", state: "paused", ...unit.refusal };
  if (held !== null) return stopped(held, held.hold.detail, [wayOn(held)]);
  const failures = failuresOf(due, rollout);
  const { byShare = false } = strategy(unit.strategy);
  const unreachable = due.filter(
    (one) => isCutOff(one, visited) || (byShare && visited.has(one.candidate.node) && !failures.has(one)),
  );
  const isUnclear = [...failures.values()].some(({ outcome }) => holdsAll(outcome, unit));
  const isForced = rollout?.forced === true;
  const hold = isForced ? null : isUnclear ? "unproved" : holdOf([...failures.keys(), ...unreachable], situation);
  // Who had it itself waits for no proof that is missing, only for a threshold that was passed.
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
  situation: UnitSituation,
  due: readonly DueTarget[],
  unreachable: readonly DueTarget[],
): UnitNext {
  if (due.length === unreachable.length) return settled(situation);
  const names = unreachable.map(({ candidate }) => candidate.node);
  const detail = `${abbreviateList(names)} did not answer and was not changed; that exceeds failure_threshold, so the other nodes wait`;
  const hint = `rollcall rollout skip ${situation.unit.id} ${names.join(" ")} --reason "…"`;
  return { kind: "stopped", state: "paused", detail, hint };
}

/** Whatever share of nodes may fail: a person looks before another one gets what nobody knows to be well. */
export function holdsAll(outcome: OutcomeCode, { policy }: Pick<Unit, "policy">): boolean {
  return outcome === "health-unknown" && policy.batch?.force !== true;
}

/** No run installs it again: main still asks for it, and somebody decides whether it should. */
function afterRollback(rollout: Rollout | null): UnitNext | null {
  if (rollout === null || rollout.rolledBack === null) return null;
  const detail = `${describeRollback(rollout.rolledBack)}; main still declares it`;
  return { kind: "stopped", state: "rolled_back", detail, hint: recoveryCommands(rollout.unit).join(", or ") };
}

/** When a scheduled run may begin with further nodes of it; null: now. */
export function opensFor(unit: Unit, now: Date): string | null {
  const hours = hoursOf(unit);
  return hours === null ? null : opensAt(hours, now);
}

/** In which a scheduled run may begin with it; null: always, as with what is safe. */
export function hoursOf({ risk, pace }: Pick<Unit, "risk" | "pace">): Unit["pace"]["hours"] {
  return risk === "safe" ? null : pace.hours;
}

/** What an earlier run has begun on a node is brought to an end at any time. */
function startInHours(situation: UnitSituation, due: readonly DueTarget[], able: readonly DueTarget[]): UnitNext {
  const { opens } = situation;
  const now = opens === null ? able : able.filter(({ isOpen }) => isOpen);
  if (opens === null || now.length > 0) return start(situation, due, now);
  return { kind: "out-of-hours", opens, nodes: able.map(({ candidate: { node } }) => node) };
}

/** Claims that an operator approved stand in for verified canaries when waves are formed. They still never count as applied. */
function withApprovedClaims(situation: UnitSituation): UnitSituation {
  const { unit, rollout } = situation;
  if (unit.provable || rollout === null) return situation;
  const accepted = unit.strategy === "safe" ? rollout.succeeded.keys() : rollout.approvedNodes;
  return { ...situation, proved: kinOf(unit, [...accepted]) };
}

/** A node that has left the roster since still counts: removing the canary must not open the next wave. */
function kinOf({ targets }: Unit, names: readonly string[]): readonly Kin[] {
  const byName = new Map(targets.map((target) => [target.node, target]));
  return names.map((node) => byName.get(node) ?? { node, class: "", os: "" });
}

/** A canary that is only claimed blocks the next wave wherever a failed one would, until a person has checked it. */
function claimedCanary({ unit, rollout, proved, due, atOnce }: UnitSituation): UnitNext | null {
  if (unit.provable || rollout === null || rollout.forced || atOnce) return null;
  if (due.every(({ candidate }) => rollout.succeeded.has(candidate.node))) return null;
  const claimed = [...rollout.succeeded.keys()].filter((node) => !rollout.approvedNodes.has(node));
  if (strategy(unit.strategy).holds(kinOf(unit, claimed), proved, unit.policy) !== "unproved") return null;
  const detail = `the canary ${abbreviateList(claimed)} is only claimed, because the parcel cannot be verified; check it by hand before the next wave`;
  const commands = [`rollcall rollout approve-canary ${unit.id}`, withdrawCommand(unit.id)];
  return { kind: "stopped", state: "paused", detail, hint: commands.join(", or ") };
}

/** A state that the old version cannot read any more is worth a look by a person. */
function unapproved({ unit, rollout, proved }: UnitSituation): UnitNext | null {
  const { batch } = unit.policy;
  if (batch?.approval !== true || rollout === null || rollout.approved || rollout.rolledBack !== null) return null;
  if (proved.length < batch.canaries) return null;
  const detail = `the canary ${proved.map(({ node }) => node).join(", ")} has it; the others wait for an approval`;
  const commands = [`rollcall rollout approve-canary ${unit.id}`, `rollcall rollout rollback ${unit.id}`];
  return { kind: "stopped", state: "paused", detail, hint: commands.join(", or ") };
}

/** Whether failures keep others back: of nodes that are to have it and of those that release it, each for its like. */
function holdOf(inTheWay: readonly DueTarget[], { unit, proved, released, atOnce }: UnitSituation): HoldReason | null {
  if (atOnce) return null;
  const { holds } = strategy(unit.strategy);
  const of = (isLeaving: boolean) =>
    inTheWay.filter(({ because }) => (because === "leaving") === isLeaving).map(({ candidate }) => candidate);
  return holds(of(false), proved, unit.policy) ?? holds(of(true), released, unit.policy);
}

/** With exactly what is asked now, and since the last `retry`. */
function failuresOf(due: readonly DueTarget[], rollout: Rollout | null): ReadonlyMap<DueTarget, Failure> {
  return new Map(
    due.flatMap((one) => {
      const failure = rollout?.failures.get(one.candidate.node);
      return failure?.digest === one.candidate.digest ? [[one, failure] as const] : [];
    }),
  );
}

/** The visit itself may have cut the way there: that is no silence like any other, and marking it down does not end it. */
function isCutOff({ candidate: { node, unavailable }, isOpen }: DueTarget, visited: ReadonlySet<string>): boolean {
  return isOpen && (unavailable || visited.has(node));
}

/** First who is to have it, then who releases it: one proves nothing of the other. */
function start(situation: UnitSituation, due: readonly DueTarget[], able: readonly DueTarget[]): Start {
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

/** Nodes that had this very spec themselves need no other node's proof and come first. */
function wavesOf(
  { unit, proved, released }: UnitSituation,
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
  const told =
    name === unit.strategy ? reasons : { ...reasons, canary: "none, an operator applies it everywhere at once" };
  return { waves: first.length === 0 ? waves : [first, ...waves], reasons: told };
}

function othersOf({ targets }: Unit, now: readonly DueTarget[], proved: readonly Kin[]): readonly Kin[] {
  const known = new Set([...now.map(({ candidate }) => candidate), ...proved].map(({ node }) => node));
  return targets.filter(({ node, action }) => action === "converge" && !known.has(node));
}

function becauseOf(due: readonly DueTarget[], rollout: Rollout | null): Start["because"] {
  const kinds = new Set(due.map(({ because }) => because));
  if (kinds.has("changed")) return rollout === null ? "first" : "changed";
  if (kinds.has("joined")) return rollout === null ? "first" : "joined";
  return kinds.has("leaving") ? "leaving" : "heal";
}

/** No node is to be visited: all is well only where one proved it (DESIGN §3.4: zero applied is not success). */
function settled({ unit, cells }: UnitSituation): UnitNext {
  if (unit.targets.length === 0 || cells.some(({ state }) => state === "applied")) return { kind: "nothing" };
  const counts = new Map<string, number>();
  for (const cell of cells) {
    const word = cell.state === "pending" ? cell.reason : cell.state === "claimed" ? "claimed" : "declined";
    counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  const words = [...counts].map(([word, count]) => `${count} ${word}`).sort();
  return { kind: "no-node", detail: `no node can take it now: ${words.join(", ")}` };
}

function stopped({ state }: Rollout, detail: string, commands: readonly string[]): UnitNext {
  return { kind: "stopped", state, detail, hint: commands.join(", or ") };
}

/** Where their silence may hold others, those whom the change may have cut off are asked before these. */
function openFirst(waves: Start["waves"], now: readonly DueTarget[], situation: UnitSituation): Start["waves"] {
  const open = now.filter(({ isOpen }) => isOpen);
  const hasCanaryWave = situation.proved.length === 0 && situation.unit.strategy !== "safe";
  if (hasCanaryWave || situation.rollout?.forced === true || holdOf(open, situation) === null) return waves;
  const names = new Set(open.map(({ candidate: { node } }) => node));
  const first = waves.flat().filter((node) => names.has(node));
  return [first, ...waves.map((wave) => wave.filter((node) => !names.has(node)))].filter((wave) => wave.length > 0);
}
