import { stageOf } from "../../../desired/stage-of.ts";
import { MergeHistory, type MergeHistoryPorts, type Replacement } from "../../../engine/releases/merge-history.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { FLEET_ENVIRONMENT } from "../../../model/github/forge.ts";
import type { Marker } from "../../../model/observed/marker.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { isReturning } from "../../../plan/deployed/deployed-version.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { PendingReason } from "../../../plan/status/cell.ts";
import type { DeploymentState } from "../../../ports/forge.ts";
import { isRecurring } from "../../../units/unit-predicates.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { type RolloutPorts, type RolloutView, readRollouts } from "../../rollouts/status/rollout-view.ts";
import { GitHubReporter } from "../github-reporter.ts";

type DeploymentPorts = RolloutPorts & Pick<Ports, "forge" | "run"> & Pick<MergeHistoryPorts, "history">;

type NodeStates = ObservedState["states"];

/** A version of one unit that a job has brought to a stage, or has tried to. */
interface Arrival {
  readonly environment: string;
  readonly unit: string;
  readonly nodes: readonly string[];
  /** A commit of main that has this version. */
  readonly commit: string;
  readonly isRollback: boolean;
  readonly state: DeploymentState;
}

/**
 * Shows in each stage's environment the pull requests that have reached it since `before`, and those to which it has returned.
 * Repairs change no version, and are left out. A failure only gets a warning.
 */
export async function reportStageDeployments(ports: DeploymentPorts, before: NodeStates): Promise<void> {
  const { forge, run } = ports;
  const reporter = new GitHubReporter(forge, "");
  try {
    const view = await readRollouts(ports);
    if (forge === null || view.main === null) return;

    const merges = new MergeHistory({ ...ports, forge }, view.main);
    for (const { change, arrivals } of await groupByChange(merges, findArrivals(view, view.main.commit, before))) {
      const [{ environment, isRollback }] = arrivals;
      const name = change.pullRequest === null ? `commit ${change.commit.slice(0, 12)}` : `#${change.pullRequest}`;
      const units = abbreviateList(arrivals.map(({ unit }) => unit));

      const description = isRollback ? `Rolled back to ${name}` : name;
      const deployment = {
        environment,
        commit: change.commit,
        description,
        replacesEarlier: environment !== FLEET_ENVIRONMENT,
      };
      const status = { state: worstState(arrivals), description: `${description}: ${units}`, url: run.url };
      await reporter.report(`the deployment to ${environment}`, (own) => own.setStageDeployment(deployment, status));
    }
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    run.annotate({ level: "warning", text: `the deployments of the stages: ${error.code}: ${error.message}` });
  }

  for (const { what, code, message } of forge === null ? [] : reporter.problems())
    run.annotate({ level: "warning", text: `${what}: ${code}: ${message}` });
}

function findArrivals(
  { state, plans, observedState }: RolloutView,
  main: string,
  before: NodeStates,
): readonly Arrival[] {
  if (state === null || plans === null) return [];

  const { stages } = state.fleet;
  const environments = new Map(
    state.nodes.map((node) => [node.name, stages[stageOf(node, stages, state.roles)]?.name ?? FLEET_ENVIRONMENT]),
  );

  // Each round of a recurring parcel would otherwise take the place of the newest release.
  return plans
    .filter(({ unit }) => !isRecurring(unit))
    .flatMap((plan) =>
      [...Map.groupBy(plan.cells, ({ node }) => environments.get(node) ?? FLEET_ENVIRONMENT)].flatMap(
        ([environment, cells]) => {
          const arrival = arrivalIn({ ...plan, cells }, main, before, observedState.states);
          // That environment already has each rollout.
          return arrival === null || (environment === FLEET_ENVIRONMENT && !arrival.isRollback)
            ? []
            : { ...arrival, environment };
        },
      ),
    );
}

/** The reasons for which a node will get a version in a later run. */
const UNDER_WAY: readonly PendingReason[] = ["other-digest", "due", "unfinished", "paused", "canceled", "unreachable"];

/** `plan` has only the cells of one stage. */
function arrivalIn(
  plan: UnitPlan,
  main: string,
  before: NodeStates,
  after: NodeStates,
): Omit<Arrival, "environment"> | null {
  const { unit, cells, rollback } = plan;
  const markerIn = (states: NodeStates, node: string): Marker | undefined =>
    states.get(node)?.markers.find((marker) => marker.unit === unit.id);

  const isRollback = rollback?.isHolding === true;
  const moved = cells.flatMap(({ node }) => {
    const old = markerIn(before, node);
    const now = markerIn(after, node);
    if (now === undefined || now.result === "released" || now.run_id === old?.run_id) return [];
    // A node that joins a waiting stage gets what the stage already runs.
    const isOwn = isRollback
      ? rollback.pins.has(node)
      : !plan.deployed.some((version) => version.node === node && version.proof.digest === now.digest);
    return isOwn && now.digest !== old?.proved?.digest ? { node, marker: now } : [];
  });
  if (moved.length === 0) return null;

  const inStage = new Set(cells.map(({ node }) => node));
  const pinned = plan.deployed.filter(({ node }) => inStage.has(node) && rollback?.pins.has(node));
  const isUnderWay = isRollback
    ? pinned.some(isReturning)
    : cells.some((cell) => cell.state === "pending" && UNDER_WAY.includes(cell.reason));
  const hasFailed = moved.some(({ marker }) => marker.result === "differs");

  return {
    unit: unit.id,
    nodes: moved.map(({ node }) => node),
    commit: (isRollback ? pinned[0]?.proof.commit : undefined) ?? main,
    isRollback,
    state: hasFailed ? "failure" : isUnderWay ? "in_progress" : "success",
  };
}

interface ChangeInStage {
  readonly change: Replacement;
  readonly arrivals: readonly [Arrival, ...Arrival[]];
}

/** Joins the units of one pull request in one stage. Older changes come first, and rollbacks last. */
async function groupByChange(merges: MergeHistory, arrivals: readonly Arrival[]): Promise<readonly ChangeInStage[]> {
  const traced: { arrival: Arrival; change: Replacement }[] = [];
  for (const arrival of arrivals) {
    const [origin = arrival.commit] = await merges.originsOf(arrival.unit, arrival.nodes, arrival.commit);
    traced.push({ arrival, change: await merges.changeOf(origin) });
  }

  const newestFirst: string[] = [];
  const wanted = await Promise.all(traced.map(({ change }) => merges.fleetCommitAt(change.commit)));
  for await (const { id } of merges.commits()) {
    if (wanted.every((commit) => commit === undefined || newestFirst.includes(commit.id))) break;
    newestFirst.push(id);
  }

  const rankOf = ({ arrival, change }: (typeof traced)[number]): number =>
    arrival.isRollback ? -1 : newestFirst.indexOf(change.commit);
  const groups = Map.groupBy(
    traced.toSorted((a, b) => rankOf(a) - rankOf(b)),
    ({ arrival, change }) => `${arrival.environment} ${arrival.isRollback} ${change.pullRequest ?? change.commit}`,
  );

  return [...groups.values()]
    .flatMap(([first, ...rest]): ChangeInStage | [] =>
      first === undefined
        ? []
        : { change: first.change, arrivals: [first.arrival, ...rest.map(({ arrival }) => arrival)] },
    )
    .toReversed();
}

function worstState(arrivals: readonly Arrival[]): DeploymentState {
  return (
    (["failure", "in_progress"] as const).find((worst) => arrivals.some(({ state }) => state === worst)) ?? "success"
  );
}
