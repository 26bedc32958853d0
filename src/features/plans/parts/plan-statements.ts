import type { DesiredState } from "../../../desired/desired-state.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import type { PlannedItem, PlannedWork } from "../../../model/document/plan-document.ts";
import type { PlanStatement } from "../../../model/document/plan-statement.ts";
import { plannedContainers, removedServices, untouchedServices } from "../../../model/node/planned-container.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { restartKindOf, serviceNameOfItem } from "../../../plan/document/blast-radius.ts";
import { isPurging } from "../../../plan/document/planned-item.ts";
import { isStoppingFinding } from "../../../plan/drift/stops.ts";
import { companionsOf } from "../../../plan/fleet/companions.ts";
import type { FleetPlan, UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { markerOf } from "../../../plan/fleet/plan-context.ts";
import { resourceProvides } from "../../../resources/index.ts";
import { isWithdrawal } from "../../../resources/user/withdrawal.ts";
import { belongsToTmuxServer } from "../../../units/agents/unmanaged-sessions.ts";
import { nodeIn } from "../../../units/assignment-in.ts";
import { isParcel } from "../../../units/unit-predicates.ts";
import { failureOutcome } from "../document/describe-failure-policy.ts";
import type { PlanItems } from "../predict/plan-items.ts";
import { changesNode, isPerformed } from "./performed-work.ts";

type Fact = Pick<PlanStatement, "kind" | "subject" | "certainty">;

export interface StatementSource {
  readonly state: DesiredState;
  readonly plan: FleetPlan;
  readonly observedState: ObservedState;
  /** Returns whether the node may not be in the state from which its items were predicted. */
  readonly isInDoubt: (node: string, unit: string) => boolean;
  /** What nodes that are predicted as empty machines would do if they had their earlier versions. */
  readonly alternatives: PlanItems;
}

/** States what nodes go through in the work of a plan. This is the one place that decides which of that is certain. */
export function planStatements(works: readonly PlannedWork[], source: StatementSource): PlanStatement[] {
  const { plan, state, isInDoubt } = source;
  const performed = works.filter(isPerformed);
  const plans = new Map(plan.units.map((unitPlan) => [unitPlan.unit.id, unitPlan]));
  const touched = touchedServices(performed);

  const stated = [...Map.groupBy(performed, ({ unit }) => unit)].flatMap(([unit, own]) => {
    const unitPlan = plans.get(unit);
    if (unitPlan === undefined) return [];

    const unread = new Set(unitPlan.uncompared);
    const lasting = lastingStepOfCompanion(unitPlan, performed, source);
    const isUnsure = (node: string): boolean =>
      unread.has(node) || isInDoubt(node, unit) || mayBeBackAlready(node, unitPlan, source);
    return groupVisits(own, isUnsure).flatMap((visit) =>
      [
        ...visitStatements(visit, unitPlan).map((stated) => unlessRun(lasting, stated)),
        ...alternativeInterruptions(visit, source),
        ...lockouts(visit, state),
      ].flatMap((statement) => {
        const busy = statement.kind === "untouched" ? touched.get(statement.subject) : undefined;
        const nodes = busy === undefined ? statement.nodes : statement.nodes.filter((node) => !busy.has(node));
        return nodes.length === 0 ? [] : { ...statement, nodes };
      }),
    );
  });

  const alike = Map.groupBy(stated, ({ nodes: _nodes, ...rest }) => JSON.stringify(rest));
  return [...alike.values()].flatMap((those) =>
    those.slice(0, 1).map((first) => ({ ...first, nodes: [...new Set(those.flatMap(({ nodes }) => nodes))].sort() })),
  );
}

/** A node on which a parcel has failed may have rolled it back by itself, so that a requested rollback finds nothing to do. */
function mayBeBackAlready(node: string, { unit, rollout }: UnitPlan, source: StatementSource): boolean {
  return isParcel(unit) && Boolean(rollout?.rolledBack) && markerOf(unit.id, node, source)?.result !== "converged";
}

/** Returns a step without undo in a later role that a failed health check can call for. Both changes stay once it has run. */
function lastingStepOfCompanion(
  first: UnitPlan,
  works: readonly PlannedWork[],
  source: StatementSource,
): string | undefined {
  const irreversible = works.filter(({ items }) => items.some((item) => item.irreversible !== undefined));
  if (irreversible.length === 0) return undefined;

  const { units } = source.plan;
  const called = companionsOf(first, units, source).filter(
    ({ plan, hasChecks, sharesSecret }) => (hasChecks || sharesSecret) && units.indexOf(plan) > units.indexOf(first),
  );
  const step = irreversible
    .filter(({ unit }) => called.some(({ plan }) => plan.unit.id === unit))
    .flatMap(({ items }) => items)
    .find((item) => item.irreversible !== undefined);
  return step && (step.id ?? step.resource);
}

function unlessRun(step: string | undefined, statement: PlanStatement): PlanStatement {
  const isWeakened = step !== undefined && statement.kind === "rolls-back" && statement.certainty === "certain";
  return isWeakened ? { ...statement, subject: step, certainty: "possible" } : statement;
}

/** The nodes that have the same work of one unit, which may be in several parts. */
interface Visit {
  readonly works: readonly PlannedWork[];
  readonly nodes: string[];
  readonly isInDoubt: boolean;
}

function groupVisits(works: readonly PlannedWork[], isInDoubt: (node: string) => boolean): readonly Visit[] {
  // A repair and the version that waits are two visits of one node.
  return [...Map.groupBy(works, ({ when }) => when).values()].flatMap((simultaneous) => {
    const indexes = new Map<string, number[]>();
    for (const [index, { nodes }] of simultaneous.entries()) for (const node of nodes) addToGroup(indexes, node, index);

    const alike = Map.groupBy([...indexes], ([node, own]) => `${own} ${isInDoubt(node)}`);
    return [...alike.values()].flatMap((those) =>
      those.slice(0, 1).map(([first, own]) => ({
        works: own.flatMap((index) => simultaneous[index] ?? []),
        nodes: those.map(([node]) => node),
        isInDoubt: isInDoubt(first),
      })),
    );
  });
}

function visitStatements({ works, nodes, isInDoubt }: Visit, unitPlan: UnitPlan): readonly PlanStatement[] {
  const items = works.flatMap((work) => work.items);
  // The tmux server stays if someone has a session of their own in it by then.
  const mayBeSpared = items.some((item) => item.reasons.includes("released") && belongsToTmuxServer(item));
  const mayStop = isInDoubt || mayBeSpared || items.some(isStoppingFinding);
  // A run drains a node only if it finds something to change.
  const mayBeIdle = items.filter(changesNode).every((item) => isAssumed(item) || awaitsNewVerify(item));
  const stateOf = ({ part, when, unit }: PlannedWork, fact: Fact): PlanStatement => ({
    ...fact,
    unit,
    nodes,
    part,
    when,
  });

  const ofItems = works.flatMap((work) =>
    work.items
      .flatMap((item) => itemFacts(item, items))
      .map((fact) =>
        stateOf(work, mayStop || (fact.kind === "drains" && mayBeIdle) ? { ...fact, certainty: "possible" } : fact),
      ),
  );

  // A node that waits without any item has a backlog or a change that the plan has not simulated.
  const main = mainWork(works);
  if (main === undefined || (main.when === "held" && items.length === 0)) return ofItems;
  return [...ofItems, ...visitFacts(items, unitPlan, mayStop).map((fact) => stateOf(main, fact))];
}

/** The items of an empty machine only start its services, which may be running by then. */
function alternativeInterruptions(
  { works, nodes }: Visit,
  { alternatives }: StatementSource,
): readonly PlanStatement[] {
  const main = mainWork(works);
  if (main === undefined) return [];

  const { part, when, unit } = main;
  return nodes.flatMap((node) => {
    const items = alternatives.get(unit)?.get(node) ?? [];
    return items
      .flatMap((item) => itemFacts(item, items))
      .filter(({ kind }) => kind === "restarts" || kind === "reloads" || kind === "stops")
      .map((fact): PlanStatement => ({ ...fact, certainty: "possible", unit, nodes: [node], part, when }));
  });
}

function mainWork(works: readonly PlannedWork[]): PlannedWork | undefined {
  return works.find((work) => work.items.some(changesNode)) ?? works[0];
}

/** A run confirms the change of any account over a new connection, but only that of its own login is a risk to weigh. */
function lockouts({ works, nodes }: Visit, state: DesiredState): readonly PlanStatement[] {
  return works.flatMap(({ part, when, unit, items }) =>
    items
      .filter(({ guarded }) => guarded)
      .flatMap((item): readonly PlanStatement[] => {
        const account = resourceProvides(item, "account") ? item.resource.replace(`${item.type}:`, "") : null;
        const atRisk = nodes.filter((node) => [null, "root", nodeIn(state, node)?.user].includes(account));
        const subject = item.resource;
        return [{ kind: "risks-ssh", subject, certainty: "possible", unit, nodes: atRisk, part, when }];
      }),
  );
}

function itemFacts(item: PlannedItem, visit: readonly PlannedItem[]): readonly Fact[] {
  const certainty =
    isAssumed(item) || followsOnlyChecks(item, visit) || lacksUnitFile(item, visit) ? "possible" : "certain";
  const fact = (kind: Fact["kind"], subject: string): Fact => ({ kind, subject, certainty });
  const service = serviceNameOfItem(item);
  const isStopping = item.verb === "stop";
  const restart = item.kind === "remove" || !interruptsContainers(item) ? null : restartKindOf(item);

  return [
    ...(item.reasons.includes("drained") ? [fact("drains", item.role)] : []),
    ...(item.kind === "remove" && !isStopping ? [fact("removes", item.resource)] : []),
    ...(isWithdrawal(item) ? [fact("withdraws", item.resource)] : []),
    ...(isPurging(item) && item.kind !== "remove" ? [fact("purges", item.resource)] : []),
    ...(isStopping ? [fact("stops", service)] : []),
    ...(restart === null ? [] : [fact(`${restart}s`, service)]),
    ...(item.may_restart ?? []).map((subject): Fact => ({ kind: "restarts", subject, certainty: "possible" })),
    ...removedServices(item).map((name) => fact("removes-service", `${service}/${name}`)),
    ...untouchedServices(item).map((name) => fact("untouched", `${service}/${name}`)),
  ];
}

/** A plan never knows the installed version of an upgrade, which is registered because nodes lack it. */
function isAssumed({ basis, verb }: PlannedItem): boolean {
  return basis === "unknown" && verb !== "upgrade";
}

/** The simulation expects a new `verify` to fail, but on the node it may pass, and then nothing runs. */
function awaitsNewVerify({ basis, reasons }: PlannedItem): boolean {
  return basis === "desired" && reasons.includes("verify-fails");
}

/** A stack that only gains or loses a service keeps its other containers. */
function interruptsContainers(item: PlannedItem): boolean {
  const containers = plannedContainers(item);
  return (
    containers.length === 0 || containers.some(({ action }) => !["create", "remove", "run", "start"].includes(action))
  );
}

/** Only the node can tell whether a command's check fails, and so whether the restart that follows the command is due. */
function followsOnlyChecks({ params: { because } }: PlannedItem, visit: readonly PlannedItem[]): boolean {
  const checked = visit.filter((item) => item.reasons.includes("unless-fails") || awaitsNewVerify(item));
  const isChecked = (cause: unknown): boolean => checked.some(({ id, resource }) => cause === (id ?? resource));
  return Array.isArray(because) && because.length > 0 && because.every(isChecked);
}

/** A service whose unit file is missing, as on a reinstalled machine, may not be running at all. */
function lacksUnitFile(item: PlannedItem, visit: readonly PlannedItem[]): boolean {
  const ending = `/${serviceNameOfItem(item)}`;
  return item.kind === "restart" && visit.some(({ kind, resource }) => kind === "create" && resource.endsWith(ending));
}

function visitFacts(items: readonly PlannedItem[], { unit, next }: UnitPlan, isUnsure: boolean): readonly Fact[] {
  const isIdle = !items.some(changesNode);
  if (isIdle && !isUnsure) return [{ kind: "untouched", subject: "", certainty: "certain" }];

  const { rollsBack, unless } = failureOutcome(unit, next, items);
  return [
    ...(isIdle ? [{ kind: "untouched", subject: "", certainty: "possible" } as const] : []),
    ...(unit.reboot === "never" ? [] : [{ kind: "reboots", subject: "", certainty: "possible" } as const]),
    {
      kind: rollsBack ? "rolls-back" : "stays",
      subject: unless ?? "",
      certainty: unless === null ? "certain" : "possible",
    },
  ];
}

/** Returns the nodes on which any unit changes the containers of a service, keyed by `STACK/SERVICE`. */
function touchedServices(works: readonly PlannedWork[]): ReadonlyMap<string, ReadonlySet<string>> {
  const touched = new Map<string, string[]>();
  for (const { nodes, items } of works)
    for (const item of items)
      for (const { service } of plannedContainers(item))
        for (const node of nodes) addToGroup(touched, `${serviceNameOfItem(item)}/${service}`, node);
  return new Map([...touched].map(([service, nodes]) => [service, new Set(nodes)]));
}
