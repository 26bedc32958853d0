import type { DesiredState } from "../../desired/desired-state.ts";
import { isFinalOutcome, OUTCOMES, type OutcomeCode } from "../../model/node/node-outcome.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import type { DueTarget } from "../fleet/due-targets.ts";
import { plainDueTarget } from "../fleet/due-targets.ts";
import type { NextUnitAction, UnitPlan } from "../fleet/fleet-plan.ts";
import { describeFailure, foldRollout } from "../rollout/fold-rollout.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { nodeReachability } from "../status/reachability.ts";
import { Availability } from "../waves/availability.ts";
import { formWavesByStage } from "../waves/form-waves.ts";
import type { HoldCode } from "../waves/hold-table.ts";
import type { Work } from "../waves/holds.ts";
import { Holds, heldBy } from "../waves/holds.ts";
import { purposeOf, visitKey } from "../waves/purpose.ts";

/** An action that one run carries through. */
export interface ActionRollout {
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
  readonly ignoredHolds?: readonly HoldCode[];
}

type Stopped = Extract<NextUnitAction, { kind: "stopped" }>;

/**
 * Returns whether an outcome stops an action. It cannot be rolled back, so the first failure does, and so does a node that
 * does not come back. A node that was unreachable beforehand does not.
 */
export function stopsAction(outcome: OutcomeCode): boolean {
  return !OUTCOMES[outcome].good && (isFinalOutcome(outcome) || OUTCOMES[outcome].open);
}

/** Plans the remaining waves of an action from its log, in the form that the rollout engine runs. */
export function planAction(action: ActionRollout, fleet: Fleet): UnitPlan {
  const { unit } = action;
  const { state, observedState, now } = fleet;
  const holds = new Holds(state, observedState, now, fleet.ignoredHolds);
  const availability = new Availability(state, observedState, now);
  const log = observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
  const rollout = foldRollout(log);
  const proved = unit.targets.filter(({ node }) => isDone(node, rollout));
  const due = unit.targets.filter(({ node }) => !isDone(node, rollout));

  const work = actionWork(action);
  const hold = holds.find(work);
  const named = new Set(log.findLast((event) => event.event === "restart-requested")?.nodes);
  const request = { ...work, rollout, proved, named, due: dueTargetsOf(due, unsettledNodes(rollout), unit, fleet) };
  const next: NextUnitAction =
    findFailure(action, rollout, observedState) ??
    findDrainedNode(unit, proved, availability) ??
    (due.length === 0
      ? { kind: "nothing" }
      : hold === null
        ? formWavesByStage(request, { state, holds, availability })
        : heldBy(hold, []));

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
    repairsOnRequest: [],
    drained: [],
    supersedes: [],
  };
}

export function actionWork({ unit, guards }: ActionRollout): Work {
  return { purpose: purposeOf(unit, null), trigger: "operator", unit, guards };
}

/** A canary can succeed, and fail when it is checked again. */
function isDone(node: string, rollout: Rollout | null): boolean {
  return rollout?.succeeded.has(node) === true && !rollout.failures.has(node);
}

function findFailure(
  { unit, runId, retries }: ActionRollout,
  rollout: Rollout | null,
  { rollouts }: ObservedState,
): Stopped | null {
  const events = rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
  const own = events.flatMap((event) => (event.event === "node-failed" && event.run_id === runId ? event : []));
  const unsettled = unsettledNodes(rollout);

  const failures = [
    // A node that an earlier attempt may have cut off must answer before another one is tried.
    ...own.filter(({ node, outcome }) => stopsAction(outcome) || unsettled.has(node)),
    ...(retries ? [] : (rollout?.failures.values() ?? [])),
  ];
  const [first] = failures;
  if (first === undefined) return null;
  return { kind: "stopped", state: "failed", detail: describeFailure(first), advice: [], quotedNodes: [first.node] };
}

/** Returns the nodes that failed, or whose result is unknown. */
function unsettledNodes(rollout: Rollout | null): ReadonlySet<string> {
  const open = [...(rollout?.openVisits.values() ?? [])].map(({ node }) => node);
  return new Set([...open, ...(rollout?.failures.keys() ?? [])]);
}

/** A request is not finished while a node that it has done is out of service, so the same command continues it. */
function findDrainedNode({ id }: Unit, done: readonly UnitTarget[], { drainedNodes }: Availability): Stopped | null {
  const drained = drainedNodes.find(
    ({ node, isOut, markers }) =>
      isOut && markers.some(({ unit }) => unit === id) && done.some((target) => target.node === node),
  );
  if (drained === undefined) return null;
  return { kind: "stopped", state: "failed", detail: `${drained.node} is still out of service`, advice: [] };
}

function dueTargetsOf(
  due: readonly UnitTarget[],
  unsettled: ReadonlySet<string>,
  { id }: Unit,
  { state, observedState, now, visited }: Fleet,
): readonly DueTarget[] {
  const reachability = nodeReachability(state, observedState, now);
  return due
    .filter(({ node }) => visited?.has(visitKey(id, node)) !== true)
    .map((target) => {
      const plain = plainDueTarget(target, "joined");
      const { observedAt = null, missedLastContact = false } = reachability.get(target.node) ?? {};
      const isOpen = unsettled.has(target.node);
      return { ...plain, isOpen, candidate: { ...plain.candidate, halfway: isOpen, observedAt, missedLastContact } };
    });
}
