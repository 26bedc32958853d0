import type { DesiredState } from "../../../desired/desired-state.ts";
import { generationOf } from "../../../desired/generation-fence.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { secretValues } from "../../../engine/node/secret-values.ts";
import { withLead } from "../../../model/combine-advice.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { Refusal } from "../../../output/result.ts";
import type { MergeRefusal } from "../../../plan/fleet/merge-fence.ts";
import type { Lineage, RepositoryStatus } from "../../../ports/repository.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import { checkMergeFence } from "../../../workspace/check-merge-fence.ts";
import type { MergedState } from "../../../workspace/merged-state.ts";
import { howToReachMainHint } from "../../../workspace/next-step-to-main.ts";
import { refuseNewInput } from "../../../workspace/refuse-new-input.ts";
import { refuseMissingState } from "./missing-state.ts";
import type { MergeApproval, ReconcileOptions, ReconcilePorts } from "./reconcile-options.ts";

interface Candidate {
  readonly merged: MergedState;
  /** The desired state of `merged`, with the signatures of its parcels checked. */
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly run: RunContext;
  readonly repositoryStatus: RepositoryStatus;
}

export interface AdmittedMerge {
  readonly secrets: SecretValues;
  readonly lineage: Lineage;
  readonly approval: MergeApproval | undefined;
  /** The override that let the run start, as a note for observed state, or null if none was needed. */
  readonly remark: string | null;
}

/** Runs every check that can refuse a merge run before it changes a node. */
export async function admitMerge(
  { repository, observer }: ReconcilePorts,
  { mainRewritten, stateLost = false, reason }: ReconcileOptions,
  { merged, state, observedState, run, repositoryStatus }: Candidate,
): Promise<AdmittedMerge | Refusal> {
  const isIncremented = async (since: string): Promise<boolean> =>
    (await observer?.isIncremented(since, merged)) === true;
  const main = { state, commit: merged.commit, files: merged.files };
  const { refusal, lineage } = await checkMergeFence(repository, main, observedState, isIncremented);
  const acceptsRewrite = mainRewritten && refusal?.code === "not-descending";
  if (refusal !== null && !acceptsRewrite) {
    const localGeneration = generationOf(await repository.workingTree())?.generation ?? 0;
    return withLocalAdvice(refusal, repositoryStatus, localGeneration > state.fleet.generation);
  }

  const newError = await refuseNewInput(repository, state, observedState);
  if (newError !== null) return newError;

  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return secrets;

  const stateMissing = stateLost ? null : await refuseMissingState(state, observedState, run);
  if (stateMissing !== null) return stateMissing;

  const recorded = observedState.reconciled;
  const { earlierRoles, holdChecks, unchanged } = state;
  const approval = await observer?.judge({
    ...merged,
    state: {
      ...merged.state,
      ...(earlierRoles && { earlierRoles }),
      ...(holdChecks && { holdChecks }),
      ...(unchanged && { unchanged }),
    },
    observedState,
    recorded,
    lineage,
  });
  if (approval !== undefined && "code" in approval) return approval;

  const lostRemark = stateLost && recorded === null ? `no earlier state: ${reason}` : null;
  return { secrets, lineage, approval, remark: acceptsRewrite ? `main was rewritten: ${reason}` : lostRemark };
}

/** No edit of the fleet's files can fix these refusals. */
const NOT_FIXED_BY_EDITS: ReadonlySet<string> = new Set<MergeRefusal["code"]>([
  "not-descending",
  "shallow-clone",
  "record-damaged",
  "record-newer",
]);

/** Adapts the hint to the local clone, which may be behind main or may already contain the fix. */
function withLocalAdvice(refusal: Refusal, repositoryStatus: RepositoryStatus, isIncremented: boolean): Refusal {
  if (NOT_FIXED_BY_EDITS.has(refusal.code)) return refusal;
  const commands = isIncremented ? howToReachMainHint(repositoryStatus) : null;
  if (commands !== null) return { ...refusal, hint: `it is incremented here, and not on main yet: ${commands}` };
  return repositoryStatus.behind ? { ...refusal, hint: withLead("git pull first. ", refusal.hint) } : refusal;
}
