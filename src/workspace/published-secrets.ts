import type { DesiredState } from "../desired/desired-state.ts";
import { loadDesired } from "../desired/load-desired.ts";
import { refuseNewWarnings } from "../desired/refuse-new-warnings.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import type { Refusal } from "../output/result.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Repository } from "../ports/repository.ts";
import { publishedSecretProblems, SECRET_PUBLISHED } from "../resources/published-secrets.ts";
import { comparedDeclarationsOf } from "../units/index.ts";

/** Keeps a run from giving a secret to every account, also if nobody has run `validate` or `plan` before the commit. */
export async function refuseNewlyPublishedSecrets(
  repository: Pick<Repository, "at">,
  { state, files }: { readonly state: DesiredState; readonly files: DesiredFiles },
  { reconciled, states }: ObservedState,
): Promise<Refusal | null> {
  // This only saves a second validation, so it may ignore which roles share a node.
  const resources = [...comparedDeclarationsOf(state).values()].flatMap((declaration) => declaration.resources);
  const publishesAny = resources.some((resource) =>
    publishedSecretProblems(resource, () => resources).some(({ isErrorIfNew }) => isErrorIfNew),
  );
  if (!publishesAny) return null;

  // Without a reconciled commit, only a fleet that has never had a run is known to have deployed none.
  const last = reconciled === null ? undefined : await repository.at(reconciled.commit);
  if (last === undefined && states.size > 0) return null;

  const found = loadDesired(files).diagnostics.filter(
    ({ code, isErrorIfNew }) => code === SECRET_PUBLISHED && isErrorIfNew,
  );
  const [first] =
    last === undefined ? found : refuseNewWarnings(last, null, found).filter(({ severity }) => severity === "error");
  return first === undefined
    ? null
    : { code: first.code, message: `${first.file}: ${first.message}`, hint: first.hint };
}
