import type { PlanDocument } from "../../model/document/plan-document.ts";
import { NO_FILES } from "../../ports/no-files.ts";
import type { ObservedFiles } from "../../ports/observed-store.ts";
import type { RemoteCommits } from "../../ports/remote-commits.ts";
import type { Repository } from "../../ports/repository.ts";
import { type PlanPorts, planDocumentOf } from "./plan-document-of.ts";

export type RecomputePorts = Omit<PlanPorts, "store" | "open"> & {
  readonly commits: Pick<RemoteCommits, "fetch" | "observed">;
};

/** The full IDs of the commits that determine a plan. */
export interface PlanCommits {
  /** The base commit, or null to plan against the last reconciled commit. */
  readonly base: string | null;
  /** The commit whose files were planned. */
  readonly merge: string;
  /** The commit of the observed branch, or null if there was none. */
  readonly observed: string | null;
}

/**
 * Recomputes a plan from commits alone. The live branch has no history, so only a plan that is shown, and never
 * compared, may be given its files. If the plan cannot be made, `gone` gives the reason.
 */
export async function recomputePlan(
  ports: RecomputePorts,
  { base, merge, observed }: PlanCommits,
  live: ObservedFiles = NO_FILES,
): Promise<PlanDocument | { readonly gone: string }> {
  for (const commit of [base, merge]) {
    if (commit === null || (await ports.history.commit(commit)) !== undefined) continue;
    if (!(await ports.commits.fetch(commit))) return { gone: `commit ${commit.slice(0, 7)} no longer exists` };
  }

  const record = observed === null ? NO_FILES : await ports.commits.observed(observed);
  if (record === undefined)
    return { gone: `the observed state ${observed?.slice(0, 7)} no longer exists, or is not signed` };

  const { repository, history, simulator, clock } = ports;
  const store = () => ({ read: async () => ({ observed: record, live }) });
  const answer = await planDocumentOf(
    {
      repository: repositoryAtCommit(repository, merge),
      history,
      simulator,
      signatures: null,
      clock,
      store,
      open: null,
    },
    { base, scheduleMs: null },
  );
  return "refusal" in answer ? { gone: answer.refusal.message } : answer.document;
}

/** Returns a view of the repository whose working tree is `commit`, without checking that commit out. */
export function repositoryAtCommit(repository: Repository, commit: string): Repository {
  return {
    ...repository,
    async workingTree() {
      const files = await repository.at(commit);
      if (files === undefined) throw new Error(`commit ${commit} is not in this clone`);
      return files;
    },
    status: async () => ({
      git: true,
      head: commit,
      dirty: [],
      mainBranch: null,
      merged: false,
      behind: null,
      unpushed: false,
    }),
  };
}
