import type { Node } from "../../desired/desired-state.ts";
import { hasOtherRelease, releaseOn } from "../../plan/record/release-on.ts";
import { loadDeployedFleet } from "../deployed/deployed-fleet.ts";
import { withDeployedSecrets } from "../deployed/deployed-secrets.ts";
import type { Neighbors } from "../isolation/neighbors.ts";
import { type NodeWork, nodeWork } from "../node/node-work.ts";
import type { DrainContext, WaveContext } from "./rollout-run.ts";

type WorkOf = (node: Node) => NodeWork | null;

/** Returns what the visits of one wave know about the other units of each node. Earlier commits are read once, if at all. */
export function neighborsOfWave(
  unit: string,
  names: readonly string[],
  { drains, isDue }: WaveContext,
): (node: string) => Neighbors | undefined {
  let loading: Promise<WorkOf> | undefined;
  return (name) =>
    drains && {
      markers: () => drains.recorder.observedState.states.get(name)?.markers ?? [],
      hasOtherRelease: (other, digest) =>
        hasOtherRelease(releaseOn(name, other, drains.recorder.observedState), digest),
      isDue: (other) => isDue?.(name, other) ?? false,
      loadDeployed: async (node) => {
        loading ??= loadOtherRoles(unit, names, drains);
        return (await loading)(node);
      },
    };
}

async function loadOtherRoles(own: string, names: readonly string[], context: DrainContext): Promise<WorkOf> {
  const { commits, visits, run } = context;
  if (commits === undefined) return () => null;
  const plans = context
    .allPlans()
    .filter(({ unit }) => unit.kind === "role" && unit.id !== own)
    .map(({ unit, deployed }) => ({ unit, deployed: deployed.filter(({ isInstall }) => !isInstall) }));
  const { state, loaded } = await loadDeployedFleet(context.state, plans, new Set(names), commits);
  const secrets = await withDeployedSecrets(visits.checks.secrets, loaded, state, run.secrets);
  return (node) => nodeWork(state, node, null, secrets, ({ isPinned }) => isPinned === true);
}
