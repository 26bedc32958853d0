import type { DesiredState } from "../../desired/desired-state.ts";
import { readFleet } from "../../desired/draft.ts";
import { signatureFile } from "../../desired/layout.ts";
import type { Parcel } from "../../desired/parcels/parcel.ts";
import { needsSignature, parcelTextToSign } from "../../desired/parcels/statement.ts";
import { trustedSigners } from "../../desired/parcels/trusted-signers.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import { type Advice, adviceOf, recommendCommand } from "../../model/next-step.ts";
import { type UnitId, unitId } from "../../model/unit.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { SignatureVerifier } from "../../ports/parcel-signatures.ts";

export interface SignatureFault {
  readonly code: "signature";
  /** A one-line description of the problem, without a final period. */
  readonly detail: string;
  /** The next step for the user. */
  readonly advice: Advice;
}

export interface SignedState {
  readonly state: DesiredState;
  /** The files from which `state` was loaded. */
  readonly files: DesiredFiles;
  /**
   * The files that supply the allowed signers and the `signatures` policy. For a pull request these come from the base,
   * so that authors cannot approve their own key. After a merge they come from main.
   */
  readonly trusted: DesiredFiles;
  readonly verifier: SignatureVerifier;
}

/** The number of signatures verified concurrently. Each takes a few short processes. */
const PARALLEL = 8;

/**
 * Returns the registered parcels with a missing or invalid signature, keyed by unit. The fleet's `signatures` setting
 * decides which need one. Drafts, withdrawn parcels and those rejected by `only` are skipped.
 */
export async function signatureProblems(
  { state, files, trusted, verifier }: SignedState,
  only: (parcel: Parcel) => boolean = () => true,
  /** The ids of parcels that still run, even if they are withdrawn. */
  returning: readonly string[] = [],
): Promise<ReadonlyMap<UnitId, SignatureFault>> {
  const withdrawn = new Set(state.fleet.withdrawn.map(({ parcel }) => parcel)).difference(new Set(returning));
  const fleets = [state.fleet, readFleet(trusted).value?.value];
  const parcels = [...state.parcels.values()].filter(
    (parcel) =>
      parcel.registration !== null && !withdrawn.has(parcel.id) && needsSignature(parcel, fleets) && only(parcel),
  );

  const signers = trustedSigners(files, trusted);
  const faults = await inParallel(parcels, PARALLEL, async (parcel) => {
    const signature = files.read(signatureFile(parcel.id));
    if (signature === undefined) return unsigned(parcel);
    const verdict = await verifier.verify(parcelTextToSign(parcel, state.fleet), signature.bytes(), signers);
    if (verdict.kind === "good") return null;
    return {
      code: "signature" as const,
      detail: verdict.detail,
      advice: verdict.hint === null ? registerAdvice(parcel) : adviceOf(verdict.hint),
    };
  });
  return new Map(parcels.flatMap(({ id }, index) => (faults[index] ? [[unitId("parcel", id), faults[index]]] : [])));
}

function unsigned(parcel: Parcel): SignatureFault {
  return { code: "signature", detail: "the parcel is not signed", advice: registerAdvice(parcel) };
}

function registerAdvice({ id }: Parcel): Advice {
  return [recommendCommand("parcel register", id)];
}
