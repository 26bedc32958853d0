import { loadDesired } from "../../desired/load-desired.ts";
import type { FleetHistory } from "../../engine/releases/fleet-history.ts";
import { findRevertedRelease, type Release } from "../../engine/releases/list-releases.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { withCurrentNodeNames } from "../../observed/observed-state.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { createAncestorReader } from "../../workspace/earlier-commits.ts";
import type { Ports } from "../../workspace/ports.ts";

export type HistoryPorts = Pick<Ports, "repository"> & { readonly history: Pick<Ports["history"], "commit"> };

/** Returns the history of the fleet as these files see it, or null if they are not valid. */
export async function historyOf(
  { repository, history }: HistoryPorts,
  files: DesiredFiles,
  known: ObservedState,
): Promise<FleetHistory | null> {
  const { state } = loadDesired(files);
  if (state === null) return null;

  const main = await repository.main();
  const commit = main ? main.commit : ((await history.commit("HEAD"))?.id ?? null);
  // The time only matters for signatures, which are not read.
  const commits = createAncestorReader(repository, { commit, files }, null, new Date(0));
  return { state, observedState: withCurrentNodeNames(known, state.nodes), commits };
}

/** Returns the newest release that the last stage has verified, and that differs from what these files declare. */
export async function findLastGoodRelease(
  ports: Pick<Ports, "repository" | "history">,
  now: DesiredFiles,
  unit: string,
  known: ObservedState,
): Promise<Release | undefined> {
  const own = await historyOf(ports, now, known);
  // Files that are not valid differ from every release, and have no nodes of their own.
  const reconciled = own === null && known.reconciled ? await ports.repository.at(known.reconciled.commit) : undefined;
  const fleet = reconciled ? await historyOf(ports, reconciled, known) : own;
  return fleet === null ? undefined : findRevertedRelease(unit, own?.state ?? null, fleet);
}
