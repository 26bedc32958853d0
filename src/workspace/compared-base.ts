import { readFleet } from "../desired/draft.ts";
import { FLEET_FILE } from "../desired/layout.ts";
import { fileDiagnostic } from "../desired/problem-at.ts";
import type { Diagnostic } from "../kit/diagnostic.ts";
import { EXIT, type Refusal } from "../output/result.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Repository, RepositoryStatus } from "../ports/repository.ts";
import { catchUpCommand } from "./next-step-to-main.ts";

/**
 * Returns the files to compare a change with: the requested commit, or else main, or the merge base if HEAD is behind.
 * Returns undefined if there is nothing to merge or no main branch.
 */
export async function findComparisonBase(
  repository: Pick<Repository, "at">,
  asked: string | null,
  readStatus: () => Promise<RepositoryStatus>,
): Promise<DesiredFiles | undefined | { readonly refusal: Refusal; readonly exitCode: number }> {
  if (asked === null) {
    const { mainBranch, merged, dirty, behind } = await readStatus();
    return mainBranch === null || (merged && dirty.length === 0) ? undefined : repository.at(behind ?? mainBranch);
  }
  // A missing base must be an error, or a shallow clone would appear to have no changes.
  const message = `commit ${asked} is not in this clone`;
  const hint = "fetch it first; a shallow clone has only the newest commits";
  return (await repository.at(asked)) ?? { refusal: { code: "unknown-base", message, hint }, exitCode: EXIT.usage };
}

/** Reports an unmerged branch that lacks newer changes from main, because the result of its merge is then unknown. */
export function checkBehindMain(status: RepositoryStatus): readonly Diagnostic[] {
  const { behind, merged, mainBranch, dirty } = status;
  if (behind === null || (merged && dirty.length === 0)) return [];
  const message = `${mainBranch} has newer changes of the fleet, which are missing here`;
  return [fileDiagnostic(FLEET_FILE, { code: "behind-main", message, hint: `Run: ${catchUpCommand(status)}` })];
}

/** Returns the last reconciled commit if HEAD comes after it. The next run also judges the commits in between. */
export async function findEarlierReconciled(
  repository: Pick<Repository, "lineage" | "lastReconciled">,
  { head }: RepositoryStatus,
  observedBranch: string,
): Promise<string | undefined> {
  const last = await repository.lastReconciled?.(observedBranch);
  if (head === null || !last || last === head) return undefined;
  return (await repository.lineage(head, last)).descends ? last : undefined;
}

/** On main, returns the files of the last reconciled commit, or undefined if there is nothing to compare. */
export async function lastReconciledFiles(
  repository: Pick<Repository, "at" | "lineage" | "lastReconciled">,
  { merged, head }: RepositoryStatus,
): Promise<DesiredFiles | undefined> {
  const files = merged && head !== null ? await repository.at(head) : undefined;
  const branch = files && readFleet(files).value?.value.observedBranch;
  const last = branch && (await repository.lastReconciled?.(branch));
  if (head === null || !last) return undefined;
  const { descends, same } = await repository.lineage(head, last);
  // Another first-parent line can give the same files a lower derived number.
  const mayDiffer = !same || (files?.counters !== undefined && last !== head);
  return descends && mayDiffer ? repository.at(last) : undefined;
}
