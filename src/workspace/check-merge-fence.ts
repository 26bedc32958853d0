import type { DesiredState } from "../desired/desired-state.ts";
import { changedPaths, generationOf, STALE_GENERATION } from "../desired/generation-fence.ts";
import { checkParcelsImmutable } from "../desired/parcels/parcel-fence.ts";
import { refuseNewWarnings } from "../desired/refuse-new-warnings.ts";
import { checkRoleVersions } from "../desired/roles/role-versions.ts";
import { checkUntrackedBits } from "../desired/roles/untracked-bits.ts";
import type { Diagnostic } from "../kit/diagnostic.ts";
import { type Advice, formatAdvice, formatCommand } from "../model/next-step.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import type { Refusal } from "../output/result.ts";
import {
  type DerivedEnds,
  damagedStateRefusal,
  type MergeRefusal,
  sharesGeneration,
  staleMergeRefusal,
} from "../plan/fleet/merge-fence.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Lineage, Repository, RepositoryStatus } from "../ports/repository.ts";
import { isGenerationIncremented } from "./incremented.ts";

/** Looks for generation increments that a squash or rebase dropped. */
type IncrementLookup = (since: string) => Promise<boolean>;

interface Merged {
  readonly state: Pick<DesiredState, "fleet">;
  readonly commit: string;
}

/** The result of checking a commit of main. `refusal` is null if the commit may be applied. */
export interface FenceResult<Reason = Refusal> {
  readonly refusal: Reason | null;
  readonly lineage: Lineage;
}

/**
 * Checks that a commit of main may be applied: its generation and history must be valid, and immutable content
 * unchanged.
 */
export async function checkMergeFence(
  repository: Pick<Repository, "lineage" | "at" | "fleetFileEdits">,
  merged: Merged & { readonly files: DesiredFiles },
  observedState: ObservedState,
  inPullRequests: IncrementLookup = async () => false,
): Promise<FenceResult> {
  const { refusal, lineage } = await checkGenerationFence(repository, merged, observedState, inPullRequests);
  // Another first-parent line can give the same files lower derived versions.
  const isSame =
    merged.files.counters === undefined ? lineage.same : merged.commit === observedState.reconciled?.commit;
  if (refusal !== null || isSame) return { refusal, lineage };
  const [first] = await checkImmutableContent(repository, merged.files, observedState);
  return { refusal: first === undefined ? null : refusalOf(first, observedState), lineage };
}

function refusalOf({ code, message, hint }: Diagnostic, { reconciled }: ObservedState): Refusal {
  return { code, message, hint: code === "role-version" && reconciled !== null ? bumpSince(reconciled.commit) : hint };
}

function bumpSince(commit: string): Advice {
  return [{ do: "bump", command: formatCommand("generation bump", "--base", commit.slice(0, 12)) }];
}

/**
 * Checks the generation against the last reconciled one. Damaged state is checked first, so that an unreadable
 * generation is not mistaken for none.
 */
export async function checkGenerationFence(
  repository: Pick<Repository, "lineage" | "at" | "fleetFileEdits">,
  { state, commit }: Merged,
  observedState: ObservedState,
  inPullRequests: IncrementLookup = async () => false,
): Promise<FenceResult<MergeRefusal>> {
  const { generation, observedBranch } = state.fleet;
  const lineage = await repository.lineage(commit, observedState.reconciled?.commit ?? null);

  const since = observedState.reconciled?.commit;
  const derived = since === commit || lineage.shallow ? null : await readDerivedEnds(repository, since, commit);
  const refusal =
    damagedStateRefusal(observedState, observedBranch) ??
    staleMergeRefusal(lineage, { generation, commit }, observedState.reconciled, derived);
  if (derived !== null) return { refusal, lineage };
  if (refusal?.code !== STALE_GENERATION || since === undefined || !sharesGeneration(lineage, generation))
    return { refusal, lineage };

  const isValid =
    (await isGenerationIncremented(repository, since, commit, generation)) || (await inPullRequests(since));
  return { refusal: isValid ? null : refusal, lineage };
}

/** An older checkout of main is not about to be merged, and the run that accepts a rewritten main compares no versions. */
export async function isExemptFromImmutability(
  repository: Pick<Repository, "lineage">,
  { head, merged, behind }: RepositoryStatus,
  { reconciled }: ObservedState,
): Promise<boolean> {
  if (merged && behind) return true;
  if (!merged || head === null || reconciled === null) return false;
  const { descends, shallow } = await repository.lineage(head, reconciled.commit);
  return !descends && !shallow;
}

/** Compares the two ends of a run if either has derived counters. Returns null if both have written ones. */
async function readDerivedEnds(
  repository: Pick<Repository, "at">,
  since: string | undefined,
  commit: string,
): Promise<DerivedEnds | null> {
  const last = since === undefined ? undefined : await repository.at(since);
  const head = await repository.at(commit);
  if (head === undefined || (last?.counters ?? head.counters) === undefined) return null;
  if (last === undefined) return { lastGeneration: 0, isChanged: true };
  return { lastGeneration: generationOf(last)?.generation ?? 0, isChanged: changedPaths(last, head).length > 0 };
}

/**
 * Checks that no role version or registered parcel has changed since the last reconciled commit, however main got there
 * (decision 037). The result is merged with `found`, the diagnostics against another base, except for parcels that were
 * restored. Warnings that are tolerated only where they were merged before become errors if they are new.
 */
export async function checkImmutableContent(
  repository: Pick<Repository, "at">,
  files: DesiredFiles,
  { reconciled }: { readonly reconciled: { readonly commit: string } | null },
  found: readonly Diagnostic[] = [],
): Promise<readonly Diagnostic[]> {
  const last = reconciled === null ? undefined : await repository.at(reconciled.commit);
  if (reconciled === null || last === undefined) return found;

  const hint = formatAdvice(bumpSince(reconciled.commit));
  const fence = [
    ...checkRoleVersions(last, files, "merged").map((diagnostic) => ({ ...diagnostic, hint })),
    ...checkUntrackedBits(last, files),
    ...checkParcelsImmutable(last, files),
  ];

  const isRestored = ({ code, file }: Diagnostic) =>
    code === "parcel-immutable" && last.read(file)?.sha256 === files.read(file)?.sha256;
  const isReported = ({ code, file }: Diagnostic) =>
    found.some((diagnostic) => diagnostic.code === code && diagnostic.file === file);
  const all = [
    ...found.filter((diagnostic) => !isRestored(diagnostic)),
    ...fence.filter((diagnostic) => !isReported(diagnostic)),
  ];
  return refuseNewWarnings(last, all);
}
