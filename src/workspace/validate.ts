import { readDraft } from "../desired/draft.ts";
import { STALE_GENERATION } from "../desired/generation-fence.ts";
import { validateDraft } from "../desired/load-desired.ts";
import { checkMissingHostKeys } from "../desired/missing-host-keys.ts";
import { refuseNewWarnings } from "../desired/refuse-new-warnings.ts";
import { type Diagnostic, hasErrors, sortDiagnostics } from "../kit/diagnostic.ts";
import { diagnosticJson } from "../output/json/diagnostics.ts";
import { type CommandResult, EXIT, refused } from "../output/result.ts";
import { renderDiagnostics } from "../output/text/diagnostics.ts";
import type { SignatureVerifier } from "../ports/parcel-signatures.ts";
import type { Repository } from "../ports/repository.ts";
import { checkImmutableContent } from "./check-merge-fence.ts";
import { checkBehindMain, findComparisonBase, findEarlierReconciled, lastReconciledFiles } from "./compared-base.ts";
import { validateAgainstBase } from "./validate-against-base.ts";

/**
 * Runs `validate`, which checks the files and compares them with main. It exits with 2 if a stale generation is the
 * only error, and with 1 for other errors.
 */
export async function runValidate(
  { repository, signatures }: { readonly repository: Repository; readonly signatures: SignatureVerifier },
  { base }: { readonly base: string | null },
): Promise<CommandResult> {
  const tree = await repository.workingTree();
  const draft = readDraft(tree);
  const { state, generation, diagnostics: loaded } = validateDraft(draft);
  const keyless = state === null ? [] : checkMissingHostKeys({ state, files: tree });
  const diagnostics = [...loaded, ...keyless];

  let asked: ReturnType<Repository["status"]> | undefined;
  const readStatus = () => {
    asked ??= repository.status(tree);
    return asked;
  };
  const unmergedBase = await findComparisonBase(repository, base, readStatus);
  const baseFiles = unmergedBase ?? (await lastReconciledFiles(repository, await readStatus()));
  if (baseFiles === undefined) return validationResult(generation, diagnostics);
  if ("refusal" in baseFiles) return refused(baseFiles.refusal, baseFiles.exitCode);

  const stage = unmergedBase === undefined ? "merged" : "proposed";
  const against = await validateAgainstBase(repository, baseFiles, { draft, state }, signatures, stage);
  const behind = base === null ? checkBehindMain(await readStatus()) : [];
  const own = refuseNewWarnings(baseFiles, diagnostics);
  const found = [...behind, ...own, ...against];
  if (state === null || base !== null || stage === "merged")
    return validationResult(generation, sortDiagnostics(found));

  const commit = await findEarlierReconciled(repository, await readStatus(), state.fleet.observedBranch);
  const reconciled = commit === undefined ? null : { commit };
  const all = await checkImmutableContent(repository, tree, { reconciled }, found);
  return validationResult(generation, sortDiagnostics(all));
}

export function validationResult(generation: number | null, diagnostics: readonly Diagnostic[]): CommandResult {
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  const onlyStale = errors.length > 0 && errors.every(({ code }) => code === STALE_GENERATION);
  const failed = onlyStale ? EXIT.refused : EXIT.failed;
  return {
    exitCode: hasErrors(diagnostics) ? failed : EXIT.ok,
    document: { ok: !hasErrors(diagnostics), generation, diagnostics: diagnostics.map(diagnosticJson) },
    text: (paint) => renderDiagnostics(diagnostics, paint),
  };
}
