import type { DesiredState } from "../../desired/desired-state.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { DataLedgerEntry } from "../../model/observed/data-ledger.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { ledgerEntriesOf, listDataHolders, listUnlistedMoves } from "../../plan/data/data-ledger.ts";
import { resourceType } from "../../resources/index.ts";
import { nodeTarget } from "../node/node-work.ts";
import type { RunContext } from "../node/run-context.ts";

/**
 * Asks the node that a stack leaves whether its images declare volumes. The ledger lacks those if the run that started the
 * stack was killed, or was of version 0.7.0. Returns the completed ledger, or null if nothing was missing.
 */
export async function findMovingVolumes(
  state: DesiredState,
  known: ObservedState,
  run: RunContext,
): Promise<readonly DataLedgerEntry[] | null> {
  const found = new Map<string, boolean>();

  await inParallel(listUnlistedMoves(state, known), run.parallel, async ({ source, moving }) => {
    const stacks = moving.map(({ set }) => set.name.replace("compose:", ""));
    const read = await run.transport.observe(nodeTarget(state, source), { ...NO_QUERIES, stacks });
    if (read.kind === "failure") return;

    for (const { resource, set } of moving)
      if (resourceType(resource.spec.type).data?.hasImageVolumes?.(resource, read.facts)) found.set(set.name, true);
  });

  return found.size === 0 ? null : ledgerEntriesOf(listDataHolders(state, known, found));
}
