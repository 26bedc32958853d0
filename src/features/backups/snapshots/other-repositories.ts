import type { DesiredState } from "../../../desired/desired-state.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import type { FleetHistory } from "../../../engine/releases/fleet-history.ts";
import type { Advice } from "../../../model/next-step.ts";
import { attemptsOf } from "../../../plan/releases/attempts.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import { backupOf, repositoryAddressOf } from "../../../units/node-data.ts";

/** How many of the backup's applied commits are read. */
const MAX_COMMITS = 20;

export interface KnownRepositories {
  /** The address in the release that the node last ran, which is the one that a restore reads. */
  readonly asked: string | null;
  /** The ways to the other addresses of main and its history. */
  readonly advice: Advice;
}

export async function findOtherRepositories(
  { work: { node, everyRole } }: ObservedNode,
  { state, observedState, commits }: FleetHistory,
): Promise<KnownRepositories> {
  const names = [node.name, ...node.aliases];
  const addressIn = (fleet: DesiredState | null): string | null => {
    const own = fleet?.nodes.find(({ name }) => names.includes(name));
    return fleet && own ? repositoryAddressOf(comparedAssignmentsOf(own, fleet)) : null;
  };

  const unit = everyRole.find((role) => backupOf([role]) !== null)?.unit ?? "";
  const applied = attemptsOf(observedState.rollouts, unit)
    .filter((attempt) => names.includes(attempt.node) && attempt.result === "verified")
    .flatMap(({ commit }) => commit ?? []);
  const earlier = new Set<string | null>();
  for (const commit of [...new Set(applied.toReversed())].slice(0, MAX_COMMITS))
    earlier.add(addressIn(await commits.load(commit, unit)));

  const asked = repositoryAddressOf(everyRole);
  const onMain = addressIn(state);
  const advice = [...new Set([onMain, ...earlier])]
    .filter((address) => address !== null && address !== asked)
    .map((address): Advice[number] => ({
      do: "reconcile",
      before:
        address === onMain
          ? `to read main's ${address}: `
          : `to read the earlier ${address}, merge that address, then `,
      effect: "applies it; then repeat the restore",
    }));
  return { asked, advice };
}
