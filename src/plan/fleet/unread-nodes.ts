import type { Unit, UnitTarget } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { isReturning } from "../deployed/deployed-version.ts";
import { outsideSecretsOf } from "../stages/new-secrets.ts";
import type { BoardCell } from "../status/cell.ts";
import { isUnrepairable } from "../status/cell.ts";
import { nodesNotReadAtNewAddress } from "../status/open-visits.ts";
import type { ProofStatus } from "../status/proof-status.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import type { PlanContext, TargetStates } from "./plan-context.ts";
import { lastComparedItems, markerOf } from "./plan-context.ts";

/** Returns the nodes that a run must read before it acts on a unit's plan. */
export function unreadNodes(
  { unit, next, open, repairs, firstInstalls = [] }: Omit<UnitPlan, "unread">,
  { cells, proofs }: TargetStates,
  reliedOn: readonly string[],
  context: PlanContext,
): readonly string[] {
  const { availability, facts } = context;
  const isLimited = next.kind === "waiting" && next.stage === undefined;
  const due = next.kind === "start" ? next.waves.flat() : isLimited ? next.nodes : [];
  const moved = isParcel(unit) ? unit.targets.filter((_, index) => needsCheck(proofs[index])) : [];

  // Only a read shows whether the members of a first install already run its service.
  const isInstalling = unit.policy.firstInstall !== undefined && next.kind === "start";
  const unread = new Set([
    ...unreadOn(unit, cells, context),
    ...holdersOfOutsideSecrets(unit, { cells, proofs }, context),
    ...nodesNotReadAtNewAddress(open, context),
    ...reliedOn,
    // An availability budget needs current health data.
    ...availability.peers(unit, [...due, ...repairs.map(({ node }) => node)]),
    // Unhealthy nodes go back first.
    ...repairs.filter(isReturning).map(({ node }) => node),
    ...moved.map(({ node }) => node),
    ...(isInstalling && (next.because === "first" || firstInstalls.length > 0) ? due : []),
  ]);
  return [...unread].filter((node) => facts.get(node)?.down !== true);
}

function needsCheck(proof: ProofStatus | undefined): boolean {
  return proof?.kind === "unread" || (proof?.kind === "elsewhere" && proof.isUnread);
}

/**
 * Only a read reveals a changed secret, or whether a required observe-only
 * unit is in place.
 */
function unreadOn(unit: Unit, cells: readonly BoardCell[], context: PlanContext): readonly string[] {
  if (unit.kind === "upgrade")
    return unit.targets.flatMap((target, index) =>
      isUnjudged(unit, target, cells[index], context) ? [target.node] : [],
    );

  if (unit.enforced)
    return cells
      .filter((cell) =>
        cell.state === "pending" ? isUnrepairable(cell.reason) : cell.state === "applied" && unit.secrets.length > 0,
      )
      .map(({ node }) => node);
  if (!context.required.has(unit.id)) return [];

  return unit.targets
    .filter(({ node, digest }) => lastComparedItems(unit, node, digest, context) === null)
    .map(({ node }) => node);
}

/** A secret can get or lose a new value at any time, so every selected node that has received this version is read. */
function holdersOfOutsideSecrets(unit: Unit, { cells, proofs }: TargetStates, context: PlanContext): readonly string[] {
  if (isParcel(unit) || !unit.enforced || outsideSecretsOf(unit).length === 0) return [];
  return unit.targets.flatMap(({ node, digest }, index) => {
    if (context.options.nodes?.has(node) === false) return [];
    const state = cells[index]?.state;
    // No run changes a node that has declined the role, or for which a person has claimed it.
    const mayChange = state === "pending" || (state === "claimed" && proofs[index]?.kind === "valid");
    return mayChange && markerOf(unit.id, node, context)?.proved?.digest === digest ? node : [];
  });
}

/** Returns whether a node must be read to learn if it qualifies for an upgrade. */
function isUnjudged(
  unit: Unit,
  { node, digest, after }: UnitTarget,
  cell: BoardCell | undefined,
  context: PlanContext,
): boolean {
  if (cell?.state !== "pending" || after !== undefined) return false;
  if (cell.reason === "not-qualified") return true;
  return cell.reason !== "down" && cell.reason !== "failed" && lastComparedItems(unit, node, digest, context) === null;
}
