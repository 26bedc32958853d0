import { storedFiles } from "../desired/current-files.ts";
import type { DesiredState } from "../desired/desired-state.ts";
import { type FleetDraft, readFleet } from "../desired/draft.ts";
import { changedPaths, checkGenerationIncremented } from "../desired/generation-fence.ts";
import { parcelDirectory, parcelManifestPath } from "../desired/layout.ts";
import { validateNewRegistrations } from "../desired/parcels/new-registrations.ts";
import { checkParcelsImmutable } from "../desired/parcels/parcel-fence.ts";
import { fileDiagnostic } from "../desired/problem-at.ts";
import { checkRoleVersions } from "../desired/roles/role-versions.ts";
import { checkUntrackedBits } from "../desired/roles/untracked-bits.ts";
import { checkChangedReaders } from "../desired/secret-readers.ts";
import { signatureProblems } from "../engine/parcels/signature-problems.ts";
import type { Diagnostic } from "../kit/diagnostic.ts";
import { startsWithCommand } from "../model/combine-advice.ts";
import { type Advice, formatAdvice } from "../model/next-step.ts";
import { parseUnit } from "../model/unit.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { SignatureVerifier } from "../ports/parcel-signatures.ts";
import type { Repository } from "../ports/repository.ts";
import { listSecretReferences } from "../units/secret-references.ts";
import { withoutSharedGenerationError } from "./incremented.ts";

/** Returns the problems found by comparing a change with the base that it will be merged into. */
export async function validateAgainstBase(
  repository: Pick<Repository, "fleetFileEdits" | "status">,
  base: DesiredFiles,
  { draft, state }: { readonly draft: FleetDraft; readonly state: DesiredState | null },
  /** The signature verifier, or null to skip the signature checks. */
  verifier: SignatureVerifier | null,
  stage: "proposed" | "merged" = "proposed",
): Promise<readonly Diagnostic[]> {
  const files = storedFiles(draft.files);
  const fences = [
    ...(await withoutSharedGenerationError(repository, base, files, checkGenerationIncremented(base, files))),
    ...checkRoleVersions(base, files, stage),
    ...checkUntrackedBits(base, files),
    ...checkParcelsImmutable(base, files),
    ...checkChangedReaders(base, files, () => listSecretReferences(state)),
    ...validateNewRegistrations(base, draft),
  ];

  return state === null || verifier === null
    ? fences
    : [...fences, ...(await signatures(base, { files, state }, verifier))];
}

/** Verifies the signatures of added or changed parcels. The others were verified when they were added. */
async function signatures(
  base: DesiredFiles,
  { files, state }: { readonly files: DesiredFiles; readonly state: DesiredState },
  verifier: SignatureVerifier,
): Promise<readonly Diagnostic[]> {
  const changed = changedPaths(base, files, "parcels/");
  // A signature is valid for only one fleet, so a new fleet ID requires checking every parcel.
  const isRenamed = state.fleet.identity?.id !== readFleet(base).value?.value.identity?.id;
  if (changed.length === 0 && !isRenamed) return [];

  const faults = await signatureProblems(
    { state, files, trusted: base, verifier },
    ({ id }) => isRenamed || changed.some((path) => path.startsWith(parcelDirectory(id))),
  );

  return [...faults].map(([unit, { code, detail, advice }]) =>
    fileDiagnostic(parcelManifestPath(parseUnit(unit)?.name ?? ""), {
      code,
      message: detail,
      hint: asSentence(advice),
    }),
  );
}

function asSentence(advice: Advice): string {
  return `${startsWithCommand(advice, "run") ? "Run: " : ""}${formatAdvice(advice)}`;
}
