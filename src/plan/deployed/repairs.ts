import { abbreviateList } from "../../kit/text.ts";
import { type Advice, RECONCILE } from "../../model/next-step.ts";
import { rolloutId } from "../../model/unit.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import type { PlanOptions, UnitPlan } from "../fleet/fleet-plan.ts";
import { isNamedByOperator } from "../fleet/plan-context.ts";
import type { BoardCell } from "../status/cell.ts";
import { describeIgnoredResources } from "../status/ignored-drift.ts";
import { withNotes } from "../status/pending-details.ts";
import { mayHeal } from "../status/proof-status.ts";
import { repairStep } from "../status/repair-step.ts";
import { isUnfixableByApply, summarizeDriftItems } from "../status/summarize-drift-items.ts";
import type { Holds } from "../waves/holds.ts";
import type { Purpose, Trigger } from "../waves/purpose.ts";
import { type DeployedVersion, describeVersion, isReturning } from "./deployed-version.ts";

export interface RepairRules {
  /** The unit whose newest version waits, and all of its deployed versions. */
  readonly unit: Unit;
  readonly deployed: readonly DeployedVersion[];
  readonly holds: Holds;
  readonly options: PlanOptions;
  readonly trigger: Trigger;
  /** Whether the run lacks a secret of the unit. */
  readonly lacksSecret: boolean;
  /** Whether a run may repair this drift from an earlier parcel that the operator has not selected. */
  readonly isHealable: (drift: DeployedVersion["drift"]) => boolean;
}

/** Selects the deployed versions that a run restores or installs. */
export function dueRepairs(candidates: readonly DeployedVersion[], rules: RepairRules): readonly DeployedVersion[] {
  const { unit, deployed, options } = rules;
  const failures = deployed.filter(({ condition }) => condition === "failed").length;
  const isUnasked = failures <= unit.policy.failureThreshold;
  const isExplicit = options.isExplicit === true;

  const isDue = (version: DeployedVersion): boolean => {
    const { condition, drift, isInstall, ignored = [] } = version;
    if (condition === "newer") return failures <= unit.policy.failureThreshold || isExplicit;
    if (condition === "interrupted") return true;
    if (condition === "missing") return isUnasked || isExplicit;

    // Like the newest parcel, an earlier one is repeated only if the operator selects it.
    const isSelected = !isParcel(unit) || [unit.id, version.unit].some((id) => options.units?.has(id));
    if (condition === "failed") return isExplicit && (isSelected || isInstall);
    if (!isRepairable(version) || !(isSelected || rules.isHealable(drift))) return false;
    return isExplicit || (isUnasked && options.heal && mayHeal({ items: drift, ignored }) && !version.isAdopted);
  };

  const selected = options.atOnce === true ? [] : candidates.filter(({ node }) => options.nodes?.has(node) !== false);
  const isRestored = ({ isInstall }: DeployedVersion): boolean =>
    !isParcel(unit) &&
    !options.restores?.later.has(unit.id) &&
    (isInstall || options.restores?.units.has(unit.id) === true);
  return selected
    .filter(options.restores === undefined ? isDue : isRestored)
    .filter((version) => !isHeld(version, rules));
}

function isHeld(version: DeployedVersion, rules: RepairRules): boolean {
  const { unit: id, proof, isInstall, condition } = version;
  const { unit, holds, trigger, lacksSecret } = rules;
  const purpose = rules.options.restores === undefined ? purposeOfRepair(version) : "restore";
  const work = { purpose, trigger, unit, isInstall, rolloutId: rolloutId(id, proof.unit_digest) } as const;
  if (lacksSecret && holds.obeys("missing-secret", work)) return true;

  const hold = holds.find({ ...work, isUnitNamed: isNamedByOperator(unit, rules) });
  // A repair that an earlier run left unfinished is completed at any hour.
  return hold !== null && !(hold.kind === "hours" && condition === "interrupted");
}

export function purposeOfRepair(version: DeployedVersion): Purpose {
  return isReturning(version) ? "role-rollback" : "repair";
}

function isRepairable({ condition, drift }: DeployedVersion): boolean {
  return condition === "drifted" && drift.some((item) => !isHealthCheck(item.resource) && !isUnfixableByApply(item));
}

/** Says how a node differs from its deployed version, or returns an empty string if it does not. */
function describeCondition(version: DeployedVersion): string {
  const name = describeVersion(version);
  switch (version.condition) {
    case "drifted": {
      const resets = isRepairable(version) ? describeIgnoredResources(version.ignored ?? []) : "";
      return [`differs from ${name}: ${summarizeDriftItems(version.drift)}`, resets].filter(Boolean).join("; ");
    }
    case "newer":
      return `has not returned to ${name} yet`;
    case "missing":
      return `lacks ${name}, which its stage runs`;
    case "interrupted":
      return `was being restored to ${name} when a run ended`;
    case "failed":
      return `could not be restored to ${name}`;
    default:
      return "";
  }
}

/** Adds to each pending cell how its node differs from the deployed version. */
export function withVersionConditions(
  cells: readonly BoardCell[],
  deployed: readonly DeployedVersion[],
): readonly BoardCell[] {
  const drifted = new Map(
    deployed
      .filter((version) => version.condition === "drifted" || isReturning(version))
      .map((version) => [version.node, version]),
  );
  if (drifted.size === 0) return cells;

  return cells.map((cell) => {
    const version = drifted.get(cell.node);
    if (version === undefined || cell.state !== "pending") return cell;
    if (isReturning(version) && cell.reason !== "rolled-back") return cell;
    const details = withNotes(cell, describeCondition(version));
    // Programs match on the reason, so a node that may still run the release must not count as rolled back.
    return { ...cell, ...details, ...(isReturning(version) && { reason: "unfinished" as const }) };
  });
}

export interface RepairAdvice {
  readonly detail: string;
  /** The command that repairs the nodes, if there is one. */
  readonly advice: Advice;
  readonly hasFailed: boolean;
}

/** Describes the waiting nodes that differ from their deployed version, or returns null if there are none. */
export function repairAdvice({
  unit,
  next,
  deployed,
  repairs,
  repairsOnRequest,
}: Pick<UnitPlan, "unit" | "next" | "deployed" | "repairs" | "repairsOnRequest">): RepairAdvice | null {
  const coming = new Set(next.kind === "start" ? next.waves.flat() : []);
  // A repair would undo an edit that the waiting version keeps.
  const differing = deployed.filter(
    (version) => !coming.has(version.node) && !version.isAdopted && describeCondition(version) !== "",
  );
  const [first, ...others] = differing;
  if (first === undefined) return null;

  const more = others.length === 0 ? "" : `; also ${abbreviateList(others.map(({ node }) => node))}`;
  const manual = repairsOnRequest.find((version) => differing.includes(version) && !isReturning(version));
  const apply: Advice = manual
    ? [repairStep({ do: "apply", ...(isParcel(unit) && { unit: manual.unit }), nodes: [manual.node] }, manual.drift)]
    : [];

  return {
    detail: `${first.node} ${describeCondition(first)}${more}`,
    advice: repairs.some((version) => deployed.includes(version)) ? [RECONCILE] : apply,
    hasFailed: differing.some(({ condition }) => condition === "failed"),
  };
}
