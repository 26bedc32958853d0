import type { DesiredState } from "../desired/desired-state.ts";
import { refuseNewWarnings } from "../desired/refuse-new-warnings.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import type { Refusal } from "../output/result.ts";
import type { Repository } from "../ports/repository.ts";
import { SECRET_PUBLISHED } from "../resources/published-secrets.ts";

/** Keeps a run from applying what is an error in new input, also if nobody has run `validate` or `plan` before the commit. */
export async function refuseNewInput(
  repository: Pick<Repository, "at">,
  { errorsIfNew = [] }: Pick<DesiredState, "errorsIfNew">,
  { reconciled, states }: ObservedState,
): Promise<Refusal | null> {
  if (errorsIfNew.length === 0) return null;

  const last = reconciled === null ? undefined : await repository.at(reconciled.commit);
  // Without a commit to compare with, the nodes may already have the input. Only a first run must never leak a secret.
  const first =
    last === undefined
      ? errorsIfNew.find(({ code }) => code === SECRET_PUBLISHED && states.size === 0)
      : refuseNewWarnings(last, errorsIfNew).find(({ severity }) => severity === "error");
  return first === undefined
    ? null
    : { code: first.code, message: `${first.file}: ${first.message}`, hint: first.hint };
}
