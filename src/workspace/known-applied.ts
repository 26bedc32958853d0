import { appliedRoles } from "../engine/node/node-work.ts";
import { ExpectedError, RefusedError } from "../kit/expected-error.ts";
import { withCurrentNodeNames } from "../observed/observed-state.ts";
import { readObservedState } from "../observed/read-observed-state.ts";
import { NO_FILES } from "../ports/no-files.ts";
import type { ObservedFiles, ObservedStore } from "../ports/observed-store.ts";
import type { SelectedFleet } from "./selected-fleet.ts";

/**
 * Notes which roles each node already has. What a newer rollcall would do differently for such a role is only a warning,
 * as in an audit. The remote is asked only if this clone has never fetched observed state, so that an outage costs no time.
 */
export async function withKnownApplied(fleet: SelectedFleet, store: ObservedStore): Promise<SelectedFleet> {
  const stored = readObservedState(await readObservedFiles(store), NO_FILES);
  const { states } = withCurrentNodeNames(stored, fleet.state.nodes);
  const works = fleet.works.map((work) => {
    const markers = states.get(work.node.name)?.markers ?? [];
    return { ...work, knownApplied: appliedRoles({ ...work, markers }) };
  });
  return { ...fleet, works };
}

async function readObservedFiles(store: ObservedStore): Promise<ObservedFiles> {
  try {
    return (await store.lastFetched?.()) ?? (await store.read()).observed;
  } catch (error) {
    if (error instanceof ExpectedError || error instanceof RefusedError) return NO_FILES;
    throw error;
  }
}
