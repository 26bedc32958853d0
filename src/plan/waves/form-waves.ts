import type { DesiredState } from "../../desired/desired-state.ts";
import { stageOf } from "../../desired/stage-of.ts";
import type { StrategyName } from "../../model/observed/rollout-event.ts";
import { OPERATOR_ACTIONS } from "../../model/operator-action.ts";
import type { HoldReason, NodeTraits, WaveList } from "../../strategies/contract.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import type { Blocker } from "../fleet/blocker.ts";
import type { DueTarget, LeftOutTarget } from "../fleet/due-targets.ts";
import type { NextUnitAction, StartAction } from "../fleet/fleet-plan.ts";
import type { Rollout } from "../rollout/rollout.ts";
import type { Availability } from "./availability.ts";
import { unprovenCohorts, withCohortCanaries } from "./cohorts.ts";
import { type FirstInstalls, startTogether } from "./first-install.ts";
import type { Holds, Work } from "./holds.ts";
import { splitWavesByAvailability } from "./within-budget.ts";

/** The nodes that no hold keeps from starting, and what is known about the others. */
export interface WaveRequest extends Work {
  readonly rollout: Rollout | null;
  /** The nodes to start. Unavailable ones get no wave, and only explain why a canary is missing. */
  readonly due: readonly DueTarget[];
  /** The nodes on which this exact change is verified, which count as canaries. */
  readonly proved: readonly NodeTraits[];
  /** The nodes that have released this exact version. */
  readonly released?: readonly NodeTraits[];
  readonly leftOut?: readonly LeftOutTarget[];
  /** Whether to use a single wave, as when an operator applies unmerged changes. */
  readonly atOnce?: boolean;
  /** The nodes that an operator has named in the command. */
  readonly named?: ReadonlySet<string> | undefined;
  readonly firstInstalls?: FirstInstalls;
  /** What each of the other due nodes waits for, such as a required role or a secret. */
  readonly blockers?: ReadonlyMap<string, readonly Blocker[]>;
}

export interface WaveFleet {
  readonly state: DesiredState;
  readonly holds: Holds;
  readonly availability: Availability;
}

const RECOVERIES: readonly Work["purpose"][] = ["rollback", "role-rollback", "restore"];

/** Forms the waves of one stage, for any purpose: canaries first, and each wave within the limits of availability. */
export function formWaves(request: WaveRequest, { state, holds, availability }: WaveFleet): NextUnitAction {
  const { unit, firstInstalls = [], blockers } = request;
  const ordered = orderNodes(request);
  const start = isAction(request) ? { ...ordered, waves: withJumpHostsApart(ordered.waves, state) } : ordered;
  return (
    startTogether(start, firstInstalls, { unit, availability, blockers }) ??
    splitWavesByAvailability(start, unit, availability, {
      assumesPutBack: !holds.obeys("out-of-service", request),
      mayRebootLast: (node) => RECOVERIES.includes(request.purpose) || request.named?.has(node) === true,
      without: request.purpose === "role-rollback" ? (holds.rollbacks.get(unit.id)?.request.without ?? []) : [],
    })
  );
}

/**
 * Forms the waves of work that passes no stage gate. Each stage still has its own canary and follows the earlier ones,
 * except that a stage with an unsettled attempt comes first.
 */
export function formWavesByStage(request: WaveRequest, fleet: WaveFleet): NextUnitAction {
  const { nodes, roles, fleet: settings } = fleet.state;
  const stages = new Map(nodes.map((node) => [node.name, stageOf(node, settings.stages, roles)]));
  const stageOfTarget = ({ candidate }: DueTarget): number => stages.get(candidate.node) ?? 0;

  // A bad release does the most harm in the last stage.
  const direction = request.purpose === "role-rollback" ? -1 : 1;
  const due = request.due.toSorted(
    (a, b) =>
      Number(b.candidate.halfway) - Number(a.candidate.halfway) || direction * (stageOfTarget(a) - stageOfTarget(b)),
  );
  const actions = [...Map.groupBy(due, stageOfTarget)].map(([stage, dueInStage]) => {
    const proved = request.proved.filter(({ node }) => stages.get(node) === stage);
    return formWaves({ ...request, due: dueInStage, proved }, fleet);
  });

  // A stage that cannot be repaired says nothing about the next one.
  const firstBlocked = actions.findIndex(({ kind }) => kind !== "start");
  const blocksLaterStages = firstBlocked !== -1 && !restoresVersion(request.purpose);
  const unblocked = blocksLaterStages ? actions.slice(0, firstBlocked) : actions;
  const ready = unblocked.filter((action) => action.kind === "start");
  return joinStages(ready) ?? actions[0] ?? { kind: "no-node", detail: "the remaining nodes did not answer" };
}

export function joinStages(stages: readonly StartAction[]): StartAction | undefined {
  const [first] = stages;
  if (first === undefined) return undefined;

  const onlyIfBegun = stages.flatMap(({ finishes }) => finishes?.onlyIfBegun ?? []);
  return {
    ...first,
    ...(first.finishes && { finishes: { ...first.finishes, onlyIfBegun } }),
    waves: stages.flatMap(({ waves }) => waves),
    targets: stages.flatMap(({ targets }) => targets),
  };
}

/** Returns why these failures block other nodes, or null. Applies and releases are evaluated separately. */
export function failureHold(
  failed: readonly DueTarget[],
  { unit, proved, released = [], atOnce }: Pick<WaveRequest, "unit" | "proved" | "released" | "atOnce">,
): HoldReason | null {
  if (atOnce) return null;

  const { holds } = strategy(unit.strategy);
  const failedApplies = failed.filter(({ because }) => because !== "leaving").map(({ candidate }) => candidate);
  const failedReleases = failed.filter(({ because }) => because === "leaving").map(({ candidate }) => candidate);
  return holds(failedApplies, proved, unit.policy) ?? holds(failedReleases, released, unit.policy);
}

function restoresVersion(purpose: Work["purpose"]): boolean {
  return purpose === "repair" || purpose === "role-rollback";
}

function isAction({ purpose }: Work): boolean {
  return purpose in OPERATOR_ACTIONS;
}

/** Orders the nodes by the unit's strategy. Applies come before releases, and neither serves as a canary for the other. */
function orderNodes(request: WaveRequest): StartAction {
  const { unit, rollout, purpose, due, leftOut = [] } = request;
  const coming = due.filter(({ because }) => because !== "leaving");
  const leaving = due.filter(({ because }) => because === "leaving");
  const isLeaving = coming.every(({ candidate }) => candidate.unavailable);
  const now = isLeaving ? leaving : coming;
  const afterwards = isLeaving ? [] : leaving;

  const isForced = rollout?.forced === true && !unit.policy.stopsAtFailure;
  const needsNoCanary = isForced || request.atOnce || restoresVersion(purpose);
  const name = needsNoCanary ? "safe" : unit.strategy;
  const { waves: first, reasons, concurrent } = wavesOf(request, now, { name, isLeaving });
  const last = afterwards.length === 0 ? [] : wavesOf(request, afterwards, { name, isLeaving: true }).waves;
  const waves = [...openFirst(first, now, request), ...last].filter((wave) => wave.length > 0);

  const inWaves = new Set(waves.flat());
  const targets = [...now, ...afterwards]
    .filter(({ candidate }) => inWaves.has(candidate.node))
    .map(({ candidate: { node, action, digest } }) => ({ node, action, digest }));

  return {
    kind: "start",
    round: (rollout?.round ?? 0) + 1,
    strategy: name,
    waves,
    ...(concurrent && { concurrent }),
    reasons,
    targets,
    leftOut,
    because: becauseOf(now, rollout),
  };
}

/** Forms the waves for due targets. Nodes that had this same spec before need no canary and go first. */
function wavesOf(
  { unit, purpose, proved, released = [] }: WaveRequest,
  now: readonly DueTarget[],
  { name, isLeaving }: { readonly name: StrategyName; readonly isLeaving: boolean },
): WaveList {
  const goesFirst = ({ isOwn, candidate }: DueTarget): boolean => !isLeaving && isOwn && !candidate.unavailable;
  const own = now.filter(goesFirst);
  const others = now.filter((target) => !goesFirst(target)).map(({ candidate }) => candidate);

  const input = { policy: unit.policy, others: unit.kind === "action" ? [] : othersOf(unit, now, proved) };
  if (others.every(({ unavailable }) => unavailable)) {
    const alone = strategy("safe").waves({ ...input, candidates: now.map(({ candidate }) => candidate), proved: [] });
    const why =
      purpose === "repair" ? "this version is deployed to these nodes" : "these nodes had this version before";
    return { ...alone, reasons: { ...alone.reasons, canary: `none needed, ${why}` } };
  }

  const proofs = isLeaving ? released : [...proved, ...own.map(({ candidate }) => candidate)];
  const formed = strategy(name).waves({ ...input, candidates: others, proved: proofs });
  const waves =
    name === "safe"
      ? formed.waves
      : withCohortCanaries(formed.waves, unprovenCohorts(unit, proofs), unit.policy.concurrent ? 2 : 1);
  if (purpose === "rollback" && !unit.policy.stopsAtFailure) {
    const canary = "none, a rollback takes a quarter of each class at a time";
    return { waves, reasons: { ...formed.reasons, canary, warnings: [] } };
  }

  const first = own.map(({ candidate: { node } }) => node).sort();
  const canary = name === unit.strategy ? formed.reasons.canary : "none, an operator applies it everywhere at once";
  return { ...formed, waves: first.length === 0 ? waves : [first, ...waves], reasons: { ...formed.reasons, canary } };
}

function othersOf({ targets }: Unit, now: readonly DueTarget[], proved: readonly NodeTraits[]): readonly NodeTraits[] {
  const known = new Set([...now.map(({ candidate }) => candidate), ...proved].map(({ node }) => node));
  return targets.filter(({ node, action }) => action === "converge" && !known.has(node));
}

function becauseOf(due: readonly DueTarget[], rollout: Rollout | null): StartAction["because"] {
  const kinds = new Set(due.map(({ because }) => because));
  if (kinds.has("changed")) return rollout === null ? "first" : "changed";
  if (kinds.has("joined")) return rollout === null ? "first" : "joined";
  return kinds.has("leaving") ? "leaving" : "heal";
}

/**
 * Moves nodes that the work may have cut off, or that a patch has left broken, before all others, if their failure would block the rollout. A restart
 * stops at any failure, so it tries one of them alone.
 */
function openFirst(waves: WaveList["waves"], now: readonly DueTarget[], request: WaveRequest): WaveList["waves"] {
  const open = now.filter(({ isOpen, candidate }) => isOpen || (request.unit.kind === "patch" && candidate.halfway));
  const hasCanaryWave = request.proved.length === 0 && request.unit.strategy !== "safe";
  const blocksRollout = (): boolean =>
    !hasCanaryWave && !request.rollout?.forced && failureHold(open, request) !== null;
  if (!isAction(request) && !blocksRollout()) return waves;

  const names = new Set(open.map(({ candidate: { node } }) => node));
  const first = waves.flat().filter((node) => names.has(node));
  const ahead = isAction(request) ? [first.slice(0, 1), first.slice(1)] : [first];
  return [...ahead, ...waves.map((wave) => wave.filter((node) => !names.has(node)))];
}

/** Gives each jump host a wave of its own, since its reboot would cut the connections to the nodes behind it. */
function withJumpHostsApart(waves: WaveList["waves"], { nodes }: DesiredState): WaveList["waves"] {
  const jumps = new Set(nodes.map(({ jump }) => jump));
  return waves
    .flatMap((wave) => [
      wave.filter((node) => !jumps.has(node)),
      ...wave.filter((node) => jumps.has(node)).map((node) => [node]),
    ])
    .filter((wave) => wave.length > 0);
}
