import type { DesiredState } from "../../../desired/desired-state.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanCounts, PlannedGroup, PlannedItem, PlannedUnit } from "../../../model/document/plan-document.ts";
import { formatAction, formatAdvice } from "../../../model/next-step.ts";
import { ownerOf, parseUnit } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { describeProgramDowngrades, describeUnmergedCode } from "../../../plan/data/unrecorded-code.ts";
import { describeVersion, type VerifiedVersion } from "../../../plan/deployed/deployed-version.ts";
import { blastRadius, type HealthyByClass, wavesWithRestarts } from "../../../plan/document/blast-radius.ts";
import { attemptedWaves, reviewedNodes } from "../../../plan/fleet/attempts.ts";
import { blockerTexts } from "../../../plan/fleet/blocker.ts";
import type { Companion } from "../../../plan/fleet/companions.ts";
import { type NextUnitAction, overridesOf, type UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { releaseOn } from "../../../plan/record/release-on.ts";
import { redirectToRevert } from "../../../plan/record/return-advice.ts";
import { returnsToPins, rollbackFields, rollbackNotes } from "../../../plan/rollback/rollback-status.ts";
import { verifiedProof } from "../../../plan/stages/carried-change.ts";
import type { Availability } from "../../../plan/waves/availability.ts";
import { rolloutHoursOf } from "../../../plan/waves/holds.ts";
import { hasOtherRules } from "../../../plan/waves/role-versions.ts";
import { ROLLBACK_HEALTH_WAIT_MS } from "../../../resources/upgrade/upgrade-spec.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import type { Unit } from "../../../units/contract.ts";
import { declarationOf } from "../../../units/index.ts";
import { dataOf } from "../../../units/node-data.ts";
import { isParcel, isProvable, roundOf, storedKindOf } from "../../../units/unit-predicates.ts";
import { adoptionNotes } from "./adoption-notes.ts";
import { companionNotes } from "./companion-notes.ts";
import { describeFailurePolicy, rollsBackAutomatically } from "./describe-failure-policy.ts";
import { crossingDrainNotes, lastLiveNotes, withDrainItems } from "./drain-items.ts";
import { expectedDuration } from "./expected-duration.ts";
import { firstVersionNotes } from "./first-version-notes.ts";
import { groupsOf } from "./item-groups.ts";
import { engineRestartNotes } from "./neighbor-notes.ts";

/** The predicted changes that restore one deployed version, keyed by node. */
export interface PredictedRepair {
  readonly unit: Unit;
  readonly version: VerifiedVersion;
  readonly items: ReadonlyMap<string, readonly PlannedItem[]>;
  /** Set if the version is not installed after all, and says on which node and why. */
  readonly refusal?: string;
}

/** The context shared by all units of one plan. */
export interface UnitContext {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly observedState: ObservedState;
  readonly healthy: HealthyByClass;
  readonly availability: Availability;
  /** The roles that have a health check on some node. */
  readonly witnesses: readonly string[];
  /** Returns a unit's version in the base revision, or null if the base lacks the unit. */
  readonly versionBefore: (plan: UnitPlan) => number | null;
  /** The planned items, keyed by unit and then by node. */
  readonly items: ReadonlyMap<string, ReadonlyMap<string, readonly PlannedItem[]>>;
  /** The repairs of earlier versions, keyed by the unit that waits. */
  readonly repairs: ReadonlyMap<string, readonly PredictedRepair[]>;
  readonly nodeDurations: ReadonlyMap<string, number>;
  /** The interval between scheduled runs in milliseconds, or null if unknown. */
  readonly scheduleMs: number | null;
  /** Returns the later roles that are applied together with a unit where it breaks a health check. */
  readonly companionsOf: (plan: UnitPlan) => readonly Companion[];
  /** The unit ids in run order. */
  readonly order: readonly string[];
  /** For each node, the units that the run applies earlier. */
  readonly before: ReadonlyMap<string, readonly string[]>;
  /** A grouping key for each unit. Units with the same key are applied to a node in one visit. */
  readonly shared: ReadonlyMap<string, string | null>;
}

/** A revert during a hold only confirms what the rollback has verified. */
function unknownStateNotes(plan: UnitPlan, nodes: readonly string[]): readonly string[] {
  if (nodes.length === 0 || returnsToPins(plan)) return [];
  return [`the state of ${abbreviateList(nodes)} is unknown: every resource is checked, and corrected if it differs`];
}

export function plannedUnit(plan: UnitPlan, context: UnitContext): PlannedUnit {
  const { unit, next, rollout, awaited = [] } = plan;
  const hours = rolloutHoursOf(unit);
  const attempts = attemptedWaves(plan);
  const attempted = new Set(attempts.flat());

  const groups = groupsOf(plan, new Set(reviewedNodes(plan)), context.items.get(unit.id) ?? new Map()).map((group) =>
    withDrainItems(group, unit, context.availability),
  );
  const waves = wavesWithRestarts(attempts, groups);
  const before = new Set([...attempted].flatMap((node) => context.before.get(node) ?? []));
  const rechecked = plan.uncompared.filter((node) => attempted.has(node));

  const shared = context.shared.get(unit.id) ?? null;
  const isBeside = (id: string) => shared !== null && context.shared.get(id) === shared;
  const predicted = context.repairs.get(unit.id) ?? [];
  const repairs = predicted
    .filter(({ refusal }) => refusal === undefined)
    .map((repair) => ({
      version: repair.version,
      groups: groupsOf(repair, new Set(repair.items.keys()), repair.items).map((group) =>
        withDrainItems(group, repair.unit, context.availability),
      ),
    }));

  const routineNotes = [
    ...companionNotes(plan, context.companionsOf(plan), context),
    ...recheckNotes(groups),
    ...exampleNotes(groups),
    ...(hours === null ? [] : [`scheduled runs continue only ${hours.text}`]),
    ...(unit.pace.window === undefined ? [] : [`nodes start only ${unit.pace.window.text}`]),
  ];

  const doubt = doubtOf(unit);
  const round = roundOf(unit);
  return {
    unit: unit.id,
    kind: storedKindOf(unit),
    title: unit.title,
    version: unit.version === null ? null : { from: context.versionBefore(plan), to: unit.version },
    digest: unit.digest,
    risk: unit.risk,
    strategy: next.kind === "start" ? next.strategy : (rollout?.strategy ?? unit.strategy),
    enforced: unit.enforced,
    provable: isProvable(unit) && doubt === null,
    ...(doubt === null ? {} : { why_unprovable: doubt }),
    ...manualFields(plan, context.state),
    ...upgradeField(plan),
    ...(round && { round: round.number }),
    next: nextOf(next, plan),
    waves,
    reasons: reasonsOf(plan),
    targets: unit.targets.map(({ node, class: ofClass, action }) => ({ node, class: ofClass, action })),
    left_out: next.kind === "start" ? [...next.leftOut] : [],
    pending: pendingOf(plan, new Set(plan.heldBy ? [] : reviewedNodes(plan))),
    ...rollbackFields(plan),
    after: context.order.filter((id) => before.has(id) && !isBeside(id)),
    ...(awaited.length > 0 && {
      awaited: awaited.map((unit) => ({
        unit: unit.unit,
        nodes: [...unit.nodes],
        ...(unit.isRolledBack && { held: true as const }),
      })),
    }),
    blast_radius: blastRadius(waves, groups, context.healthy, unit.reboot !== "never"),
    rollback: {
      ...rollbackOf(unit, changesOnlyValues(plan, context) ? "COMMIT" : unit.id),
      on_failure: describeFailurePolicy(unit, next, groups),
      automatic: rollsBackAutomatically(unit, next, groups),
    },
    ...(context.witnesses.length > 0 && { witnesses: [...context.witnesses] }),
    ...(plan.stages.length === 0 ? {} : { stages: plannedStages(plan, context.state) }),
    ...(rechecked.length === 0 ? {} : { rechecked }),
    ...(repairs.length > 0 && {
      repairs: repairs.map(({ version, groups }) => ({ unit: version.unit, commit: version.proof.commit, groups })),
    }),
    notes: [
      ...rollbackNotes(plan),
      ...(rollsBackAutomatically(unit, next, groups) ? downgradeNotes(unit.id, groups, context) : []),
      ...adoptionNotes(unit.id, context.state, context.observedState),
      ...repairs.flatMap(({ version, groups }) => groups.map((group) => repairNote(version, group))),
      ...predicted.flatMap(({ refusal }) => refusal ?? []),
      ...unknownStateNotes(plan, rechecked),
      ...changedRulesNotes(plan, context),
      ...firstVersionNotes(plan, context),
      ...crossingDrainNotes(groups, context.state),
      ...lastLiveNotes(unit, reviewedNodes(plan), groups, context.availability),
      ...unit.notes,
      ...engineRestartNotes(plan, context),
      ...routineNotes,
    ],
    routine: { notes: routineNotes, commands: [], health: false },
    duration: {
      expected_ms: expectedDuration(plan, groups, context.nodeDurations.get(unit.id), context.state),
      worst_wait_ms: context.scheduleMs,
    },
    counts: countItems(groups),
    groups,
    supersedes: plan.supersedes.map(({ id, state }) => ({ id, state })),
    escapes: overridesOf(plan),
    conflicts: [],
  };
}

function manualFields({ unit, cells }: UnitPlan, { parcels }: DesiredState): Pick<PlannedUnit, "by_hand"> {
  const nodes = cells.flatMap((cell) => (cell.state === "pending" && cell.reason === "by-hand" ? cell.node : []));
  const change = parcels.get(parseUnit(unit.id)?.name ?? "")?.change;
  return nodes.length > 0 && change?.kind === "command" ? { by_hand: { instruction: change.apply.trim(), nodes } } : {};
}

function upgradeField({ unit, rollout }: UnitPlan): Pick<PlannedUnit, "upgrade"> {
  if (unit.kind !== "upgrade") return {};

  const { isBreaking, recovery, group, targets, policy, health } = unit;
  const checks = health !== undefined && (health.application !== null || health.sync !== null);
  const approval = rollout?.approved !== true && targets.length > (policy.batch?.canaries ?? 1);
  const order = group?.components.map((component) => component.unit) ?? [];
  return {
    upgrade: {
      ...(health && { watch: { wait_ms: rollout?.rolledBack ? ROLLBACK_HEALTH_WAIT_MS : health.waitMs, checks } }),
      ...(isBreaking && !rollout?.rolledBack && { breaking: { recovery, approval } }),
      ...(group && { group: { id: group.id, failure_policy: group.policy, order } }),
    },
  };
}

/** The rules are in no resource, so no item shows that they change. */
function changedRulesNotes({ unit, cells }: UnitPlan, { state, observedState }: UnitContext): readonly string[] {
  if (state.earlierRoles === undefined) return [];
  const nodes = cells.flatMap(({ node }) =>
    hasOtherRules(state, verifiedProof(observedState, unit.id, node)) ? node : [],
  );
  if (nodes.length === 0 || !state.roles.has(ownerOf(unit.id))) return [];
  return [
    `drain or max_unavailable changes; ${abbreviateList(nodes)} keep the earlier rules until this version reaches them`,
  ];
}

/** A first install has no earlier program. */
function downgradeNotes(
  unit: string,
  groups: readonly PlannedGroup[],
  { state, observedState }: UnitContext,
): readonly string[] {
  const notes = groups.flatMap(({ nodes, items }) => {
    const node = nodes.find((name) => verifiedProof(observedState, unit, name));
    const role = node === undefined ? undefined : assignmentIn(state, unit, node);
    const changed = items.filter(({ verb }) => verb !== "noop").map(({ resource }) => resource);
    const unmerged = nodes.flatMap((name) => {
      const own = assignmentIn(state, unit, name);
      const hasData = own !== undefined && dataOf([own]).length > 0;
      return hasData ? describeUnmergedCode(own, releaseOn(name, unit, observedState), changed) : [];
    });
    return [...unmerged, ...(role === undefined ? [] : describeProgramDowngrades(role, changed))];
  });
  return [...new Set(notes)];
}

function repairNote(version: VerifiedVersion, { nodes, items }: PlannedGroup): string {
  const changed = items.flatMap(({ resource, verb }) => (verb === "noop" ? [] : resource));
  return `while this change waits, ${describeVersion(version)} is applied on ${abbreviateList(nodes)}: ${abbreviateList(changed, MAX_REPAIRED)}`;
}

const MAX_REPAIRED = 10;

function plannedStages({ stages }: UnitPlan, { fleet }: DesiredState): NonNullable<PlannedUnit["stages"]> {
  return stages.map(({ name, nodes, state, detail, awaitsApproval, likelyWaves }, index) => {
    const earlier = fleet.stages.filter((_, at) => at < index && stages[at]?.state !== "skipped");
    const soakMs = Math.max(0, ...earlier.map((stage) => stage.soakMs));
    return {
      name,
      nodes: [...nodes],
      state,
      detail,
      ...(state === "soaking" && soakMs > 0 && { soak_ms: soakMs }),
      ...(awaitsApproval && { approval: true as const }),
      ...(likelyWaves && { likely_waves: likelyWaves.map((wave) => [...wave]) }),
    };
  });
}

function recheckNotes(groups: readonly PlannedGroup[]): readonly string[] {
  const causes = groups.flatMap(({ items }) => items.find(({ rechecks }) => rechecks !== undefined)?.resource ?? []);
  return [...new Set(causes)].map(
    (cause) => `resources listed after ${cause} are checked again, and corrected if it changes them`,
  );
}

/** Returns why the nodes probably cannot verify a role, or null. */
function doubtOf(unit: Unit): string | null {
  return unit.kind === "role" ? (unit.verifiability?.doubt ?? null) : null;
}

/** Describes how to roll a unit back: a parcel's own rollback step, or reverting a role to its previous version. */
function rollbackOf(unit: Unit, reverted: string): Pick<PlannedUnit["rollback"], "how" | "tier"> {
  const { rollback } = unit;
  if (!isParcel(unit)) return { how: rollback ?? formatAction(redirectToRevert(reverted)), tier: "declared" };
  return rollback === null ? { how: "it names no rollback", tier: "none" } : { how: rollback.trim(), tier: "declared" };
}

/**
 * Returns whether only a variable or a secret changed. Reverting the role would then undo nothing, so the commit must
 * be reverted.
 */
function changesOnlyValues({ unit, cells }: UnitPlan, { baseState }: UnitContext): boolean {
  const isOutdated = cells.some((cell) => cell.state === "pending" && cell.reason === "other-digest");
  return isOutdated && baseState !== null && declarationOf(unit.id, baseState)?.digest === unit.digest;
}

export const NO_ITEMS: PlanCounts = { create: 0, change: 0, unknown: 0, remove: 0, restart: 0, keep: 0, obstacle: 0 };

/** Counts items by kind, once for each node. */
function countItems(groups: readonly PlannedGroup[]): PlanCounts {
  const counts = { ...NO_ITEMS };
  for (const { nodes, items } of groups)
    for (const { kind } of items) if (kind !== "warning") counts[kind] += nodes.length;
  return counts;
}

function exampleNotes(groups: readonly PlannedGroup[]): readonly string[] {
  const notes = groups.flatMap(({ nodes, items }) =>
    items.flatMap(({ resource, example }) =>
      example === undefined || nodes.join() === example.name
        ? []
        : `${resource} is shown as on ${example.name}; each node gets its own name and address`,
    ),
  );
  return [...new Set(notes)];
}

function pendingOf({ cells }: UnitPlan, attempted: ReadonlySet<string>): PlannedUnit["pending"] {
  return cells.flatMap((cell) => {
    if (cell.state !== "pending" || attempted.has(cell.node)) return [];
    return [{ node: cell.node, reason: cell.reason, detail: cell.detail }];
  });
}

function reasonsOf({ next }: UnitPlan): PlannedUnit["reasons"] {
  const reasons = next.kind === "start" ? next.reasons : undefined;
  return reasons === undefined ? null : { ...reasons, warnings: [...reasons.warnings] };
}

function nextOf(next: NextUnitAction, { unit, rollout }: UnitPlan): PlannedUnit["next"] {
  const defaults = {
    kind: next.kind,
    because: null,
    round: rollout?.round ?? null,
    state: rollout?.state ?? null,
    detail: "",
    hint: "",
    waiting_on: [],
  };
  switch (next.kind) {
    case "nothing":
    case "observe":
      return defaults;
    case "start":
      return { ...defaults, because: next.because, round: next.round };
    case "stopped":
      return { ...defaults, detail: next.detail, hint: formatAdvice(next.advice) };
    case "out-of-hours":
      return { ...defaults, detail: `goes on ${next.opens}` };
    case "no-node":
      return { ...defaults, detail: next.detail };
    case "waiting": {
      const because = isParcel(unit) && rollout?.rolledBack ? "leaving" : null;
      return { ...defaults, because, waiting_on: blockerTexts(next.on) };
    }
  }
}
