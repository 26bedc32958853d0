import { readFleet } from "../desired/draft.ts";
import { ExpectedError, RefusedError } from "../kit/expected-error.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import { readObservedState } from "../observed/read-observed-state.ts";
import type { Refusal } from "../output/result.ts";
import { NO_FILES } from "../ports/no-files.ts";
import type { ObservedStore } from "../ports/observed-store.ts";
import { catchUpCommand } from "./next-step-to-main.ts";
import type { Ports } from "./ports.ts";

/** One call of git lists this many ancestors, and any other commit takes several. */
const RECENT_COMMITS = 3000;

/**
 * Refuses a checkout that lacks a commit which a run has already taken to the nodes. Its files would make that change
 * look like drift, and hide real drift. If main was fetched and has nothing newer, the history was rewritten instead.
 */
export async function refuseOvertakenCheckout(
  { repository, store }: Pick<Ports, "repository" | "store">,
  isMainFetched: boolean,
): Promise<Refusal | null> {
  const files = await repository.workingTree();
  const status = await repository.status(files);
  const { head, behind } = status;
  const fleet = readFleet(files).value?.value;
  if (head === null || fleet === undefined || (isMainFetched && behind === null)) return null;

  const deployed = await readDeployedCommits(store(fleet.observedBranch));
  const recent = new Set(await repository.firstParents?.(head, RECENT_COMMITS));
  for (const commit of deployed.filter((commit) => !recent.has(commit))) {
    const { descends, shallow } = await repository.lineage(head, commit);
    if (descends || shallow) continue;
    return {
      code: "behind-main",
      message: `this clone is behind: it lacks ${commit.slice(0, 12)}, which has been rolled out`,
      hint: [{ do: "run", command: catchUpCommand(status) }],
    };
  }
  return null;
}

/** Returns none if observed state cannot be read, which each command reports in its own way. */
async function readDeployedCommits(store: ObservedStore): Promise<readonly string[]> {
  try {
    return listDeployedCommits(readObservedState((await store.read()).observed, NO_FILES));
  } catch (error) {
    if (error instanceof ExpectedError || error instanceof RefusedError) return [];
    throw error;
  }
}

/** `apply` verifies a commit on nodes without making it the last reconciled one. */
function listDeployedCommits({ reconciled, states }: ObservedState): readonly string[] {
  const verified = [...states.values()].flatMap(({ markers }) => markers.flatMap(({ proved }) => proved?.commit ?? []));
  return [...new Set([...(reconciled === null ? [] : [reconciled.commit]), ...verified])];
}
