import type { DesiredState } from "../../desired/desired-state.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { DataLedgerEntry } from "../../model/observed/data-ledger.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { ledgerEntriesOf, listDataHolders, listUnlistedMoves, type UnlistedMove } from "../../plan/data/data-ledger.ts";
import { resourceType } from "../../resources/index.ts";
import { nodeTarget } from "../node/node-work.ts";
import type { RunContext } from "../node/run-context.ts";

/**
 * Asks the nodes that have run a stack whether its images declare volumes. The ledger lacks those if the run that started the
 * stack was killed. Returns the completed ledger, or null if nothing was missing.
 */
export async function findMovingVolumes(
  state: DesiredState,
  known: ObservedState,
  run: RunContext,
): Promise<readonly DataLedgerEntry[] | null> {
  const found = new Map<string, boolean>();

  for (const move of listUnlistedMoves(state, known)) {
    const answers = await askSources(move, state, run);
    // A stack that no node can answer for may have data.
    const mayHaveVolumes = answers.length === 0 ? !move.wasStateless : answers.includes(true);
    if (mayHaveVolumes || !move.wasStateless) found.set(move.data.set.name, mayHaveVolumes);
  }

  return found.size === 0 ? null : ledgerEntriesOf(listDataHolders(state, known, found));
}

/** Returns whether each node that answers, and still has containers of the stack, shows such volumes. */
async function askSources(
  { data: { resource, set }, sources }: UnlistedMove,
  state: DesiredState,
  run: RunContext,
): Promise<readonly boolean[]> {
  const name = set.name.replace("compose:", "");
  const answers: boolean[] = [];

  await inParallel(sources, run.parallel, async (source) => {
    const read = await run.transport.observe(nodeTarget(state, source), { ...NO_QUERIES, stacks: [name] });
    if (read.kind === "failure" || !read.facts.stacks?.containers.some(({ stack }) => stack === name)) return;
    answers.push(resourceType(resource.spec.type).data?.hasImageVolumes?.(resource, read.facts) === true);
  });

  return answers;
}
