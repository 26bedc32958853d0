import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { recordDeployedDrift } from "../../../engine/deployed/audit-deployed.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { missingSecrets } from "../../../engine/node/secret-values.ts";
import { reconcile } from "../../../engine/run/reconcile.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import type { RunRecorder } from "../../../engine/run/run-recorder.ts";
import type { RunStopReason } from "../../../engine/run/stop-check.ts";
import type { NodeCheckResult } from "../../../engine/visit/node-check.ts";
import { Visits } from "../../../engine/visit/visits.ts";
import { describeStopped } from "../../../model/node/baseline.ts";
import { type DriftReport, driftStats } from "../../../model/node/drift-report.ts";
import { type NodeOutcome, OUTCOMES } from "../../../model/node/node-outcome.ts";
import { describeCopies } from "../../../model/node/saved-copy.ts";
import { parseUnit } from "../../../model/unit.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import type { FleetPlan, PlanOptions } from "../../../plan/fleet/fleet-plan.ts";
import { planFleet } from "../../../plan/fleet/planner.ts";
import type { ReconciledUnit } from "../../../plan/fleet/unit-after.ts";
import type { UncheckedResource } from "../../../plan/status/audit-findings.ts";
import { isMarkedDown } from "../../../plan/status/down-verdict.ts";
import { obeys } from "../../../plan/waves/hold-table.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { dataOf } from "../../../units/node-data.ts";
import { type UnappliedUpgrade, unappliedUpgrades } from "../reconcile/unapplied-upgrades.ts";
import { failedUnits, type RetriedUnit, retryFailed } from "../signals/retry-failed.ts";
import { type DeferredUnit, deferredUnits, type RefusedApply, refusedApply } from "./apply-turns.ts";

export interface RecordedApplyRequest {
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  /** The names of the selected nodes, in roster order. */
  readonly nodes: readonly string[];
  /** The selected units, or null for all. */
  readonly units: ReadonlySet<string> | null;
  /** The nodes that the user named explicitly. They are tried even if they are marked as down. */
  readonly named: ReadonlySet<string>;
  /** The commit on main, or null when applying unmerged changes, which use a single wave. */
  readonly commit: string | null;
  readonly actor: string;
  /** The recorder, opened while holding this run's lock. */
  readonly recorder: RunRecorder;
  readonly commits: EarlierCommits;
}

export interface RecordedApply {
  readonly kind: "applied";
  /** Two drift reports for each node that answered: before and after the apply. */
  readonly reports: readonly DriftReport[];
  /** One outcome for each selected node. */
  readonly outcomes: readonly NodeOutcome[];
  /** The outcome of each unit on each node that it was applied to. */
  readonly visits: ReconcileResult["outcomes"];
  /** The units that are due on these nodes but were not applied, with the reasons. */
  readonly held: readonly DeferredUnit[];
  readonly units: readonly ReconciledUnit[];
  /** The failed units that were retried, since a manual apply implies a retry. */
  readonly retried: readonly RetriedUnit[];
  /** The nodes that are marked as down but were tried because the user named them. */
  readonly despiteVerdict: readonly string[];
  /** The nodes that were skipped because they are marked as down. */
  readonly down: readonly string[];
  /** Why the run stopped early, or null if it finished. */
  readonly stopped: RunStopReason | null;
  /** The nodes whose changes could not be saved to observed state. */
  readonly unrecorded: readonly string[];
}

/**
 * Implements `rollcall apply`: reads the selected nodes, then reconciles them and repairs their drift. It uses the same
 * waves, gates and observed state as any other run.
 */
export async function applyRecorded(
  request: RecordedApplyRequest,
  run: RunContext,
  visits = new Visits({ ...request, observedState: request.recorder.observedState, now: run.clock.now() }),
): Promise<RecordedApply | RefusedApply> {
  const { recorder, secrets, commit, commits, actor, units } = request;
  const state = withoutDownMarks(request.state, request.named);
  const missing = missingSecrets(state, secrets);
  const asked = new Set(request.nodes);
  const planWith = (wanted: PlanOptions): FleetPlan =>
    planFleet(state, recorder.observedState, run.clock.now(), { ...wanted, missingSecrets: missing });

  const namedDown = new Set(
    request.state.nodes.filter(({ name, down }) => down !== null && request.named.has(name)).map(({ name }) => name),
  );
  const all: PlanOptions = { heal: true, isExplicit: true, atOnce: commit === null, namedDown };
  const everywhere = units === null ? all : { ...all, units };
  const options = asked.size === state.nodes.length ? everywhere : { ...everywhere, nodes: asked };
  const failed = commit === null ? [] : failedUnits(planWith(all), { nodes: asked, units });

  // Unreachable nodes are not retried, so they stay failed.
  const met = await visits.checks.check([...new Set(failed.flatMap(({ nodes }) => nodes))], run);
  const retried = retryFailed(
    failed,
    new Set(met.filter(({ outcome }) => outcome === null).map(({ node }) => node)),
    recorder,
  );

  const refusal = refusedApply(request.nodes, planWith(options), planWith(everywhere));
  if (refusal !== null) {
    if (commit !== null) await publishChecks(met, recorder);
    return refusal;
  }

  const isDown = (node: Node): boolean =>
    asked.has(node.name) && isMarkedDown(node, recorder.observedState, run.clock.now());
  const down = state.nodes.filter(isDown).map(({ name }) => name);
  const checkFirst = request.nodes.filter((name) => !down.includes(name));
  const before = await visits.checks.check(checkFirst, run);

  const isReplaced = ({ node, machineId }: NodeCheckResult): boolean =>
    recorder.observedState.states
      .get(node)
      ?.markers.some((marker) => (marker.machine_id ?? machineId) !== machineId) === true;
  const replaced = new Set(before.filter(isReplaced).map(({ node }) => node));
  const unchecked =
    commit === null ? [] : await recordDeployedDrift(before, { state, secrets, commits, units }, recorder, run);

  const turns = { commits, visits, checkFirst, missingSecrets: missing, budgetMs: null, marksReconciled: false };
  const result = await reconcile({ state, commit, actor, recorder, options, ...turns }, run);
  const final = planWith(options);
  const held = deferredUnits(asked, final);
  const lacking = unappliedUpgrades(final, units, state);
  await visits.checks.completeChecks(checkFirst, run);

  const after = checkFirst.map((name) => visits.checks.latest(name, run));
  return {
    kind: "applied",
    reports: request.nodes
      .flatMap((name) => reportsOf(name, { before, after }, units))
      .map((report) => visits.skippedCommands.removeFrom(report)),
    outcomes: request.nodes.map((name) =>
      outcomeOf(name, { result, before, held, down, state, unchecked, lacking, replaced }),
    ),
    visits: result.outcomes,
    held,
    units: result.units,
    retried,
    despiteVerdict: request.state.nodes
      .filter(({ name, down: verdict }) => request.named.has(name) && verdict !== null)
      .map(({ name }) => name),
    down,
    stopped: result.stopped,
    unrecorded: result.unrecorded,
  };
}

/** Publishes the results of node checks, which remain valid even though the apply was refused. */
async function publishChecks(checks: readonly NodeCheckResult[], recorder: RunRecorder): Promise<void> {
  for (const check of checks) recorder.recordCheck(check);
  await recorder.publish();
}

/** Clears the down mark of explicitly named nodes, so that they are tried. */
function withoutDownMarks(state: DesiredState, named: ReadonlySet<string>): DesiredState {
  const isHeld = ({ name }: Node): boolean =>
    obeys("down", { purpose: "change", trigger: "operator", isNamed: named.has(name) });
  return { ...state, nodes: state.nodes.map((node) => (isHeld(node) ? node : { ...node, down: null })) };
}

/** Returns a node's drift reports from before and after the apply, limited to the selected units. */
function reportsOf(
  name: string,
  checks: Readonly<Record<"before" | "after", readonly NodeCheckResult[]>>,
  units: ReadonlySet<string> | null,
): readonly DriftReport[] {
  return (["before", "after"] as const).flatMap((stage) => {
    const drift = checks[stage].find(({ node }) => node === name)?.drift ?? null;
    if (drift === null) return [];
    const items = drift.items.filter((item) => units?.has(unitOfItem(item)) ?? true);
    return [{ ...drift, stage, items, stats: driftStats(items) }];
  });
}

interface ApplySummary {
  readonly result: ReconcileResult;
  readonly before: readonly NodeCheckResult[];
  readonly held: readonly DeferredUnit[];
  readonly down: readonly string[];
  readonly unchecked: readonly UncheckedResource[];
  readonly state: DesiredState;
  /** The nodes that are another machine than at their last visit. */
  readonly replaced: ReadonlySet<string>;
  readonly lacking: (node: string) => readonly UnappliedUpgrade[];
}

/** Summarizes a node's outcome. A failure takes precedence over units that are held back, and those over success. */
function outcomeOf(name: string, summary: ApplySummary): NodeOutcome {
  const { result, before, held, down, state, unchecked, lacking, replaced } = summary;
  if (down.includes(name)) {
    const reason = state.nodes.find((node) => node.name === name)?.down?.reason ?? "";
    return { node: name, outcome: "skipped", message: `marked down: "${reason}"; to try it anyway, name it` };
  }

  const left = before.find(({ node }) => node === name)?.outcome ?? null;
  if (left !== null) return left;

  const failed = result.outcomes.find(({ node, outcome }) => node === name && !OUTCOMES[outcome].good);
  const behind = held.filter(({ node, unit }) => node === name && unit !== failed?.unit);
  const own = result.outcomes.filter(({ node }) => node === name);
  const waits = [
    ...behind.map(({ unit, why }) => `${unit} waits: ${why}`),
    ...lacking(name)
      .filter(({ unit }) => ![...own, ...behind].some((outcome) => outcome.unit === unit))
      .map(({ unit, why }) => `${unit} was not applied: ${why}`),
    ...unchecked.filter(({ node }) => node === name).map(({ why }) => `not repaired: ${why}`),
  ];

  const saved = own.flatMap((outcome) => outcome.saved ?? []);
  if (failed === undefined) {
    const repairs = result.repairs.filter(({ node }) => node === name);
    // On a new machine, a role says which data it lacks. A role with data may warn about it on any machine.
    const isTold = ({ message }: NodeOutcome): boolean => repairs.some((outcome) => outcome.message === message);
    const installs = own
      .filter(({ unit }) => replaced.has(name) || hasData(state, unit, name))
      .filter((outcome) => !isTold(outcome) && parseUnit(outcome.unit)?.kind !== "parcel");

    // These messages already describe their own copies.
    const described = new Set([...repairs, ...installs].flatMap((outcome) => outcome.saved ?? []));
    const copies = describeCopies(saved.filter((copy) => !described.has(copy)));

    // A patch names the services that it restarted, and the old code that still runs.
    const parcels = own.filter(({ unit }) => parseUnit(unit)?.kind === "parcel");
    const told = [...repairs, ...installs, ...parcels];
    const stopped = describeStopped(stoppedOn(own).filter((stop) => !stoppedOn(told).includes(stop)));
    const message = [...new Set(told.map((outcome) => outcome.message)), ...waits, stopped, copies]
      .filter(Boolean)
      .join("; ");
    const outcome = waits.length > 0 ? "not-converged" : "converged";
    return { node: name, outcome, message, ...(saved.length === 0 ? {} : { saved }) };
  }

  // The message of the failed unit already describes its own copies.
  const others = describeCopies(own.flatMap((outcome) => (outcome === failed ? [] : (outcome.saved ?? []))));
  const cause = failed.unhealthyUnit === failed.unit ? failed.message : `${failed.unit}: ${failed.message}`;
  const stopped = describeStopped(stoppedOn(own.filter((outcome) => outcome !== failed)));
  const message = [cause, ...waits, stopped, others].filter(Boolean).join("; ");
  return { node: name, outcome: failed.outcome, message, ...(saved.length === 0 ? {} : { saved }) };
}

function hasData(state: DesiredState, unit: string, node: string): boolean {
  const role = assignmentIn(state, unit, node);
  return role !== undefined && dataOf([role]).length > 0;
}

function stoppedOn(outcomes: readonly NodeOutcome[]): readonly string[] {
  return [...new Set(outcomes.flatMap(({ stopped = [] }) => stopped))];
}
