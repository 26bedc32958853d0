import type { DesiredState } from "../../desired/desired-state.ts";
import { groupBy } from "../../kit/group-by.ts";
import { isFinalOutcome, OUTCOMES, type OutcomeCode } from "../../model/node/node-outcome.ts";
import { rolloutId } from "../../model/unit.ts";
import { damagedLogs } from "../../observed/damage.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { NodeTraits, WaveCandidate, WaveList } from "../../strategies/contract.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import type { NextUnitAction, UnitPlan } from "../fleet/fleet-plan.ts";
import { rolloutsByUnit } from "../fleet/outdated-rollouts.ts";
import { visitKey } from "../fleet/planner.ts";
import { describeFailure, foldRollout } from "../rollout/fold-rollout.ts";
import { unblockCommand } from "../rollout/fold-rollout-signal.ts";
import { findPausedOrCancelledRollout } from "../rollout/holder.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { Availability } from "../stages/availability.ts";
import { joinStageRounds } from "../stages/plan-staged-round.ts";
import { stageContext } from "../stages/stage-gate.ts";
import { splitWavesByAvailability } from "../stages/within-budget.ts";
import { nodeReachability } from "../status/reachability.ts";

/** A restart or reboot that one run carries through. */
export interface Restart {
  readonly unit: Unit;
  /** The units whose pause stops it. */
  readonly guards: readonly Unit[];
  readonly runId: string;
  /** Whether nodes that failed in an earlier run are tried again. A job that only runs again repeats nothing. */
  readonly retries: boolean;
}

interface Fleet {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly now: Date;
  /** The `visitKey` of each visit that this run has made. */
  readonly visited?: ReadonlySet<string> | undefined;
}

type Start = Extract<NextUnitAction, { kind: "start" }>;
type Stopped = Extract<NextUnitAction, { kind: "stopped" }>;

/**
 * Returns whether an outcome stops a restart. It cannot be rolled back, so the first failure does, and so does a node that
 * does not come back. A node that was unreachable beforehand does not.
 */
export function stopsRestart(outcome: OutcomeCode): boolean {
  return !OUTCOMES[outcome].good && (isFinalOutcome(outcome) || OUTCOMES[outcome].open);
}

/** Plans the remaining waves of a restart from its log, in the form that the rollout engine runs. */
export function planRestart(restart: Restart, fleet: Fleet): UnitPlan {
  const { unit } = restart;
  const { state, observedState } = fleet;
  const rollout = foldRollout(observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? []);
  const proved = unit.targets.filter(({ node }) => isRestarted(node, rollout));
  const due = unit.targets.filter(({ node }) => !isRestarted(node, rollout));
  const availability = new Availability(state, observedState);
  const stop = findFailure(restart, rollout, observedState) ?? findDrainedNode(unit, proved, observedState);
  const next: NextUnitAction =
    stop ??
    (due.length === 0
      ? { kind: "nothing" }
      : (findPause(restart, fleet) ?? planWaves({ unit, rollout, due, proved, availability }, fleet)));
  return {
    unit,
    rollout,
    next,
    proved,
    // An availability budget needs current health data.
    unread: availability.peers(unit, next.kind === "stopped" ? [] : due.map(({ node }) => node)),
    stages: [],
    cells: [],
    open: new Map(),
    held: null,
    after: new Set(),
    uncompared: [],
    asked: null,
    deployed: [],
    repairs: [],
    supersedes: [],
  };
}

/** A canary can succeed, and fail when it is checked again. */
function isRestarted(node: string, rollout: Rollout | null): boolean {
  return rollout?.succeeded.has(node) === true && !rollout.failures.has(node);
}

function findFailure(
  { unit, runId, retries }: Restart,
  rollout: Rollout | null,
  { rollouts }: ObservedState,
): Stopped | null {
  const events = rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
  const own = events.flatMap((event) => (event.event === "node-failed" && event.run_id === runId ? event : []));
  const unsettled = unsettledNodes(rollout);
  const failures = [
    // A node that an earlier attempt may have cut off must answer before another one is tried.
    ...own.filter(({ node, outcome }) => stopsRestart(outcome) || unsettled.has(node)),
    ...(retries ? [] : (rollout?.failures.values() ?? [])),
  ];
  const [first] = failures;
  return first === undefined ? null : { kind: "stopped", state: "failed", detail: describeFailure(first), hint: "" };
}

/** Returns the nodes that failed, or whose result is unknown. */
function unsettledNodes(rollout: Rollout | null): ReadonlySet<string> {
  const open = [...(rollout?.openVisits.values() ?? [])].map(({ node }) => node);
  return new Set([...open, ...(rollout?.failures.keys() ?? [])]);
}

/** If a restarted node could not be put back in service, every further one would stay out too. */
function findDrainedNode({ id }: Unit, restarted: readonly UnitTarget[], { states }: ObservedState): Stopped | null {
  const drained = restarted.find(({ node }) =>
    states.get(node)?.markers.some(({ unit, drained }) => unit === id && drained?.some((one) => !one.includes("@"))),
  );
  if (drained === undefined) return null;
  return { kind: "stopped", state: "failed", detail: `${drained.node} is still out of service`, hint: "" };
}

/** Returns the pause that holds a restart, or null. An unreadable log counts, because its lost line may be a pause. */
export function findPause({ unit, guards }: Restart, { state, observedState }: Fleet): Stopped | null {
  const damaged = damagedLogs(observedState, state.fleet.observedBranch);
  const damage = [unit, ...guards].map(({ id }) => damaged.get(id)).find((one) => one !== undefined);
  if (damage !== undefined) return { kind: "stopped", state: "paused", ...damage };
  const rollouts = rolloutsByUnit(observedState);
  for (const { id, repeats } of guards) {
    const held = findPausedOrCancelledRollout(rollouts.get(id) ?? []);
    // A parcel that is canceled or has not started is not in progress on any node.
    if (held === null || (!repeats && (held.hold.signal === "cancel" || held.wave === 0))) continue;
    return { kind: "stopped", state: "paused", detail: `${id} is ${held.hold.detail}`, hint: unblockCommand(held) };
  }
  return null;
}

interface Progress {
  readonly unit: Unit;
  readonly rollout: Rollout | null;
  readonly due: readonly UnitTarget[];
  readonly proved: readonly UnitTarget[];
  readonly availability: Availability;
}

/** Forms the waves stage by stage, each with its own canary. A stage with an unsettled attempt comes first. */
function planWaves(progress: Progress, fleet: Fleet): NextUnitAction {
  const { unit, rollout, due, proved, availability } = progress;
  const { stageOf } = stageContext(fleet.state, fleet.observedState, fleet.now);
  const stageOfNode = ({ node }: { readonly node: string }): number => stageOf.get(node) ?? 0;
  const unsettled = unsettledNodes(rollout);
  const candidates = candidatesOf(due, unsettled, unit, fleet).sort(
    (a, b) => Number(b.halfway) - Number(a.halfway) || stageOfNode(a) - stageOfNode(b),
  );
  const rounds = [...groupBy(candidates, (one) => String(stageOfNode(one))).values()].map((own) => {
    const [first] = own as [WaveCandidate];
    const canaries = proved.filter((one) => stageOfNode(one) === stageOfNode(first));
    const formed = formStageWaves(own, canaries, unit);
    const start: Start = {
      kind: "start",
      round: (rollout?.round ?? 0) + 1,
      strategy: unit.strategy,
      waves: withJumpHostsApart(formed.waves, fleet.state),
      reasons: formed.reasons,
      targets: own.map(({ node, action, digest }) => ({ node, action, digest })),
      leftOut: [],
      because: "first",
    };
    return splitWavesByAvailability(start, unit, availability);
  });
  const blocked = rounds.findIndex(({ kind }) => kind !== "start");
  const ready = (blocked === -1 ? rounds : rounds.slice(0, blocked)).filter((next) => next.kind === "start");
  return joinStageRounds(ready) ?? rounds[0] ?? { kind: "no-node", detail: "the remaining nodes did not answer" };
}

/** Nodes with an unsettled attempt go first, and one of them alone, however many others have succeeded. */
function formStageWaves(candidates: readonly WaveCandidate[], proved: readonly NodeTraits[], unit: Unit): WaveList {
  const form = (own: readonly WaveCandidate[], canaries: readonly NodeTraits[]): WaveList =>
    strategy(unit.strategy).waves({ candidates: own, proved: canaries, others: [], policy: unit.policy });
  const unsettled = candidates.filter(({ halfway }) => halfway);
  const others = candidates.filter(({ halfway }) => !halfway);
  if (unsettled.length === 0) return form(others, proved);
  const first = form(unsettled, []);
  const later = others.length === 0 ? [] : form(others, [...proved, ...unsettled]).waves;
  return { reasons: first.reasons, waves: [...first.waves, ...later] };
}

function candidatesOf(
  due: readonly UnitTarget[],
  unsettled: ReadonlySet<string>,
  { id }: Unit,
  { state, observedState, now, visited }: Fleet,
): WaveCandidate[] {
  const reachability = nodeReachability(state, observedState, now);
  return due
    .filter(({ node }) => visited?.has(visitKey(id, node)) !== true)
    .map((target) => ({
      ...target,
      unavailable: false,
      unfit: false,
      halfway: unsettled.has(target.node),
      observedAt: reachability.get(target.node)?.observedAt ?? null,
      missedLastContact: reachability.get(target.node)?.missedLastContact ?? false,
    }));
}

/** Gives each jump host a wave of its own, since its reboot would cut the connections to the nodes behind it. */
function withJumpHostsApart(waves: Start["waves"], { nodes }: DesiredState): Start["waves"] {
  const jumps = new Set(nodes.map(({ jump }) => jump));
  return waves
    .flatMap((wave) => [
      wave.filter((node) => !jumps.has(node)),
      ...wave.filter((node) => jumps.has(node)).map((node) => [node]),
    ])
    .filter((wave) => wave.length > 0);
}
