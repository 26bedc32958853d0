import type { DecisionCode, PlanDocument, PlannedUnit } from "../../model/document/plan-document.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { riskyEffects } from "../document/escalation.ts";
import { plannedVisits } from "../document/planned-visits.ts";
import { planOfUnits } from "../document/reviewed-plan.ts";
import { FORMER_PART } from "../leftovers/compare-leftovers.ts";
import { nameChanges } from "../rollback/role-rollback.ts";
import { rollbacksByUnit } from "../rollback/rollback-log.ts";
import { verifiedProof } from "../stages/carried-change.ts";
import { findUnreviewedTrust } from "../trust/unreviewed-trust.ts";

export interface Objection {
  readonly kind: "after-rollback" | "rolled-back" | "below-data" | "trust" | "storage" | "other-role" | "removal";
  /** It may name nodes and resources. */
  readonly message: string;
}

export interface UnreadChange {
  /** The roles that it is meant to change. */
  readonly units: readonly string[];
  /** For each part of a build: the last rollback after which a person has merged one, or null if there is none. */
  readonly reviewedRollbacks?: readonly (string | null)[];
  /** The plans of work that is admitted and still due. Its removals, storage and trust are not this change's. */
  readonly admitted?: readonly PlanDocument[];
}

const STORAGE_DECISIONS: readonly DecisionCode[] = [
  "other-storage",
  "data-missing",
  "data-stays",
  "not-backed-up",
  "backed-up",
  "first-backup",
];

/** Lists the reasons why a change must not reach the nodes before a person has read its plan. */
export function needsPerson(
  plan: PlanDocument,
  observedState: ObservedState,
  change: UnreadChange,
): readonly Objection[] {
  const own = planOfUnits(plan, (unit) => change.units.includes(unit));
  const rolledBack = change.units.filter((unit) => followsRollback(observedState, unit, change));
  const belowData = own.units.filter(({ below_data }) => below_data !== undefined);
  const others = plan.units.filter(({ unit, unrelated }) => !unrelated && !change.units.includes(unit));

  const { admitted = [] } = change;
  const trust = findUnreviewedTrust(
    admitted.flatMap((earlier) => earlier.trust),
    plan.trust,
  );
  const describeAdded = (list: (document: PlanDocument) => readonly Effect[]): readonly string[] => {
    const known = new Set(admitted.flatMap(list).map(({ key }) => key));
    return list(own)
      .filter(({ key }) => !known.has(key))
      .map(({ message }) => message);
  };

  const found: readonly (readonly [Objection["kind"], readonly string[]])[] = [
    ["after-rollback", rolledBack.map((unit) => `${unit} is rolled back`)],
    ["rolled-back", own.units.flatMap(describeRolledBack)],
    ["below-data", belowData.map(({ unit }) => `${unit} may be older than its data`)],
    ["trust", trust.map(({ code, subject }) => `trust changes: ${code} ${subject}`.trim())],
    ["storage", describeAdded(listStorageChanges)],
    ["other-role", others.map(({ unit }) => `it also changes ${unit}`)],
    ["removal", describeAdded(listRemovals)],
  ];
  return found.flatMap(([kind, messages]) => [...new Set(messages)].map((message) => ({ kind, message })));
}

/** Identifies the last rollback that a person has requested for a role, or returns null if there was none. */
export function lastRollbackOf(observedState: ObservedState, unit: string): string | null {
  return rollbacksByUnit(observedState).get(unit)?.[0]?.request.at ?? null;
}

/** A newer version may contain the fault, also after a revert has ended the hold. */
function followsRollback(observedState: ObservedState, unit: string, { reviewedRollbacks }: UnreadChange): boolean {
  const [last] = rollbacksByUnit(observedState).get(unit) ?? [];
  if (last === undefined) return false;
  if (last.endedBy === null) return true;

  // No change in the fleet's repository shows that the application has been corrected.
  if (reviewedRollbacks !== undefined) return reviewedRollbacks.some((reviewed) => reviewed !== last.request.at);

  const pins = last.request.pins.map((pin) => ({ ...pin, now: verifiedProof(observedState, unit, pin.node)?.digest }));
  const hasLaterRelease = pins.some(
    ({ now, from, to }) => now !== undefined && now !== from?.digest && now !== to.digest,
  );
  const runsRestoredRelease = pins.some(({ now, to }) => now === to.digest);
  return last.endedBy === "merge" && !hasLaterRelease && runsRestoredRelease;
}

function describeRolledBack({ unit, held, brings_back: restored = [] }: PlannedUnit): readonly string[] {
  return [
    ...restored.map(({ changes }) => `it brings back ${nameChanges(changes)}, which was rolled back`),
    ...(held === undefined || held.unit === unit ? [] : [`${held.unit} is rolled back`]),
  ];
}

/** What a plan does on one node. Its key is the same in every plan that does it. */
interface Effect {
  readonly key: string;
  readonly message: string;
}

function listStorageChanges({ decisions }: PlanDocument): readonly Effect[] {
  return decisions
    .filter(({ code }) => STORAGE_DECISIONS.includes(code))
    .flatMap(({ code, unit, subject, nodes, text }) =>
      (nodes.length === 0 ? [""] : nodes).map((node) => ({
        key: [code, unit, node, subject, text].join(" "),
        message: text,
      })),
    );
}

function listRemovals(plan: PlanDocument): readonly Effect[] {
  return [...plannedVisits(plan)]
    .filter(({ item }) => !item.reasons.includes(FORMER_PART))
    .flatMap(riskyEffects)
    .filter(({ code }) => code === "destructive")
    .map(({ key, subject, what }) => ({ key, message: `${subject} ${what}` }));
}
