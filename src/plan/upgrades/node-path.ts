import type { DesiredState } from "../../desired/desired-state.ts";
import type { UpgradePath } from "../../desired/parcels/upgrade-paths.ts";
import type { Profile } from "../../desired/schema/profile.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { roleThatStarts } from "../../units/deployed-upgrade.ts";
import { isWithdrawn } from "../../units/earlier-upgrades.ts";
import { wasRolledBack } from "../record/logged-visits.ts";
import type { NodeObservedSummary } from "../status/proof-status.ts";
import { findSteps } from "./find-steps.ts";
import { isVerified, nodePosition, type UpgradeVisit } from "./node-position.ts";
import { lacksApproval, type RecordedUpgrade } from "./upgrade-history.ts";

/** What the paths of all nodes of one profile and stage share. */
export interface ProfileContext {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly profile: Profile;
  readonly history: readonly RecordedUpgrade[];
  /** The last upgrade that is not withdrawn. */
  readonly newest: RecordedUpgrade | undefined;
  /** The upgrades that have been released to the stage, oldest first. */
  readonly released: readonly RecordedUpgrade[];
}

type Visits = readonly UpgradeVisit[];

/** Computes one node's path, except for the steps of other nodes that it has passed. */
export function nodePath(
  seen: NodeObservedSummary,
  visits: Visits,
  context: ProfileContext,
): Omit<UpgradePath, "passed"> {
  const undone = unfinishedRollback(seen, visits, context);
  const remaining = visits.filter((visit) => visit !== undone);
  const previous = undone && previousUpgrade(undone, remaining, context);
  const install = installOn(seen, visits, context);
  // A rollback replaces the reported version. An install does not if the machine came with a running service.
  const coming = previous?.upgrade ?? install?.upgrade;
  const reported = undone === undefined ? seen.report?.versions?.[context.profile.profile] : undefined;
  const forward = forwardSteps(seen, remaining, reported ?? coming?.parcel.change.version, context);

  // The newest upgrade is rolled back as itself, and what follows is known only afterwards.
  const steps = undone === undefined ? forward : undone.upgrade === context.newest ? [] : [undone.upgrade, ...forward];
  return {
    profile: context.profile.profile,
    steps: steps.map(({ parcel }) => parcel.id),
    ...(previous && { previous: { ...previous, upgrade: previous.upgrade.parcel.id } }),
    ...(install && { install: { ...install, upgrade: install.upgrade.parcel.id } }),
  };
}

/** A node that missed a rollback makes up for it first, or it would keep the rejected configs. */
function unfinishedRollback(
  { node }: NodeObservedSummary,
  visits: Visits,
  { newest, observedState }: ProfileContext,
): UpgradeVisit | undefined {
  const ofNewest = visits.find(({ upgrade }) => upgrade === newest && upgrade.isRolledBack);
  const last = visits.findLast(
    ({ marker, isOnThisMachine }) => isOnThisMachine && !wasRolledBack([node.name], marker, observedState),
  );
  const isDue = last?.upgrade.isRolledBack === true && last.upgrade.rollout?.skipped.has(node.name) !== true;
  return ofNewest ?? (isDue ? last : undefined);
}

function forwardSteps(
  { node }: NodeObservedSummary,
  visits: Visits,
  reported: string | undefined,
  { history, newest, released }: ProfileContext,
): readonly RecordedUpgrade[] {
  const isExcused = (upgrade: RecordedUpgrade): boolean =>
    upgrade.rollout?.skipped.has(node.name) === true ||
    [...node.declines, ...node.claims].some(({ unit }) => unit === upgrade.unit);
  // While the newest upgrade is rolled back, a node that is behind catches up with the others.
  const goal = newest?.isRolledBack ? released.at(-1) : newest;
  if (goal === undefined || isExcused(goal)) return [];

  const from = nodePosition(history, visits, reported);
  const verified = visits.findLast((visit) => visit.isOnThisMachine && isVerified(visit))?.upgrade.index ?? -1;

  // A node of unknown version may already be newer, so only a missing approval sends it through an old upgrade.
  const isRequired = (upgrade: RecordedUpgrade): boolean =>
    upgrade.isBreaking &&
    upgrade.index > verified &&
    (lacksApproval(upgrade) || (from.version !== null && !isExcused(upgrade)));
  const steps = findSteps(from, goal, history, isRequired);
  return goal === newest || Math.max(from.index, verified) >= goal.index ? steps : [...steps, goal];
}

/** Returns what the node ran before an upgrade, or what it would have run if its machine started with that upgrade. */
function previousUpgrade(
  undone: UpgradeVisit,
  others: Visits,
  { state, released }: ProfileContext,
): { readonly upgrade: RecordedUpgrade; readonly isInBackup: boolean } | undefined {
  // A rollback that failed and was then given up leaves a verified upgrade in place.
  const hasRun = (visit: UpgradeVisit): boolean =>
    isVerified(visit) || (visit.marker.proved !== null && !visit.upgrade.isRolledBack);
  const earlier = others.filter((visit) => hasRun(visit) && visit.upgrade.index < undone.upgrade.index);
  const own = earlier.findLast(({ isOnThisMachine }) => isOnThisMachine)?.upgrade;
  if (own !== undefined)
    return own.isRolledBack || isWithdrawn(own.parcel, state) ? undefined : { upgrade: own, isInBackup: true };

  const wasInstalled = undone.marker.proved?.grade === "already-true";
  const upgrade =
    earlier.findLast((visit) => !visit.upgrade.isSkipped)?.upgrade ??
    (wasInstalled ? released.findLast(({ index }) => index < undone.upgrade.index) : undefined);
  return upgrade && { upgrade, isInBackup: false };
}

/** Returns the deployed upgrade if the role that starts the service has yet to be applied to the node's machine. */
function installOn(
  seen: NodeObservedSummary,
  visits: Visits,
  { state, profile, history, released }: ProfileContext,
): { readonly upgrade: RecordedUpgrade; readonly role: string; readonly isRebuilt: boolean } | undefined {
  if (visits.some(({ isOnThisMachine }) => isOnThisMachine)) return undefined;

  const own = visits.findLast((visit) => isVerified(visit) && !visit.upgrade.isSkipped)?.upgrade;
  const ahead = history.slice((own?.index ?? -1) + 1);
  const limit = ahead.find(lacksApproval)?.index ?? history.length;
  const upgrade = ahead.findLast((candidate) => candidate.index < limit && released.includes(candidate)) ?? own;
  const role = upgrade && roleThatStarts(profile, seen.node, state)?.unit;
  if (upgrade === undefined || role === undefined || seen.node.declines.some(({ unit }) => unit === upgrade.unit))
    return undefined;

  const marker = seen.state?.markers.find(({ unit }) => unit === role);
  const isRebuilt = visits.length > 0;
  const isNew =
    marker === undefined ||
    (marker.machine_id ?? seen.machine) !== seen.machine ||
    (marker.result !== "converged" && (isRebuilt || marker.proved === null));
  return isNew ? { upgrade, role, isRebuilt } : undefined;
}
