import type { Marker } from "../../model/observed/marker.ts";
import { changesOnlyRules, type RollbackPin } from "../../model/observed/rollback-events.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { DeployedVersion, VerifiedVersion } from "../deployed/deployed-version.ts";
import { isBackAtVerified } from "../record/release-on.ts";
import type { NodeObservedSummary } from "../status/proof-status.ts";
import type { RoleRollback } from "./role-rollback.ts";

/** Returns the version to which a rollback still has to bring a node, or null if there is none. */
export function pinnedVersion(
  rollback: RoleRollback | undefined,
  seen: NodeObservedSummary | undefined,
  observedState: ObservedState,
): DeployedVersion | null {
  if (rollback === undefined || seen === undefined) return null;

  const pin = rollback.pins.get(seen.node.name);
  const marker = seen.state?.markers.find(({ unit }) => unit === rollback.unit);
  if (pin === undefined || marker === undefined || marker.result === "released") return null;

  const node = seen.node.name;
  const isAttempt = isUnfinishedReturn(pin, marker);
  // After the hold, a node still goes back unless a newer version has reached it first.
  if (!rollback.isHolding && !isStillReturning(pin, marker)) return null;

  const isInstall = marker.machine_id !== null && marker.machine_id !== seen.machine;
  // After the hold, a later visit that fails on a node with the version is an ordinary repair.
  const isRepair = !rollback.isHolding && marker.result === "differs" && marker.run_id !== pin.visit;
  const isFinished = marker.result === "converged" || isRepair || isBackAtVerified(node, marker, observedState);
  if (!isInstall && isFinished && isVerified(pin, marker)) return null;

  const version = { ...versionOf(pin, node, rollback), node, isInstall, drift: [], isAdopted: false, adopted: [] };
  if (isInstall) return { ...version, condition: "missing" };

  const from = pin.from ?? rollback.request.pins.find((other) => other.from !== null)?.from ?? pin.to;
  return { ...version, condition: isAttempt ? conditionOfAttempt(marker, pin) : "newer", returnsFrom: from.commit };
}

/** Returns whether a node has had no visit since the request, or only one that did not finish its return. */
export function isStillReturning(pin: RollbackPin, marker: Marker): boolean {
  return marker.run_id === pin.visit || isUnfinishedReturn(pin, marker);
}

function isUnfinishedReturn(pin: RollbackPin, marker: Marker): boolean {
  return marker.digest === pin.to.digest && marker.result !== "converged";
}

/** The digest differs from the pinned one if the node got another name or address before it went back. */
function isVerified(pin: RollbackPin, { proved }: Marker): boolean {
  const { digest, unit_digest, commit } = pin.to;
  const isSame = proved?.digest === digest && (!changesOnlyRules(pin) || proved.unit_digest === unit_digest);
  return isSame || proved?.commit === commit;
}

/** A new request tries a failed node again. */
function conditionOfAttempt({ result, run_id }: Marker, { visit }: RollbackPin): DeployedVersion["condition"] {
  if (result === "begun") return "interrupted";
  return run_id === visit ? "newer" : "failed";
}

function versionOf(
  { to, secrets, peers }: RollbackPin,
  node: string,
  { unit, request }: RoleRollback,
): VerifiedVersion {
  const { at, run_id } = request;
  return {
    unit,
    verifiedOn: node,
    surroundings: { secrets, peers },
    proof: { ...to, at, run_id, grade: "transition", evidence: "", resources: [] },
  };
}
