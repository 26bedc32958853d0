import { RefusedError } from "../../../kit/expected-error.ts";
import { filesWithWrites } from "../../../observed/overlaid-files.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { ObservedFiles, ObservedWrites } from "../../../ports/observed-store.ts";
import type { Repository } from "../../../ports/repository.ts";
import { createAncestorReader } from "../../../workspace/earlier-commits.ts";
import { completeProofs } from "./complete-proofs.ts";
import { convertBranch } from "./convert-branch.ts";
import { keepRulesInForce } from "./keep-rules-in-force.ts";
import { readLastRun } from "./last-run.ts";
import { pauseSkippedMacs } from "./pause-skipped-macs.ts";

/**
 * Converts a branch, and adds what only its commits can tell. For fleets that 0.3.0 or earlier has reconciled, that also settles
 * what would otherwise start a rollout only because rollcall was upgraded.
 */
export async function convertAndSettle(files: ObservedFiles, repository: Repository): Promise<ObservedWrites> {
  const writes = convertBranch(files);
  const lastRun = readLastRun(files);
  if (lastRun === null) return writes;

  const main = await fetchCommit(lastRun.commit, repository);
  if (main === undefined) return writes;

  // No signature is checked, so no time is needed. What is loaded here is compared, and never applied.
  const commits = createAncestorReader(repository, { commit: lastRun.commit, files: main }, null, new Date(0));
  const proofs = await completeProofs(
    readObservedState(filesWithWrites(files, writes), NO_FILES),
    lastRun.commit,
    commits,
  );
  const converted = filesWithWrites(files, new Map([...writes, ...proofs]));
  const observedState = readObservedState(converted, NO_FILES);
  const { drainBaseline, mayHaveSkippedMacs } = lastRun;

  return new Map([
    ...writes,
    ...proofs,
    ...(drainBaseline === null ? [] : await keepRulesInForce(observedState, drainBaseline, commits)),
    ...(mayHaveSkippedMacs ? await pauseSkippedMacs(converted, observedState, lastRun, commits) : []),
  ]);
}

/**
 * A stored conversion is final, so it must not depend on what this clone happens to have. Returns undefined only if main's
 * history no longer has the commit.
 */
async function fetchCommit(commit: string, repository: Repository): Promise<DesiredFiles | undefined> {
  const local = await repository.at(commit);
  if (local !== undefined) return local;

  const main = await repository.main();
  if (main === null) return undefined;

  const { shallow } = await repository.lineage(main.commit, commit);
  if (shallow && (await repository.deepen?.(main.commit)) !== true)
    throw new RefusedError({
      code: "shallow-clone",
      message: "this clone lacks the commits that are needed to convert the observed state of an earlier release",
      hint: "git fetch --unshallow",
    });
  return repository.at(commit);
}
