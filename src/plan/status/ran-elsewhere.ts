import type { Node } from "../../desired/desired-state.ts";
import { addressOf } from "../../desired/node-address.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel, isRecurring } from "../../units/unit-predicates.ts";
import type { Rollout } from "../rollout/rollout.ts";
import type { ProofStatus } from "./proof-status.ts";

interface Known {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly observedState: Pick<ObservedState, "states">;
}

/**
 * Marks the targets where a parcel already ran under the same name or at the same address, so that no run repeats it
 * automatically. Targets are fixed by name, but a name can move to another machine. Upgrades are exempt, since they
 * follow their profile.
 */
export function withRunsOnOtherMachines(
  unit: Unit,
  proofs: readonly ProofStatus[],
  rollout: Rollout | null,
  { nodes, observedState }: Known,
): readonly ProofStatus[] {
  if (!isParcel(unit) || unit.kind === "upgrade" || proofs.every(({ kind }) => kind === "valid")) return proofs;

  const addressByName = new Map(rollout?.succeeded);
  const nameByAddress = new Map<string, string>();
  const isOfThisRound = ({ digest }: Marker): boolean => !isRecurring(unit) || digest === unit.digest;
  for (const { node, markers, formerly = [] } of observedState.states.values()) {
    const marker = markers.find(
      (candidate) => candidate.unit === unit.id && candidate.result === "converged" && isOfThisRound(candidate),
    );
    if (marker === undefined) continue;
    nameByAddress.set(marker.address, node);
    for (const name of [node, ...formerly]) addressByName.set(name, marker.address);
  }

  return proofs.map((proof, index): ProofStatus => {
    const node = nodes.get(unit.targets[index]?.node ?? "");
    if (node === undefined || (proof.kind !== "none" && proof.kind !== "unread" && proof.kind !== "other-machine"))
      return proof;

    const address = addressOf(node);
    const before = proof.kind === "none" ? (addressByName.get(node.name) ?? address) : proof.marker.address;
    if (before !== address)
      return { kind: "elsewhere", why: `it already ran for this name at ${before}`, isUnread: proof.kind === "unread" };

    const other = proof.kind === "none" ? nameByAddress.get(address) : undefined;
    return other === undefined
      ? proof
      : { kind: "elsewhere", why: `it already ran at this address, for ${other}`, isUnread: false };
  });
}
