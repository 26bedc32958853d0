import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { formerNames } from "../../../desired/former-names.ts";
import { stageOf } from "../../../desired/stage-of.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type {
  PlanCause,
  PlanDocument,
  PlanFinding,
  PlannedItem,
  PlannedNode,
  PlannedUnit,
  PlannedWork,
} from "../../../model/document/plan-document.ts";
import type { TrustChange } from "../../../model/document/trust-change.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import { actionRoleOf, isActionUnit } from "../../../model/operator-action.ts";
import { managedSecret } from "../../../model/secret/managed-secret.ts";
import { activeFreeze } from "../../../observed/freeze.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { actionCommand } from "../../../plan/actions/action-command.ts";
import { actionLogs, isExpired } from "../../../plan/actions/action-logs.ts";
import type { HealthyByClass } from "../../../plan/document/blast-radius.ts";
import { attemptedWaves, readyUnitPlans, sharedVisitKey } from "../../../plan/fleet/attempts.ts";
import { companionsOf } from "../../../plan/fleet/companions.ts";
import type { FleetPlan, UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { isMarkedDown } from "../../../plan/status/down-verdict.ts";
import { unreachabilityOf } from "../../../plan/status/reachability.ts";
import { unmanagedLogins } from "../../../plan/trust/unmanaged-logins.ts";
import { Availability } from "../../../plan/waves/availability.ts";
import { listWitnesses } from "../../../plan/witnesses/witness.ts";
import { isServiceType } from "../../../resources/declared-services.ts";
import { resourceType } from "../../../resources/known-types.ts";
import { declarationOf } from "../../../units/index.ts";
import { isPerformed } from "../parts/performed-work.ts";
import { planParts } from "../parts/plan-parts.ts";
import { planStatements, type StatementSource } from "../parts/plan-statements.ts";
import type { PredictedChange } from "../parts/predict-change.ts";
import { crossNodeWarnings } from "./cross-node-findings.ts";
import { dataDecisions } from "./data-decisions.ts";
import { nodeDurations } from "./expected-duration.ts";
import { failedBackupDecisions } from "./failed-backups.ts";
import { leftoverBlocks } from "./leftover-blocks.ts";
import { movedServiceDecisions } from "./moved-services.ts";
import { exclusiveRoleWarnings } from "./neighbor-notes.ts";
import { type LeavingNode, planDecisions } from "./plan-decisions.ts";
import { plannedSchedules } from "./planned-schedules.ts";
import { NO_ITEMS, plannedUnit, type UnitContext } from "./planned-unit.ts";
import { withRoutineChecks } from "./routine-checks.ts";
import { noLiveNodeWarnings, rebootGapWarnings } from "./service-gaps.ts";
import { splitVariableWarnings } from "./split-variables.ts";
import { stackWarnings } from "./stack-warnings.ts";
import { undeclaredDataBlocks } from "./undeclared-data.ts";
import { withOrigins, withOwnLines } from "./unit-origins.ts";

/** The inputs of a plan document. The current time is used for decisions but does not appear in the document. */
export interface PlanSource {
  readonly plan: FleetPlan;
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly now: Date;
  readonly base: PlanDocument["base"];
  /** The desired state at the base revision, or null if there is none or it cannot be read. */
  readonly baseState: DesiredState | null;
  /** The desired states that nodes may have now, including that of the base. */
  readonly earlierStates?: readonly DesiredState[];
  readonly causes?: readonly PlanCause[];
  readonly trust: readonly TrustChange[];
  readonly head: PlanDocument["head"];
  /** The changes that the next run will make, keyed by unit and then by node. */
  readonly items: ReadonlyMap<string, ReadonlyMap<string, readonly PlannedItem[]>>;
  readonly repairs: UnitContext["repairs"];
  readonly predicted: PredictedChange;
  /** The nodes that get another machine. */
  readonly replaced: ReadonlySet<string>;
  readonly alternatives: StatementSource["alternatives"];
  readonly isInDoubt: StatementSource["isInDoubt"];
  /** The time (RFC 3339) at which each node answered a live read, or null if the plan is not live. */
  readonly asked: ReadonlyMap<string, string> | null;
  readonly blocks: readonly PlanFinding[];
  readonly warnings: readonly PlanFinding[];
  readonly scheduleMs: number | null;
}

/** Builds the `plan.v1` document. It is pure and deterministic, and takes linear time. */
export function assemblePlan(source: PlanSource): PlanDocument {
  const { plan, state, observedState } = source;
  const shown = plan.units.filter((unit) => isShown(unit, source.baseState));
  const nodes = nodesOf(shown, source);
  const availability = new Availability(state, observedState, source.now);
  const described = withOrigins(unitsOf(shown, { ...source, availability }, nodes), source);
  const parts = planParts(described, { ...source, availability });
  const statements = planStatements(parts, source);
  const units = described.map((unit) => withRoutineChecks(withOwnLines(unit, parts), parts, source));
  const decided = units.map((unit) => withPerformedWork(unit, parts));
  const schedules = plannedSchedules(source);

  // A value matters only through the work that it causes, whereas a setting also governs later changes.
  const causes = (source.causes ?? []).filter(({ kind }) => kind === "setting" || units.length + parts.length > 0);

  const unseen = units.length === 0 ? unseenSecrets(plan) : [];
  const freeze = activeFreeze(observedState, source.now);
  return {
    plan_version: 1,
    base: source.base,
    head: source.head,
    observed: { commit: observedState.commit, at: latestObservationTime(observedState) },
    live: source.asked !== null,
    ...(freeze !== null && { freeze }),
    blocks: [...source.blocks, ...undeclaredDataBlocks(source), ...leftoverBlocks(parts, source)],
    warnings: [
      ...source.warnings,
      ...loginWarnings(source),
      ...drainWarnings(availability, new Set(parts.filter(isPerformed).flatMap(({ nodes }) => nodes))),
      ...actionWarnings(source),
      ...exclusiveRoleWarnings(shown, source),
      ...stackWarnings(source),
      ...crossNodeWarnings(source),
      ...splitVariableWarnings(causes, units),
      ...rebootGapWarnings(statements, state),
      ...noLiveNodeWarnings(source),
    ],
    trust: [...source.trust],
    decisions: planDecisions(decided, leavingNodes(source), [
      ...dataDecisions(decided, source),
      ...movedServiceDecisions(state, source.baseState),
      ...failedBackupDecisions(decided, source),
    ]),
    ...(causes.length > 0 && { causes }),
    ...(unseen.length > 0 && { unseen_secrets: unseen }),
    counts: countsOf(units, state),
    worst_risk: worstRisk(units),
    units,
    ...(parts.length > 0 && { parts }),
    ...(statements.length > 0 && { statements }),
    ...(schedules.length > 0 && { schedules }),
    nodes,
  };
}

/** A reviewer decides on what this merge does to nodes that are down, and not on their older backlog. */
function withPerformedWork(unit: PlannedUnit, parts: readonly PlannedWork[]): PlannedUnit {
  const groups = parts.filter((work) => work.unit === unit.unit && isPerformed(work) && work.items.length > 0);
  return groups.length === 0 && unit.unrelated ? unit : { ...unit, groups };
}

function unseenSecrets({ units }: FleetPlan): string[] {
  const used = units.flatMap(({ unit }) => (unit.enforced && unit.targets.length > 0 ? unit.secrets : []));
  return [...new Set(used)].filter((reference) => managedSecret(reference) === null).sort();
}

/** Warns about removed accounts that still have processes. Every plan repeats the warning until that is fixed. */
function loginWarnings({ observedState, state }: PlanSource): readonly PlanFinding[] {
  const reports = state.nodes.flatMap(({ name }) => observedState.reports.get(name) ?? []);
  const removed = reports.map(({ items }) => ({
    items: items.filter(({ declared }) => (declared as { readonly state?: unknown } | null)?.state === "absent"),
  }));

  return unmanagedLogins(removed).map(({ account, text, nodes }) => ({
    code: "login-stays",
    message: `${account} on ${abbreviateList(nodes)}, as last observed: ${text}`,
    hint: `${formatCommand("audit")} reads the nodes again.`,
    file: null,
    line: null,
  }));
}

/** Reports the operators' actions that can still be continued, because the run of this plan will not finish them. */
function actionWarnings({ observedState, now }: PlanSource): readonly PlanFinding[] {
  // Only its node knows whether a restore can be continued, and then its role waits. The board reports backups and drills.
  const unfinished = actionLogs(observedState).filter(
    ({ action, end, activeAt }) =>
      !["restore", "backup", "drill"].includes(action) && end === null && !isExpired(activeAt, now),
  );
  return unfinished.map(({ action, unit, first }) => ({
    code: "restart-unfinished",
    message: `${unit}, requested by ${first.actor}, has not finished, and reconcile does not continue it`,
    hint: `If it has stopped, continue it: ${actionCommand(action, actionRoleOf(unit), first)}`,
    file: null,
    line: null,
  }));
}

/** Announces the drain commands that belong to no change: for nodes that are marked down, or were left out of service. */
function drainWarnings(availability: Availability, changing: ReadonlySet<string>): readonly PlanFinding[] {
  const takeOut = (node: string, role: string, hosts: readonly string[], when: string) => ({
    message: `${node} is marked down, so the run takes it out of service with drain.out of role:${role} on ${abbreviateList(hosts)}${when}`,
    hint: "It is put back once the mark has ended and it has caught up, or at once if a health check fails without it.",
  });

  const leaving = [
    ...availability
      .listBalancedDownNodes()
      .map(({ node, role, hosts, hasSubstitute }) =>
        takeOut(
          node.name,
          role.name,
          hosts,
          hasSubstitute ? "" : ", as soon as another node of that role serves in its stage",
        ),
      ),
    ...availability.drainedDownNodes
      .filter(({ isOut, hosts }) => isOut && hosts.some((host) => changing.has(host)))
      .map(({ node, role, hosts }) => takeOut(node, role, hosts, " again, because a change there may forget it")),
  ];

  const returning = availability.drainedNodes.map(({ node, role, isOut, wasDown }) => {
    const holding = isOut ? ", and until then drains no other node of that role" : "";
    return {
      message: `${node} is out of service; the run puts it back with drain.in of role:${role} once it is healthy${wasDown ? " and has caught up" : holding}`,
      hint: `If a health check fails then, drain.out runs again. ${formatCommand("board")} shows why it was taken out.`,
    };
  });
  return [...leaving, ...returning].map((warning) => ({ code: "drained", ...warning, file: null, line: null }));
}

/** Returns the nodes that are in observed state or the base revision but no longer in the roster. */
function leavingNodes({ state, baseState, observedState }: PlanSource): readonly LeavingNode[] {
  // A renamed node keeps its former name as an alias, but a git revert may undo the rename.
  const staying = new Set(state.nodes.flatMap(({ name, aliases }) => [name, ...aliases]));
  const base = baseState?.nodes ?? [];
  const renamedBack = formerNames(base, (name) => staying.has(name));
  const known = [
    ...observedState.states.keys(),
    ...base.map(({ name }) => name).filter((name) => !renamedBack.has(name)),
  ];

  return [...new Set(known)]
    .filter((name) => !staying.has(name))
    .sort()
    .map((node) => {
      const markers = (observedState.states.get(node)?.markers ?? []).filter(
        ({ unit, result }) => result !== "released" && !isActionUnit(unit),
      );
      const running = markers
        .flatMap(({ proved }) => proved?.resources ?? [])
        .filter(
          ({ type, removal }) =>
            removal !== null && (isServiceType(type) || resourceType(type).leftover?.runsOn !== undefined),
        );
      return {
        node,
        units: markers.map(({ unit }) => unit),
        running: running.map((resource) => resourceName(resource, resource.removal)),
      };
    });
}

/** Builds an empty plan document that lists the errors which prevent planning. */
export function blockedPlan(
  head: PlanDocument["head"],
  blocks: readonly PlanFinding[],
  warnings: readonly PlanFinding[],
): PlanDocument {
  return {
    plan_version: 1,
    base: null,
    head,
    observed: { commit: null, at: null },
    live: false,
    blocks: [...blocks],
    warnings: [...warnings],
    trust: [],
    decisions: [],
    counts: { ...NO_ITEMS, units: 0, nodes: 0, of_nodes: 0 },
    worst_risk: "none",
    units: [],
    nodes: [],
  };
}

/**
 * Returns whether a unit appears in the plan. An observe-only unit appears if it changed, so that reviewers see that it
 * will not be applied.
 */
function isShown({ unit, next, repairs }: UnitPlan, base: DesiredState | null): boolean {
  if (repairs.length > 0) return true;
  if (next.kind === "nothing" || unit.targets.length === 0) return false;
  if (next.kind !== "observe") return true;
  return base !== null && declarationOf(unit.id, base)?.digest !== unit.digest;
}

function unitsOf(
  plans: readonly UnitPlan[],
  source: PlanSource & Pick<UnitContext, "availability">,
  nodes: readonly PlannedNode[],
): PlannedUnit[] {
  const before = new Map<string, string[]>();
  const starting = readyUnitPlans(plans);
  const due = new Set(starting.map(({ unit }) => unit.id));
  const markerOn = (node: string, id: string) =>
    source.observedState.states.get(node)?.markers.find(({ unit }) => unit === id);

  const position = ({ unit }: UnitPlan): number => starting.findIndex((plan) => plan.unit.id === unit.id);
  const context: UnitContext = {
    order: plans.map(({ unit }) => unit.id),
    before,
    companionsOf: (plan) =>
      companionsOf(plan, source.plan.units, source).filter((companion) => position(companion.plan) > position(plan)),
    shared: new Map(starting.map((plan) => [plan.unit.id, sharedVisitKey(plan, due, markerOn)])),
    state: source.state,
    baseState: source.baseState,
    observedState: source.observedState,
    healthy: plans.length === 0 ? new Map() : healthyByClass(source, nodes),
    versionBefore: (plan) => versionBefore(plan, source),
    items: source.items,
    repairs: source.repairs,
    availability: source.availability,
    witnesses: listGuardingRoles(source),
    nodeDurations: nodeDurations(source.observedState),
    scheduleMs: source.scheduleMs,
  };

  const planned = new Map<string, PlannedUnit>();
  // Process the units in run order, which differs from declared order for units that are being removed.
  for (const plan of [...starting, ...plans.filter(({ unit }) => !due.has(unit.id))]) {
    planned.set(plan.unit.id, plannedUnit(plan, context));
    for (const node of new Set(attemptedWaves(plan).flat())) addToGroup(before, node, plan.unit.id);
  }
  return plans.flatMap(({ unit }) => planned.get(unit.id) ?? []);
}

/** Lists the roles whose health checks a run can read. Those of a node that did not answer last time guard nothing. */
function listGuardingRoles({ state, observedState, now, asked }: PlanSource): readonly string[] {
  const answers = (node: string): boolean =>
    asked?.has(node) === true || (observedState.heartbeats.get(node)?.failing_since ?? null) === null;
  const readable = listWitnesses(state, observedState, now).filter(({ node }) => answers(node));
  return [...new Set(readable.map(({ unit }) => unit))].sort();
}

/**
 * Returns a role's version in the base revision. Without a base, it uses the version that most targets have, the higher
 * on a tie.
 */
function versionBefore({ unit, cells }: UnitPlan, { baseState, observedState }: PlanSource): number | null {
  const declared = baseState === null ? undefined : declarationOf(unit.id, baseState)?.version;
  if (declared !== undefined || baseState !== null) return declared ?? null;
  const votes = new Map<number, number>();
  for (const { node } of cells) {
    const version = observedState.states.get(node)?.markers.find((marker) => marker.unit === unit.id)?.proved?.version;
    if (typeof version === "number") votes.set(version, (votes.get(version) ?? 0) + 1);
  }
  const [most] = [...votes].sort(([a, countA], [b, countB]) => countB - countA || b - a);
  return most?.[0] ?? null;
}

function nodesOf(plans: readonly UnitPlan[], source: PlanSource): PlannedNode[] {
  const concerned = new Set(plans.flatMap(({ unit }) => unit.targets.map(({ node }) => node)));
  return source.state.nodes.filter(({ name }) => concerned.has(name)).map((node) => nodeFacts(node, source));
}

function nodeFacts(node: Node, { observedState, now, state, asked }: PlanSource): PlannedNode {
  const heartbeat = observedState.heartbeats.get(node.name);
  const live = isMarkedDown(node, observedState, now);
  const answeredAt = asked?.get(node.name) ?? null;
  const unreachability = unreachabilityOf(heartbeat, now, state.fleet.rollout.heartbeatStaleMs);
  const observedAt = heartbeat?.observed_at ?? null;

  return {
    node: node.name,
    class: node.class,
    os: node.os,
    basis: answeredAt !== null ? "live" : observedAt === null ? "never" : "audit",
    observed_at: answeredAt ?? observedAt,
    silent: answeredAt === null && unreachability !== null && unreachability.reason !== "never-reported",
    down:
      live && node.down !== null
        ? { reason: node.down.reason, since: node.down.since, recheck: node.down.recheck }
        : null,
  };
}

/** Groups the healthy nodes that can stand in for each other: those of a class, and of a stage if it has several of them. */
function healthyByClass(source: PlanSource, nodes: readonly PlannedNode[]): HealthyByClass {
  const { fleet, roles } = source.state;
  const known = new Map(nodes.map((node) => [node.node, node]));
  const healthyOf = (members: readonly Node[]): ReadonlySet<string> => {
    const facts = members.map((node) => known.get(node.name) ?? nodeFacts(node, source));
    return new Set(
      facts.flatMap(({ node, down, silent, basis }) => (down !== null || silent || basis === "never" ? [] : node)),
    );
  };

  const active = source.state.nodes.filter(({ inactive }) => inactive === undefined);
  const byClass = [...Map.groupBy(active, (node) => node.class)].map(([name, members]) => {
    const stages = [...Map.groupBy(members, (node) => stageOf(node, fleet.stages, roles)).values()];
    return [name, [members, ...stages.filter(({ length }) => length > 1)].map(healthyOf)] as const;
  });
  return new Map(byClass);
}

function countsOf(units: readonly PlannedUnit[], state: DesiredState): PlanDocument["counts"] {
  const counts = { ...NO_ITEMS };
  for (const unit of units)
    for (const kind of Object.keys(counts) as (keyof typeof counts)[]) counts[kind] += unit.counts[kind];
  const touched = units.filter((unit) => affectedNodes(unit).length > 0);
  const nodes = new Set(touched.flatMap(affectedNodes));
  return { ...counts, units: touched.length, nodes: nodes.size, of_nodes: state.nodes.length };
}

function worstRisk(units: readonly PlannedUnit[]): PlanDocument["worst_risk"] {
  const risks = units.filter((unit) => affectedNodes(unit).length > 0).map(({ risk }) => risk);
  return risks.includes("risky") ? "risky" : risks.length > 0 ? "safe" : "none";
}

/** Returns the latest time (RFC 3339) at which any node answered, or null if none ever did. */
function latestObservationTime({ heartbeats }: ObservedState): string | null {
  let newest: string | null = null;
  for (const { observed_at } of heartbeats.values()) {
    if (observed_at !== null && (newest === null || Date.parse(observed_at) > Date.parse(newest))) newest = observed_at;
  }
  return newest;
}
