import type { DesiredState } from "../desired/desired-state.ts";
import type { Parcel } from "../desired/parcels/parcel.ts";
import { signatureProblems } from "../engine/parcels/signature-problems.ts";
import { unitId } from "../model/unit.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import { proofStatus } from "../plan/status/proof-status.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { SignatureVerifier } from "../ports/parcel-signatures.ts";
import { inheritedConfigs } from "../units/earlier-upgrades.ts";
import { isStillRead } from "../units/index.ts";
import { PARCELS } from "../units/parcel.ts";

interface Trust {
  readonly files: DesiredFiles;
  /** Whose signers count: main's. */
  readonly trusted: DesiredFiles;
  readonly verifier: SignatureVerifier;
  readonly now: Date;
  /** null: nodes are only read. */
  readonly observedState: ObservedState | null;
  /** A unit that is asked for by name, however long ago it was applied; null: none is. */
  readonly named: string | null;
}

/**
 * Before any node is read or changed: parcels of which some text may run there, a verify too, are held against the signers of main
 * (DESIGN §3.3). One whose signature does not hold is refused, and nothing else is.
 */
export async function withTrustedParcels(state: DesiredState, trust: Trust): Promise<DesiredState> {
  const { observedState, named, now, ...signed } = trust;
  // Where it will go, and not where its registration says, which nobody signs.
  const targetsOf = new Map(
    PARCELS.units(state).map(({ id, targets }) => [id, new Set(targets.map(({ node }) => node))]),
  );
  const isAsked = ({ id, digest, registration, change }: Parcel): boolean => {
    if (unitId("parcel", id) === named) return true;
    if (change.kind === "group") {
      // It decides how its components go.
      const components = change.components.map(({ upgrade }) => state.parcels.get(upgrade));
      return components.some((one) => one !== undefined && isAsked(one));
    }
    const once = { registeredAt: registration?.at ?? null };
    if (observedState === null) return isStillRead(once, null, now);
    const targets = state.nodes.filter(({ name }) => targetsOf.get(unitId("parcel", id))?.has(name));
    return targets.some((node) => {
      const context = { observedState, ignores: () => undefined };
      const proof = proofStatus({ id: unitId("parcel", id), repeats: false }, digest, node, context);
      return proof.kind !== "valid" || isStillRead(once, proof.proof.at, now);
    });
  };
  // An upgrade also writes the configs of earlier ones, so their signatures must hold too.
  const upgrades = [...state.parcels.values()].filter((one) => one.change.kind === "upgrade" && isAsked(one));
  const inherited = new Set(upgrades.flatMap((one) => inheritedConfigs(one, state)).map(({ parcel }) => parcel.id));
  const problems = await signatureProblems({ state, ...signed }, (one) => inherited.has(one.id) || isAsked(one));
  if (problems.size === 0) return state;
  const parcels = [...state.parcels].map(([id, parcel]) => {
    const refusal = problems.get(unitId("parcel", id)) ?? null;
    return [id, refusal === null ? parcel : { ...parcel, refusal }] as const;
  });
  return { ...state, parcels: new Map(parcels) };
}
