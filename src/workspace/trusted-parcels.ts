import type { DesiredState } from "../desired/desired-state.ts";
import type { Parcel } from "../desired/parcels/parcel.ts";
import { signatureProblems } from "../engine/parcels/signature-problems.ts";
import { unitId } from "../model/unit.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import { listReturningParcels } from "../plan/rollout/rolled-back.ts";
import { parcelProofStatus } from "../plan/status/proof-status.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { SignatureVerifier } from "../ports/parcel-signatures.ts";
import { upgradesByProfile } from "../units/earlier-upgrades.ts";
import { isWithinRecheckPeriod } from "../units/index.ts";
import { PARCEL_KIND } from "../units/parcel.ts";

interface Trust {
  readonly files: DesiredFiles;
  /** The files whose allowed signers are trusted, normally those of main. */
  readonly trusted: DesiredFiles;
  readonly verifier: SignatureVerifier;
  readonly now: Date;
  /** The observed state, or null if the run only reads nodes. */
  readonly observedState: ObservedState | null;
  /** A unit that was requested by name and is verified regardless of its age, or null. */
  readonly named: string | null;
}

/**
 * Verifies the signature of every parcel that could run a command in this run, including its `verify` step. Parcels
 * that fail are marked as refused; others are unaffected.
 */
export async function withTrustedParcels(state: DesiredState, trust: Trust): Promise<DesiredState> {
  const { observedState, named, now, ...signed } = trust;
  // Targets are computed from the signed selectors, because the registration file is not signed.
  const targetsOf = new Map(
    PARCEL_KIND.units(state).map(({ id, targets }) => [id, new Set(targets.map(({ node }) => node))]),
  );

  const returning = observedState === null ? [] : listReturningParcels(state, observedState);
  const isAsked = ({ id, digest, registration, change, recurrence }: Parcel): boolean => {
    if (unitId("parcel", id) === named || returning.includes(id)) return true;
    // A signature that was good at the merge must also hold for every later round.
    if (recurrence !== undefined) return observedState !== null;
    if (change.kind === "group") {
      // A group controls its components, so it must be verified whenever one of them is.
      const components = change.components.map(({ upgrade }) => state.parcels.get(upgrade));
      return components.some((parcel) => parcel !== undefined && isAsked(parcel));
    }

    const once = { registeredAt: registration?.at ?? null };
    if (observedState === null) return isWithinRecheckPeriod(once, null, now);

    const targets = state.nodes.filter(({ name }) => targetsOf.get(unitId("parcel", id))?.has(name));
    return targets.some((node) => {
      const context = { observedState, ignores: () => undefined };
      const proof = parcelProofStatus(unitId("parcel", id), digest, node, context);
      return proof.kind !== "valid" || isWithinRecheckPeriod(once, proof.proof.at, now);
    });
  };

  // Any earlier upgrade may be on a node's path, or supply a config or the version that a rollback returns to.
  const upgrades = [...upgradesByProfile(state).values()].flatMap((all) =>
    all.some(isAsked) || observedState !== null ? all : [],
  );
  const earlier = new Set<Parcel>(upgrades);
  const problems = await signatureProblems(
    { state, ...signed },
    (parcel) => earlier.has(parcel) || isAsked(parcel),
    returning,
  );
  if (problems.size === 0) return state;

  const parcels = [...state.parcels].map(([id, parcel]) => {
    const refusal = problems.get(unitId("parcel", id)) ?? null;
    return [id, refusal === null ? parcel : { ...parcel, refusal }] as const;
  });
  return { ...state, parcels: new Map(parcels) };
}
