import { formerNames } from "../../../desired/former-names.ts";
import { type LoadedVersion, loadDeployedFleet } from "../../../engine/deployed/deployed-fleet.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { EMPTY_OBSERVED_STATE } from "../../../observed/observed-state.ts";
import { isReturning, versionKey } from "../../../plan/deployed/deployed-version.ts";
import type { FleetPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { PredictedRepair } from "../document/planned-unit.ts";
import { indexDesiredState } from "./known-state.ts";
import { predictNodes } from "./predict.ts";
import type { ExpectedVisit, NodePrediction, PredictionInput } from "./prediction.ts";
import { earlierDeclaredState } from "./renamed-nodes.ts";

export interface PredictedRepairs {
  /** Keyed by the unit that waits. */
  readonly repairs: ReadonlyMap<string, readonly PredictedRepair[]>;
  /** What the waiting units do on the nodes that lack their deployed versions, once those are restored. */
  readonly afterRepairs: ReadonlyMap<string, NodePrediction>;
}

/** Predicts how the next run restores deployed versions. */
export async function predictRepairs(
  { units }: FleetPlan,
  expected: ReadonlyMap<string, readonly ExpectedVisit[]>,
  input: PredictionInput,
  commits: EarlierCommits,
): Promise<PredictedRepairs> {
  const due = new Set(units.flatMap(({ repairs }) => repairs));
  if (due.size === 0) return { repairs: new Map(), afterRepairs: new Map() };

  const { state } = input.head;
  const fleet = await loadDeployedFleet(state, units, new Set([...due].map(({ node }) => node)), commits, true);
  const head = indexDesiredState(fleet.state);
  const earlier = [...new Set(fleet.loaded.map(({ source }) => source))].map((source) => {
    const known = new Set(source.nodes.map(({ name }) => name));
    return earlierDeclaredState(
      source,
      formerNames(state.nodes, (name) => known.has(name)),
    );
  });

  // What is on a new machine, or on one whose repair did not finish, is unknown.
  const isKnown = ({ version }: LoadedVersion): boolean => version.condition === "drifted";
  const alike = Map.groupBy(
    fleet.loaded.filter(({ version, lacks }) => due.has(version) && lacks.length === 0),
    (version) => `${versionKey(version.version)} ${isKnown(version)}`,
  );

  const predicted: (PredictedRepair & { readonly waiting: string })[] = fleet.loaded
    .filter(({ version, lacks }) => due.has(version) && lacks.length > 0)
    .map(({ waiting, unit, version, lacks }) => {
      const refusal = `while this change waits, ${version.node} gets nothing of ${unit.id}, because its services need the earlier ${abbreviateList(lacks)}`;
      return { waiting, unit, version, items: new Map(), refusal };
    });

  for (const versions of alike.values()) {
    const [first] = versions;
    if (first === undefined) continue;

    const { unit, version, waiting } = first;
    const visits = new Map(
      versions.map((version) => [version.version.node, [{ unit: unit.id, action: "converge" } as const]]),
    );

    const observedState = isKnown(first) ? input.observedState : EMPTY_OBSERVED_STATE;
    const nodes = await predictNodes(visits, {
      ...input,
      head,
      sources: [...earlier, ...input.sources],
      observedState,
    });
    const items = new Map([...nodes].map(([node, prediction]) => [node, prediction.get(unit.id) ?? []]));
    predicted.push({ waiting, unit, version, items });
  }

  const installed = [...alike.values()].flat().filter((loaded) => !isKnown(loaded) && !isReturning(loaded.version));
  const laterVisits = [...Map.groupBy(installed, ({ version }) => version.node)].map(([node, own]) => {
    const visits = expected.get(node)?.filter(({ unit }) => own.some(({ waiting }) => waiting === unit));
    return [node, visits ?? []] as const;
  });
  const afterRepairs = await predictNodes(new Map(laterVisits.filter(([, visits]) => visits.length > 0)), {
    ...input,
    sources: [head],
    assumesFirstSource: true,
    observedState: EMPTY_OBSERVED_STATE,
  });
  return { repairs: Map.groupBy(predicted, ({ waiting }) => waiting), afterRepairs };
}
