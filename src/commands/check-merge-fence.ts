import type { DesiredState } from "../desired/desired-state.ts";
import { STALE_GENERATION } from "../desired/generation-fence.ts";
import { parcelFence } from "../desired/parcels/parcel-fence.ts";
import { roleVersions } from "../desired/roles/role-versions.ts";
import type { Diagnostic } from "../kit/diagnostic.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import { fenceDamage, type MergeRefusal, mergeFence, sharesGeneration } from "../plan/fleet/merge-fence.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Lineage, Repository } from "../ports/repository.ts";
import { isIncremented } from "./incremented.ts";
import type { Refusal } from "./result.ts";

/** Looks for increments of the generation that a squash or rebase dropped. */
type IncrementLookup = (since: string) => Promise<boolean>;

interface Merged {
  readonly state: Pick<DesiredState, "fleet">;
  readonly commit: string;
}

/** What keeps this commit of main from being carried out (DESIGN §3.1); null: nothing. */
export interface FenceResult<Reason = Refusal> {
  readonly refusal: Reason | null;
  readonly lineage: Lineage;
}

/** By its number and its history, and by what it changed that must not change. */
export async function checkMergeFence(
  repository: Pick<Repository, "lineage" | "at" | "fleetFileEdits">,
  merged: Merged & { readonly files: DesiredFiles },
  observedState: ObservedState,
  inPullRequests: IncrementLookup = async () => false,
): Promise<FenceResult> {
  const { refusal, lineage } = await checkGenerationFence(repository, merged, observedState, inPullRequests);
  if (refusal !== null || lineage.same) return { refusal, lineage };
  const [first] = await contentFence(repository, merged.files, observedState);
  return { refusal: first === undefined ? null : refusalOf(first), lineage };
}

function refusalOf({ code, message, hint }: Diagnostic): Refusal {
  return { code, message, hint };
}

/** An absent number is no fence: one that is merely illegible must not be taken for absent, so damage is looked for first. */
export async function checkGenerationFence(
  repository: Pick<Repository, "lineage" | "fleetFileEdits">,
  { state, commit }: Merged,
  observedState: ObservedState,
  inPullRequests: IncrementLookup = async () => false,
): Promise<FenceResult<MergeRefusal>> {
  const { generation, observedBranch } = state.fleet;
  const lineage = await repository.lineage(commit, observedState.reconciled?.commit ?? null);
  const refusal =
    fenceDamage(observedState, observedBranch) ?? mergeFence(lineage, { generation, commit }, observedState.reconciled);
  const since = observedState.reconciled?.commit;
  if (refusal?.code !== STALE_GENERATION || since === undefined || !sharesGeneration(lineage, generation))
    return { refusal, lineage };
  const isValid = (await isIncremented(repository, since, commit, generation)) || (await inPullRequests(since));
  return { refusal: isValid ? null : refusal, lineage };
}

/**
 * A version of a role, and a registered parcel, are one content for ever: held against what was last carried out, so that it does not
 * matter in how many commits, and past which checks, main came to be as it is (decision 037). `found`: against another base, which may
 * have changed a parcel itself; one that is as it was carried out is right.
 */
export async function contentFence(
  repository: Pick<Repository, "at">,
  files: DesiredFiles,
  { reconciled }: Pick<ObservedState, "reconciled">,
  found: readonly Diagnostic[] = [],
): Promise<readonly Diagnostic[]> {
  const last = reconciled === null ? undefined : await repository.at(reconciled.commit);
  if (reconciled === null || last === undefined) return found;
  const hint = `Run: rollcall generation bump --base ${reconciled.commit.slice(0, 12)}`;
  const fence = [...roleVersions(last, files).map((one) => ({ ...one, hint })), ...parcelFence(last, files)];
  const isRestored = ({ code, file }: Diagnostic) =>
    code === "parcel-immutable" && last.read(file)?.sha256 === files.read(file)?.sha256;
  const isSaid = ({ code, file }: Diagnostic) => found.some((one) => one.code === code && one.file === file);
  return [...found.filter((one) => !isRestored(one)), ...fence.filter((one) => !isSaid(one))];
}
