import { compareText } from "../../kit/compare-text.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel, isUpgradeStep } from "../../units/unit-predicates.ts";
import { findDamagingUpgrade } from "../upgrades/damaged-service.ts";
import { awaitedSteps } from "../upgrades/upgrade-steps.ts";
import { visitKey } from "../waves/purpose.ts";
import { type BlockedUnits, type BlockersByNode, unitsRequiring } from "./blocked-units.ts";
import type { Blocker } from "./blocker.ts";
import { blocker, distinctBlockers, unitBlocker } from "./blocker.ts";
import type { DueTarget } from "./due-targets.ts";
import type { NextUnitAction, UnitPlan } from "./fleet-plan.ts";
import { knownCombinations } from "./known-combinations.ts";
import type { PlanContext, TargetStates } from "./plan-context.ts";
import { lastComparedItems, markerOf } from "./plan-context.ts";
import type { RoleOrder } from "./role-order.ts";

/** The state that is shared while units are planned in order, so that a unit can wait for an earlier one. */
export interface UnitPlanContext extends PlanContext {
  readonly blocked: BlockedUnits;
  readonly order: RoleOrder;
  /** For each upgrade group, the component that the others wait for. */
  readonly unfinished: Map<string, string>;
  /** The `visitKey` of each upgrade that a node is expected to get before the newest one. */
  readonly comingSteps: Set<string>;
}

/** Returns what each due node waits for: secrets and other units. `earlier` has the blockers of releases. */
export function blockersOf(
  unit: Unit,
  due: readonly DueTarget[],
  missing: readonly string[],
  earlier: BlockersByNode,
  context: UnitPlanContext,
): BlockersByNode {
  const { order, blocked, heldRotations, comingSteps, brokenBy } = context;
  const onPaths = unit.kind === "upgrade" ? unit.targets.filter(({ after }) => after !== undefined) : [];
  const steps = new Map(onPaths.map((target) => [target.node, awaitedSteps(target, comingSteps)]));
  const causes =
    missing.length + (unit.policy.after?.length ?? 0) + unit.requires.length + earlier.size + heldRotations.size;
  if (causes + steps.size + brokenBy.size === 0 && !due.some(({ ignored }) => ignored?.length)) return new Map();

  const ranBeside = knownCombinations(unit, context);
  return new Map(
    due.flatMap(({ candidate: { node, action, unavailable }, because, isOwn, ignored = [] }) => {
      // An unavailable node waits only for its own recovery, not for other units.
      if (unavailable) return [];

      const before = earlier.get(node) ?? [];
      if (action === "release") return blockedBy(node, before);

      const damaging = findDamagingUpgrade(unit, node, context);
      const on = [
        ...(because === "heal" ? [] : before),
        ...missing.map((secret) => blocker("secret", secret)),
        ...(context.options.isExplicit
          ? []
          : ignored.map((id) => blocker("ignored-drift", node, describeIgnoredSecret(id, node)))),
        ...(damaging === null ? [] : [unitBlocker(damaging)]),
        ...(steps.get(node) ?? []).map(unitBlocker),
        // `after` orders changes, and must not delay the repair of what a node already has.
        ...(because === "heal" && isOwn ? [] : order.blockers(unit, node, (other) => ranBeside(node, other))),
        ...blocked.before(node, unit.requires).map(unitBlocker),
        ...(heldRotations.get(unit.id)?.get(node) ?? []),
      ];
      return blockedBy(node, on);
    }),
  );
}

function describeIgnoredSecret(id: string, node: string): string {
  return `an apply or the removal of ${id} on ${node} from drift.ignore, as a secret's new value would reset it`;
}

/** Reports the blockers of a unit for which nothing else is to be done or said. */
export function afterWaiting(
  { enforced }: Unit,
  waiting: BlockersByNode,
  next: NextUnitAction,
  { staging: { stageOf } }: PlanContext,
): NextUnitAction {
  if (next.kind === "waiting" && next.stage?.state !== "blocked") return next;
  if (!enforced || waiting.size === 0 || next.kind === "start" || next.kind === "stopped") return next;

  // What a later stage waits for is not why an earlier one does.
  const first = [...waiting.keys()].reduce((least, node) => Math.min(least, stageOf.get(node) ?? 0), Infinity);
  const blockers = [...waiting].flatMap(([node, own]) => ((stageOf.get(node) ?? 0) === first ? own : []));
  const on = distinctBlockers(blockers).toSorted((a, b) => compareText(a.text, b.text));
  return { kind: "waiting", on, nodes: [...waiting.keys()] };
}

/** Tells the later units on which nodes this one will be missing. */
export function noteMissingNodes(
  plan: Pick<UnitPlan, "unit" | "next" | "asked" | "repairs" | "rollout" | "stages">,
  targets: TargetStates,
  due: readonly DueTarget[],
  context: UnitPlanContext,
): void {
  const { unit, next, asked, repairs, rollout } = plan;
  const coming = new Set(asked?.attempt ?? (next.kind === "start" ? next.waves.flat() : []));
  const isExpected = context.options.visited === undefined && context.options.units?.has(unit.id) !== false;
  if (isUpgradeStep(unit) && isExpected) for (const node of coming) context.comingSteps.add(visitKey(unit.id, node));

  const awaitedHosts = [
    ...[...(rollout?.failures.values() ?? [])].flatMap(({ cause }) => (cause.kind === "drain" ? cause.host : [])),
    ...(context.drained.get(unit.id) ?? []).flatMap(({ hasFailed, hosts }) => (hasFailed ? hosts : [])),
  ];
  context.order.add(plan, leftBehind(unit, due, coming, context), awaitedHosts);
  if (!context.required.has(unit.id)) return;

  // A unit that the run has not selected reaches no node, so what requires it has to wait.
  const isSelected = context.options.units?.has(unit.id) !== false;
  const served = new Set(isSelected ? [...coming, ...repairs.map(({ node }) => node)] : []);
  context.blocked.add(
    unit.id,
    unit.enforced ? neverAppliedOn(unit, targets, served, context) : differingOn(unit, context),
  );
}

/** Returns the due nodes that this run will not reach, excluding those that are marked as down or were skipped. */
function leftBehind(
  { id, enforced }: Unit,
  due: readonly DueTarget[],
  coming: ReadonlySet<string>,
  context: PlanContext,
): readonly string[] {
  if (!enforced) return [];
  const isInRun = context.options.units?.has(id) ?? true;
  const skipped = context.current.get(id)?.skipped;
  return due
    .filter(({ candidate }) => candidate.action === "converge")
    .map(({ candidate }) => candidate.node)
    .filter(
      (node) => !(isInRun && coming.has(node)) && context.facts.get(node)?.down !== true && skipped?.has(node) !== true,
    );
}

export function requiringOf(
  unit: Unit,
  due: readonly DueTarget[],
  { observedState }: PlanContext,
): ReadonlySet<string> {
  const leaving = isParcel(unit) ? [] : due.filter(({ because }) => because === "leaving");
  return new Set(leaving.flatMap(({ candidate }) => unitsRequiring(unit.id, candidate.node, observedState.states)));
}

/** Returns the nodes whose current machine never had the unit and will not get it in this run. */
function neverAppliedOn(
  { id }: Unit,
  { cells, proofs }: TargetStates,
  coming: ReadonlySet<string>,
  context: PlanContext,
) {
  return cells.flatMap(({ node, state }, index) => {
    const hadIt = (markerOf(id, node, context)?.proved ?? null) !== null && proofs[index]?.kind !== "other-machine";
    return state === "pending" && !hadIt && !coming.has(node) ? [node] : [];
  });
}

/** Returns the nodes on which an observe-only unit has drift or was never checked. */
function differingOn(unit: Unit, context: PlanContext): readonly string[] {
  return unit.targets.flatMap(({ node, digest }) => {
    const items = lastComparedItems(unit, node, digest, context);
    const isInPlace = items === null ? context.options.trustsUnreadRoles === true : items.length === 0;
    return isInPlace ? [] : [node];
  });
}

function blockedBy(node: string, on: readonly Blocker[]): readonly (readonly [string, readonly Blocker[]])[] {
  return on.length === 0 ? [] : [[node, on]];
}
