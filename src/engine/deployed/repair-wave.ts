import { groupBy } from "../../kit/group-by.ts";
import { rolloutId } from "../../model/unit.ts";
import { type DeployedVersion, describeVersion, versionKey } from "../../plan/deployed/deployed-version.ts";
import type { NextUnitAction, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { foldRollout } from "../../plan/rollout/fold-rollout.ts";
import { Availability } from "../../plan/stages/availability.ts";
import { startTogether } from "../../plan/stages/first-install.ts";
import { splitWavesByAvailability } from "../../plan/stages/within-budget.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import { announceWave, type StartingPlan } from "../run/announce-wave.ts";
import type { FinishedVisit, RolloutRun } from "../run/rollout-run.ts";
import { RunningWave } from "../run/running-wave.ts";
import { type EarlierCommits, loadDeployedFleet } from "./deployed-fleet.ts";
import { withDeployedSecrets } from "./deployed-secrets.ts";

/**
 * Restores one deployed version of a unit, on as many of its due nodes as may be changed at once. It is an ordinary wave
 * of that version's rollout. Returns the nodes that need no further attempt in this run.
 */
export async function runRepairWave(
  { unit: waiting, repairs, firstInstalls = [] }: UnitPlan,
  plans: readonly UnitPlan[],
  commits: EarlierCommits,
  context: RolloutRun,
): Promise<readonly string[]> {
  const [versions = []] = groupBy(repairs, versionKey).values();
  const names = new Set(versions.map(({ node }) => node));
  const fleet = await loadDeployedFleet(context.state, plans, names, commits);
  const due = new Set(versions);
  const unreadable = fleet.unreadable.filter((version) => due.has(version));
  for (const version of unreadable) context.onNode(skippedVisit(waiting, version));
  const own = fleet.loaded.find(({ version }) => due.has(version));
  if (own === undefined || unreadable.length > 0) return unreadable.map(({ node }) => node);

  const { unit, version, source } = own;
  const plan = repairPlan(unit, names, firstInstalls, context);
  if (plan === null) return [...names];
  const { run } = context;
  const state = { ...fleet.state, fleet: { ...fleet.state.fleet, generation: source.fleet.generation } };
  const secrets = await withDeployedSecrets(context.visits.secrets, fleet.loaded, state, run.secrets);
  const visits = context.visits.forState(state, secrets, context.recorder.observedState);
  const repair: RolloutRun = {
    ...context,
    state,
    commit: version.proof.commit,
    visits,
    drains: { ...context, visits },
    overrides: new Map(),
    reviews: [],
    visited: new Set(),
    canaries: new Map(),
    onNode: (visit) => context.onNode(asRepairOf(waiting, version, visit)),
  };
  const wave = await announceWave(plan, repair);
  if (wave === null) return [...names];
  const running = new RunningWave(plan, wave, repair);
  await running.run();
  await visits.forgetRollbacks(run);
  context.visits.forgetChecks(wave.nodes);
  return running.hasFailed ? [...names] : wave.nodes;
}

/** Plans the repair within the limits of `max_unavailable`, or returns null if no node may be changed now. */
function repairPlan(
  unit: Unit,
  names: ReadonlySet<string>,
  firstInstalls: readonly (readonly string[])[],
  { state, recorder }: RolloutRun,
): StartingPlan | null {
  const { observedState } = recorder;
  const targets = unit.targets.filter(({ node }) => names.has(node));
  const rollout = foldRollout(observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? []);
  const { reasons } = strategy("safe").waves({ policy: unit.policy, candidates: [], others: [], proved: [] });
  const planned: NextUnitAction = {
    kind: "start",
    round: (rollout?.round ?? 0) + 1,
    strategy: "safe",
    waves: [targets.map(({ node }) => node)],
    reasons: { ...reasons, canary: "none needed, this version was released to these nodes" },
    targets: targets.map(({ node, action, digest }) => ({ node, action, digest })),
    leftOut: [],
    because: "heal",
  };
  const availability = new Availability(state, observedState);
  const next =
    startTogether(planned, firstInstalls, { unit, availability }) ??
    splitWavesByAvailability(planned, unit, availability);
  return next.kind === "start" ? { unit, next, rollout, proved: targets, asked: null } : null;
}

function skippedVisit({ id }: Unit, version: DeployedVersion): FinishedVisit {
  const message = `${describeVersion(version)} cannot be read from main's history for this node, so it waits for ${id}`;
  return { unit: id, outcome: { node: version.node, outcome: "skipped", message }, reports: [], isRepair: true };
}

/** Reports a repair under the unit that waits, because an earlier upgrade is no unit of main any more. */
function asRepairOf({ id }: Unit, version: DeployedVersion, visit: FinishedVisit): FinishedVisit {
  const { outcome } = visit;
  const what = `${outcome.outcome === "converged" ? "restored" : "while restoring"} ${describeVersion(version)}`;
  return {
    ...visit,
    unit: id,
    isRepair: true,
    outcome: { ...outcome, message: [what, outcome.message].filter(Boolean).join("; ") },
  };
}
