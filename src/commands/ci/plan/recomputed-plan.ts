import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { RemoteCommits } from "../../../ports/remote-commits.ts";
import type { Repository } from "../../../ports/repository.ts";
import { type PlanPorts, planDocumentOf } from "../../plan/plan-document-of.ts";

export type RecomputePorts = Omit<PlanPorts, "store" | "open"> & {
  readonly commits: Pick<RemoteCommits, "fetch" | "observed">;
};

/** What a plan is a function of, by full ids. */
export interface PlanCommits {
  /** null: it was planned against what was last reconciled. */
  readonly base: string | null;
  /** Whose files were planned. */
  readonly merge: string;
  /** Of the observed branch; null: there was none. */
  readonly observed: string | null;
}

/**
 * A plan made again from commits alone (DESIGN §6: it is a pure function of them), without the signs of life that are kept
 * nowhere. `gone`: why it cannot be, in one line.
 */
export async function recomputedPlan(
  ports: RecomputePorts,
  { base, merge, observed }: PlanCommits,
): Promise<PlanDocument | { readonly gone: string }> {
  for (const commit of [base, merge]) {
    if (commit === null || (await ports.history.commit(commit)) !== undefined) continue;
    if (!(await ports.commits.fetch(commit))) return { gone: `commit ${commit.slice(0, 7)} no longer exists` };
  }
  const record = observed === null ? NO_FILES : await ports.commits.observed(observed);
  if (record === undefined)
    return { gone: `the observed state ${observed?.slice(0, 7)} no longer exists, or is not signed` };
  const { repository, history, simulator, clock } = ports;
  const store = () => ({ read: async () => ({ observed: record, live: NO_FILES }) });
  const answer = await planDocumentOf(
    { repository: atCommit(repository, merge), history, simulator, signatures: null, clock, store, open: null },
    { base, scheduleMs: null },
  );
  return "refusal" in answer ? { gone: answer.refusal.message } : answer.document;
}

/** The repository as if that commit were checked out, without a look at what is: a change is data (DESIGN §6). */
export function atCommit(repository: Repository, commit: string): Repository {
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
