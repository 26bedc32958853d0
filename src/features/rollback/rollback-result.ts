import type { ReconcileResult } from "../../engine/run/reconcile-result.ts";
import { abbreviateList } from "../../kit/text.ts";
import { type Advice, formatCommand } from "../../model/next-step.ts";
import type { DriftItem } from "../../model/node/drift-item.ts";
import { OUTCOMES } from "../../model/node/node-outcome.ts";
import { nodeDataWarning, plannedContainers, withInterruption } from "../../model/node/planned-container.ts";
import { itemName } from "../../model/node/resource-name.ts";
import type { RollbackPin } from "../../model/observed/rollback-events.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { unitOfItem } from "../../observed/recorded-items.ts";
import { type CommandResult, EXIT } from "../../output/result.ts";
import { reasonList } from "../../output/text/reason-list.ts";
import { isReturning } from "../../plan/deployed/deployed-version.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { unitStatus } from "../../plan/fleet/unit-status.ts";
import { releaseOn } from "../../plan/record/release-on.ts";
import { adviseRollbackWithData } from "../../plan/record/return-advice.ts";
import { describeHold } from "../../plan/rollback/role-rollback.ts";
import { serviceInterruptionOf } from "../../resources/due-restart.ts";
import type { PreviewLog } from "../rollouts/apply/preview-visits.ts";
import { type ReturnedData, type RolledBackNode, type RolledBackRole, renderRollback } from "./render-rollback.ts";
import { rollbackJson } from "./rollback-json.ts";

interface ResultOptions {
  readonly preview: PreviewLog | null;
  readonly preparesRevert: boolean;
  /** The commands that go further back, if the request only repeated one that had finished. */
  readonly further: Advice | null;
  readonly data: readonly ReturnedData[];
  /** The roles whose data could go back too. */
  readonly offersData: readonly string[];
  /** What to do about each node that keeps an unmerged change. */
  readonly trialAdvice: readonly Advice[];
  readonly observedState: ObservedState;
}

/** Returns whether every node had returned before the request was recorded. */
export function isRepetition(plans: readonly UnitPlan[], ran: ReconcileResult, { states }: ObservedState): boolean {
  const isUnvisited = (unit: string, [node, { from, visit }]: readonly [string, RollbackPin]): boolean =>
    from === null || states.get(node)?.markers.find((marker) => marker.unit === unit)?.run_id === visit;
  const hadReturned = ({ unit, rollback, deployed }: UnitPlan): boolean =>
    !deployed.some(isReturning) && [...(rollback?.pins ?? [])].every((pin) => isUnvisited(unit.id, pin));

  return ran.outcomes.length === 0 && plans.every(hadReturned);
}

/** Builds the result of `rollback`. It exits with 4 if only nodes that do not answer, or are left out, are missing. */
export function rollbackResult(
  plans: readonly UnitPlan[],
  ran: ReconcileResult,
  { preview, preparesRevert, further, data, offersData, trialAdvice, observedState }: ResultOptions,
): CommandResult {
  const roles = plans.flatMap((plan) => summarizeRole(plan, ran, preview, observedState) ?? []);
  const states = new Set(roles.flatMap(({ nodes }) => nodes.map(({ state }) => state)));
  const unfinished = preview === null ? data.filter(({ isDone }) => !isDone) : [];
  const hasFailed =
    ran.stopped !== null ||
    unfinished.length > 0 ||
    states.has("failed") ||
    states.has("waiting") ||
    !states.has("restored");
  const codeWithoutFailure = states.has("unreachable") ? EXIT.notObserved : EXIT.ok;
  const exitCode = hasFailed ? EXIT.failed : codeWithoutFailure;

  const adviceOf = (plan: UnitPlan): Advice =>
    preparesRevert && plan.rollback?.isHolding ? plan.rollback.advice : unitStatus(plan).advice;
  // One restore finishes all of a node's stacks, and a second would discard what they have written since.
  const firstOfEachNode = unfinished.filter((stack) => stack === unfinished.find(({ node }) => node === stack.node));
  const view = {
    roles,
    isDryRun: preview !== null,
    drains: preview?.commands ?? [],
    stopped: ran.stopped?.reason ?? null,
    isUnchanged: further !== null && exitCode === EXIT.ok,
    data,
    next: [
      ...firstOfEachNode.map(({ finish }) => [finish]),
      ...(further?.length ? [further] : []),
      ...(preview !== null && !hasFailed ? [] : plans.map(adviceOf)),
      ...trialAdvice,
      ...offersData.map((unit) => [adviseRollbackWithData(unit)]),
    ],
  };
  return { exitCode, document: rollbackJson(view), text: (paint) => renderRollback(view, paint) };
}

function summarizeRole(
  plan: UnitPlan,
  ran: ReconcileResult,
  preview: PreviewLog | null,
  observedState: ObservedState,
): RolledBackRole | null {
  const { unit, rollback } = plan;
  if (rollback === undefined) return null;

  const items =
    preview?.visits.flatMap(({ observed }) => observed.entries.map(({ item }) => item)) ??
    ran.reports.flatMap((report) => report.items);

  const targets = new Set(unit.targets.filter(({ action }) => action === "converge").map(({ node }) => node));
  const nodes = [...rollback.pins].flatMap(([node, { from, to }]) => {
    if (from === null || !targets.has(node)) return [];
    const own = items.filter((item) => item.host === node && unitOfItem(item) === unit.id);
    const changes = [...own.flatMap(describeChanges), ...(preview === null ? [] : own.flatMap(describeRisk))];
    return { node, from, to, changes: [...new Set(changes)], ...stateOf(node, plan, ran) };
  });

  // No release has these nodes, so the rollback does not know where they would return from.
  const unmerged = [...targets].filter(
    (node) => !rollback.pins.get(node)?.from && releaseOn(node, unit.id, observedState).present?.commit === null,
  );

  const { left = [], irreversible } = rollback.request;
  const stays = [...left, ...rollback.request.stays];
  if (unmerged.length > 0)
    stays.push(`what was applied unmerged on ${abbreviateList(unmerged)}, until a revert or a correction is merged`);

  const hold = rollback.isHolding ? describeHold(rollback) : null;
  return { unit: unit.id, nodes, undoes: rollback.span.changes, stays, irreversible, hold };
}

/** Returns one line for a resource that changes, and for a stack one for each service. */
function describeChanges(item: DriftItem): readonly string[] {
  const { verb, params } = item.action_to_apply;
  if (verb === "noop") return [];

  const containers = plannedContainers({ params }).map((container) => {
    const { action, service, to } = container;
    const image = to === undefined ? "" : ` from ${to}`;
    const what = `${action} ${itemName(item)}/${service}${image}`;
    // A team whose releases lose no request would not expect this of a release from before `start_first`.
    const isStopped = action === "recreate" && !container.start_first && container.interruption === undefined;
    return isStopped ? `${what} with an interruption` : withInterruption(what, container);
  });
  if (containers.length > 0) return containers;

  const reasons = Array.isArray(params.reasons) ? params.reasons.map(String) : [];
  return [`${serviceInterruptionOf({ verb, params, reasons }) ?? verb} ${itemName(item)}`];
}

/** A dry run assumes that each visit succeeds, so it has no outcome that would say this. */
function describeRisk(item: DriftItem): readonly string[] {
  const isObstacle = item.severity === "error" && item.action_to_apply.verb === "noop";
  if (isObstacle) return [`${itemName(item)} is in the way: ${reasonList(item).join(", ")}`];

  const warning = nodeDataWarning(item.action_to_apply);
  return warning === null ? [] : [warning];
}

const NOT_READ = `returned in an earlier run, and was not read again; ${formatCommand("audit")} reads it`;

function stateOf(node: string, plan: UnitPlan, ran: ReconcileResult): Pick<RolledBackNode, "state" | "message"> {
  const outcomes = ran.outcomes.filter((outcome) => outcome.node === node && outcome.unit === plan.unit.id);
  const failure = outcomes.find(({ outcome }) => outcome !== "converged");
  if (failure !== undefined)
    return { state: OUTCOMES[failure.outcome].observed ? "failed" : "unreachable", message: failure.message };

  const cell = plan.cells.find((candidate) => candidate.node === node);
  const isIdle = cell?.state === "pending" && (cell.reason === "down" || cell.reason === "disabled");
  const version = plan.deployed.find((candidate) => candidate.node === node);
  const isMissing = version === undefined ? isIdle : isReturning(version) || version.isInstall;
  if (isMissing) {
    const isLeftOut = isIdle || ran.silent.includes(node) || plan.rollback?.request.without.includes(node);
    return isLeftOut
      ? { state: "unreachable", message: "a later run rolls it back once it is available" }
      : { state: "waiting", message: "" };
  }

  const drained = plan.drained.find((cause) => cause.node === node);
  if (drained !== undefined) return { state: "failed", message: drained.detail };

  const remarks = outcomes.map(({ message }) => message).filter(Boolean);
  return { state: "restored", message: outcomes.length === 0 ? NOT_READ : remarks.join("; ") };
}

/** Reports a request that is recorded although this command could not carry it out. */
export function recordedOnly(units: readonly string[], refusal: CommandResult): CommandResult {
  const line = `The rollback of ${units.join(", ")} is recorded, and holds the release. An active reconcile carries it out, or else the next one.`;
  return {
    exitCode: EXIT.failed,
    document: { ...(refusal.document as object), recorded: true },
    text: (paint) => `${line}\n${refusal.text(paint)}`,
  };
}
