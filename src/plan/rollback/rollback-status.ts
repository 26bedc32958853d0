import { abbreviateList } from "../../kit/text.ts";
import type { PlannedUnit } from "../../model/document/plan-document.ts";
import type { Advice } from "../../model/next-step.ts";
import { discarding } from "../../model/next-step.ts";
import { isReturning } from "../deployed/deployed-version.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import type { PlanContext } from "../fleet/plan-context.ts";
import { adviseRestOfRollback } from "../record/return-advice.ts";
import { type BoardCell, PENDING_REASONS, type PendingReason } from "../status/cell.ts";
import { describeHold, nameChanges, type RoleRollback, rollbackHold, rolledBackChanges } from "./role-rollback.ts";

/** These say more about a node than that its role was rolled back. */
const KEPT_REASONS: ReadonlySet<PendingReason> = new Set([
  ...PENDING_REASONS.slice(0, PENDING_REASONS.indexOf("rolled-back")),
  "down",
  "unreachable",
  "drained",
  "leaving",
]);

/** A node that still runs the rolled-back version does not count as applied, although main declares that version. */
export function withRolledBackCells(cells: readonly BoardCell[], rollback?: RoleRollback): readonly BoardCell[] {
  if (rollback?.isHolding !== true) return cells;

  const { advice } = rollbackHold(rollback);
  const detail = describeHold(rollback);
  return cells.map((cell): BoardCell => {
    const { node, unit } = cell;
    const isReplaced = cell.state === "pending" ? !KEPT_REASONS.has(cell.reason) : cell.state === "applied";
    if (!isReplaced || !rollback.pins.get(node)?.from) return cell;
    return { node, unit, state: "pending", reason: "rolled-back", since: rollback.request.at, detail, advice };
  });
}

/**
 * Returns the nodes that go back instead of getting main's version, or the rest of an unfinished change. After the hold, a
 * correction takes precedence. A plain revert does not, because it would leave what the release has added.
 */
export function nodesThatReturnFirst(
  { unit, deployed }: Pick<UnitPlan, "unit" | "deployed">,
  rollback: RoleRollback | undefined,
): ReadonlySet<string> {
  if (rollback === undefined) return new Set();

  const declared = new Map(unit.targets.map(({ node, digest }) => [node, digest]));
  const returning = deployed.filter(isReturning);
  const hasFailed = returning.some(({ condition }) => condition === "failed");
  const first = returning.filter(
    ({ node, proof }) => rollback.isHolding || (!hasFailed && declared.get(node) === proof.digest),
  );
  return new Set(first.map(({ node }) => node));
}

/** Returns the command that continues an unfinished rollback. It offers to go on without the nodes that do not answer. */
export function continueRollbackAdvice(
  { unit, deployed }: Pick<UnitPlan, "unit" | "deployed">,
  { request, isHolding }: RoleRollback,
  { facts, availability }: PlanContext,
): Advice {
  const isUnreachable = (node: string): boolean => facts.get(node)?.missedLastContact === true;
  const waiting = deployed.filter(
    (version) => isReturning(version) && !isUnreachable(version.node) && facts.get(version.node)?.down === false,
  );
  if (waiting.length === 0) return [];

  const peers = availability.peers(
    unit,
    waiting.map(({ node }) => node),
  );
  const without = peers.filter((node) => isUnreachable(node) && !request.without.includes(node));
  const again = adviseRestOfRollback(unit.id, without);
  const mayGiveUp = isHolding && waiting.some(({ condition }) => condition === "failed");
  if (!mayGiveUp) return [again];
  return [again, { do: "start", unit: unit.id, ...discarding("gives up the rollback, and releases main as it is") }];
}

/** Returns whether a node is stuck in its return, although main has a correction for it. */
export function blocksCorrection({ unit, deployed }: Pick<UnitPlan, "unit" | "deployed">): boolean {
  const declared = new Map(unit.targets.map(({ node, digest }) => [node, digest]));
  return deployed
    .filter(isReturning)
    .filter(({ condition }) => condition === "interrupted" || condition === "failed")
    .some(({ node, proof }) => declared.get(node) !== proof.digest);
}

export function rollbackFields({
  heldBy,
  rollback,
  deployed,
}: Pick<UnitPlan, "heldBy" | "rollback" | "deployed">): Pick<PlannedUnit, "held" | "rolled_back"> {
  const isRecent = rollback && deployed.some(({ surroundings }) => surroundings !== undefined);
  return {
    ...(heldBy && { held: { unit: heldBy.unit, reason: heldBy.request.reason, changes: [...heldBy.span.changes] } }),
    ...(isRecent && { rolled_back: [...rolledBackChanges(rollback)] }),
  };
}

/** Returns whether a change ends a hold by declaring exactly what the rollback has brought to the nodes. */
export function returnsToPins({ rollback, unit }: Pick<UnitPlan, "rollback" | "unit">): boolean {
  if (rollback === undefined || rollback.endedBy !== null || rollback.isHolding) return false;
  return unit.targets.every(({ node, digest }) => rollback.pins.get(node)?.to.digest === digest);
}

/** Says in a plan that the change ends the hold. A change that does not is shown as stopped. */
export function rollbackNotes({ rollback, unit }: Pick<UnitPlan, "rollback" | "unit">): readonly string[] {
  if (rollback === undefined || rollback.endedBy !== null || rollback.isHolding) return [];

  const changed = abbreviateList(rollback.request.changed);
  const name = `${nameChanges(rollback.span.changes)} (${rollback.request.reason})`;
  if (returnsToPins({ rollback, unit }))
    return [`main returns to what the nodes run, which ends the hold of the rollback of ${name}`];
  return [`this ends the hold of the rollback of ${name}, so check that it corrects ${changed}`];
}

/** Lets the roles of one request go back in the reverse of their order, each after the nodes of the later ones. */
export function inReverseOrder(plans: readonly UnitPlan[], { facts, holds }: PlanContext): readonly UnitPlan[] {
  if (holds.rollbacks.size < 2) return plans;

  const answers = (node: string): boolean => facts.get(node)?.down === false && !facts.get(node)?.missedLastContact;
  const isUnfinished = ({ deployed }: UnitPlan): boolean =>
    deployed.some((version) => isReturning(version) && answers(version.node));
  return plans.map((plan, index) => {
    if (!plan.repairs.some(isReturning)) return plan;

    const later = plans
      .slice(index + 1)
      .filter((other) => other.rollback?.request.run_id === plan.rollback?.request.run_id);
    return later.some(isUnfinished)
      ? { ...plan, repairs: plan.repairs.filter((version) => !isReturning(version)) }
      : plan;
  });
}
