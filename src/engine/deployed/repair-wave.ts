import type { DesiredState } from "../../desired/desired-state.ts";
import { stageNameOf, stageOf } from "../../desired/stage-of.ts";
import { abbreviateList } from "../../kit/text.ts";
import { OUTCOMES, type OutcomeCode } from "../../model/node/node-outcome.ts";
import { parseUnit } from "../../model/unit.ts";
import {
  type DeployedVersion,
  describeUnreadable,
  describeVersion,
  isReturning,
  versionKey,
} from "../../plan/deployed/deployed-version.ts";
import { concernsAccess } from "../../plan/deployed/revoked-resources.ts";
import type { PlanOptions, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { Availability } from "../../plan/waves/availability.ts";
import { hasDrainRecord } from "../../plan/waves/drain-record.ts";
import { Holds } from "../../plan/waves/holds.ts";
import { planRepair } from "../../plan/waves/plan-repair.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import type { SecretValues } from "../../resources/contract.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { Unit } from "../../units/contract.ts";
import { isReturningRole } from "../../units/unit-predicates.ts";
import { announceWave } from "../run/announce-wave.ts";
import type { DrainContext, FinishedVisit, RolloutRun } from "../run/rollout-run.ts";
import { runWaves } from "../run/run-waves.ts";
import { RunningWave } from "../run/running-wave.ts";
import type { Visits } from "../visit/visits.ts";
import type { DeployedFleet, LoadedVersion } from "./deployed-fleet.ts";
import { loadDeployedFleet } from "./deployed-fleet.ts";
import { visitsForDeployedFleet } from "./deployed-visits.ts";
import type { EarlierCommits } from "./earlier-commits.ts";
import { findOutdatedVariables } from "./outdated-variables.ts";

type RepairContext = RolloutRun & { readonly drains: DrainContext };

/** What the repairs of one wave share. */
interface RepairSetting {
  readonly fleet: DeployedFleet;
  readonly commits: EarlierCommits;
  readonly options: PlanOptions | undefined;
  openVisits(state: DeployedFleet["state"]): Promise<Visits>;
}

interface AnnouncedRepair {
  /** Missing if the repair was refused or is held. */
  readonly wave?: { readonly running: RunningWave; readonly nodes: readonly string[]; readonly context: RolloutRun };
  /** Returns the nodes that need no further attempt in this run, once the wave has ended. */
  listFinished(): readonly string[];
}

/**
 * Restores one deployed version of each unit, on as many of its due nodes as may be changed at once. It is an ordinary wave
 * of that version's rollout. Returns the nodes that need no further attempt in this run.
 */
export async function runRepairWaves(
  due: readonly UnitPlan[],
  commits: EarlierCommits,
  options: PlanOptions | undefined,
  context: RepairContext,
): Promise<ReadonlyMap<UnitPlan, readonly string[]>> {
  // Units that were not selected also have to be compared at their deployed versions.
  const others = context.drains.allPlans().filter(({ unit }) => !due.some((plan) => plan.unit.id === unit.id));
  const names = new Set(due.flatMap((plan) => selectVersions(plan, context)).map(({ node }) => node));
  const fleet = await loadDeployedFleet(context.state, [...due, ...others], names, commits, !options?.isExplicit);

  let visits: Promise<Visits> | undefined;
  const openVisits: RepairSetting["openVisits"] = (state) => {
    visits ??= visitsForDeployedFleet({ state, loaded: fleet.loaded }, context);
    return visits;
  };
  const repairs = new Map<UnitPlan, AnnouncedRepair>();
  for (const plan of due)
    repairs.set(plan, await announceRepair(plan, { fleet, commits, options, openVisits }, context));

  const waves = [...repairs.values()].flatMap(({ wave }) => wave ?? []);
  const [first] = waves;
  if (first !== undefined) {
    await runWaves(
      waves.map(({ running }) => running),
      first.context,
    );
    await first.context.visits.forgetRollbacks(context.run);
    context.visits.checks.forget(waves.flatMap(({ nodes }) => nodes));
  }
  return new Map([...repairs].map(([plan, repair]) => [plan, repair.listFinished()]));
}

function selectVersions({ repairs }: UnitPlan, context: RolloutRun): readonly DeployedVersion[] {
  const [versions = []] = Map.groupBy(mostUrgentFirst(repairs, context), versionKey).values();
  return versions;
}

function withoutWave(finished: readonly string[]): AnnouncedRepair {
  return { listFinished: () => finished };
}

async function announceRepair(
  due: UnitPlan,
  { fleet, commits, options, openVisits }: RepairSetting,
  context: RepairContext,
): Promise<AnnouncedRepair> {
  const { unit: waiting } = due;
  const { recorder, run, drains } = context;
  const versions = selectVersions(due, context);
  const names = new Set(versions.map(({ node }) => node));
  const own = fleet.loaded.filter(({ version }) => versions.includes(version));

  const refused = [
    ...fleet.unreadable
      .filter((version) => versions.includes(version))
      .map((version) => skippedVisit(waiting, version)),
    ...own.filter((version) => version.lacks.length > 0).map((version) => incompleteInstall(waiting, version)),
  ];
  for (const version of own.filter(({ lacks }) => lacks.length === 0)) {
    const outdated = await findOutdatedVariables(version, context.state, commits);
    if (outdated.length > 0) refused.push(outdatedInstall(waiting, version, outdated));
  }
  for (const visit of refused) context.onNode(visit);
  const [first] = own;
  if (first === undefined || refused.length > 0) return withoutWave(refused.map(({ outcome }) => outcome.node));

  const { unit, version, source } = first;
  const { observedState } = recorder;
  const now = run.clock.now();
  const { next, ...planned } = planRepair(unit, names, due, {
    state: context.state,
    holds: new Holds(context.state, observedState, now),
    availability: new Availability(context.state, observedState, now),
  });
  if (next.kind !== "start") return withoutWave([...names]);

  const plan = { ...planned, next };
  const state = { ...fleet.state, fleet: { ...fleet.state.fleet, generation: source.fleet.generation } };
  const visits = await openVisits(state);
  const lacking = isReturningRole(unit)
    ? own.flatMap((version) => incompleteReturn(version, visits.checks.secrets) ?? [])
    : [];
  for (const visit of lacking) context.onNode(visit);
  if (lacking.length > 0) return withoutWave(lacking.map(({ outcome }) => outcome.node));

  const outcomes: OutcomeCode[] = [];
  const repair: RolloutRun = {
    ...context,
    state,
    commit: version.proof.commit,
    moved: await findMovedNodes(versions, commits, context.state),
    visits,
    drains: { ...drains, visits },
    isRepair: true,
    overrides: new Map(),
    reviews: [],
    visited: new Set(),
    appliedVisits: new Map(),
    onNode: (visit) => {
      outcomes.push(visit.outcome.outcome);
      // The result of `rollback` names the versions itself.
      context.onNode(options?.onlyRollsBack ? { ...visit, isRepair: true } : asRepairOf(waiting, version, visit));
    },
  };

  const wave = await announceWave(plan, repair);
  if (wave === null) return withoutWave([...names]);

  const running = new RunningWave(plan, wave, repair);
  const listFinished = (): readonly string[] => {
    // A node that does not answer must not keep a bad release on the others.
    const hasFailed = isReturningRole(unit) ? outcomes.some(isFinalFailure) : running.hasFailed;
    return hasFailed ? [...names] : wave.nodes.filter((node) => repair.visited.has(visitKey(unit.id, node)));
  };
  return { wave: { running, nodes: wave.nodes, context: repair }, listFinished };
}

/** A repair of a node's own version is left out, because the log already has that node with that commit. */
async function findMovedNodes(
  versions: readonly DeployedVersion[],
  commits: EarlierCommits,
  state: DesiredState,
): Promise<readonly string[]> {
  const moved: string[] = [];
  for (const { node: name, unit, proof } of versions.filter((version) => version.isInstall || isReturning(version))) {
    const node = nodeIn(state, name);
    const then = await commits.stagesAt(proof.commit);
    const former = node && [name, ...node.aliases].find((alias) => then?.hasNode(alias));
    if (!then || !former || parseUnit(unit)?.kind !== "role") continue;
    if (!then.includes(stageNameOf(node, state), former)) moved.push(name);
  }
  return moved;
}

/** A rollback begins with the nodes that are out of service, which hold the others, and then with the last stage. */
function mostUrgentFirst(
  repairs: readonly DeployedVersion[],
  { state, recorder }: RolloutRun,
): readonly DeployedVersion[] {
  if (!repairs.some(isReturning)) return repairs;
  const stages = new Map(state.nodes.map((node) => [node.name, stageOf(node, state.fleet.stages, state.roles)]));
  const isOut = ({ node }: DeployedVersion): number => Number(hasDrainRecord(recorder.observedState, node));
  return repairs.toSorted((a, b) => isOut(b) - isOut(a) || (stages.get(b.node) ?? 0) - (stages.get(a.node) ?? 0));
}

function isFinalFailure(outcome: OutcomeCode): boolean {
  const { good, observed, open } = OUTCOMES[outcome];
  return !good && (observed || open);
}

function incompleteInstall({ id }: Unit, { version, lacks }: LoadedVersion): FinishedVisit {
  const message = `${describeVersion(version)} was not installed, because main has replaced what ${abbreviateList(lacks)} held, and its services must not start without that; the node waits for ${id}`;
  return { unit: id, outcome: { node: version.node, outcome: "not-converged", message }, reports: [], isRepair: true };
}

function outdatedInstall({ id }: Unit, { version }: LoadedVersion, names: readonly string[]): FinishedVisit {
  const message = `${describeVersion(version)} was not installed, because this machine would get the earlier one's ${abbreviateList(names)}; the node waits for ${id}`;
  return { unit: id, outcome: { node: version.node, outcome: "not-converged", message }, reports: [], isRepair: true };
}

/** The node stays untouched and due, because it would keep a part of the release. */
function incompleteReturn({ version, assignment }: LoadedVersion, secrets: SecretValues): FinishedVisit | null {
  const changed = assignment.resources.filter(({ returning }) => returning === "changed");
  const withheld = changed
    .filter((resource) => resource.isWithheld && !concernsAccess(resource))
    .map((resource) => resource.spec.id);
  const needed = changed.filter(({ isWithheld }) => !isWithheld).flatMap(secretRefsOf);
  const missing = [...new Set(needed)].filter((reference) => secrets.valueOf(reference) === null);
  if (withheld.length + missing.length === 0) return null;

  const message =
    withheld.length > 0
      ? `nothing was changed, because main has removed a secret of ${abbreviateList(withheld)}, or given it to another role`
      : `nothing was changed, because this run lacks ${abbreviateList(missing)}; a run that has it continues`;

  return {
    unit: version.unit,
    outcome: { node: version.node, outcome: "not-converged", message },
    reports: [],
    isRepair: true,
  };
}

function skippedVisit({ id }: Unit, version: DeployedVersion): FinishedVisit {
  const message = `${describeUnreadable(version)}, so the node waits for ${id}`;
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
