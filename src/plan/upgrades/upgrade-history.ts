import type { DesiredState } from "../../desired/desired-state.ts";
import { isFinalOutcome } from "../../model/node/node-outcome.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { parseUnit, rolloutId, unitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { compareVersions } from "../../resources/upgrade/version-text.ts";
import { declaredUpgrades, type UpgradeParcel, upgradesByProfile } from "../../units/earlier-upgrades.ts";
import { foldRollout } from "../rollout/fold-rollout.ts";
import type { Rollout } from "../rollout/rollout.ts";

/** A registered upgrade, with what has become of it. */
export interface RecordedUpgrade {
  readonly parcel: UpgradeParcel;
  readonly unit: string;
  /** Its position among the upgrades of its profile. */
  readonly index: number;
  readonly rollout: Rollout | null;
  readonly isRolledBack: boolean;
  /** Whether paths leave it out, because it is withdrawn, superseded or rolled back. */
  readonly isSkipped: boolean;
  /** Whether its log says that it was rolled out without regard to skipped upgrades. */
  readonly ignoresSkipped: boolean;
  /** The skipped upgrade whose breaking migration this one crosses. */
  readonly crosses: UpgradeParcel | undefined;
  readonly isBreaking: boolean;
}

/** Returns all upgrades of a profile, oldest first. */
export function upgradeHistory(
  profile: string,
  state: DesiredState,
  { rollouts }: ObservedState,
): readonly RecordedUpgrade[] {
  const declared = new Set(declaredUpgrades(profile, state));
  let uncrossed: readonly UpgradeParcel[] = [];
  return (upgradesByProfile(state).get(profile) ?? []).map((parcel, index) => {
    const unit = unitId("parcel", parcel.id);
    const log = rollouts.get(rolloutId(unit, parcel.digest)) ?? [];
    const rollout = foldRollout(log);
    const isRolledBack = (rollout?.rolledBack ?? null) !== null;
    const isSkipped = isRolledBack || !declared.has(parcel);

    const ignoresSkipped = log.some((event) => event.event === "created" && event.ignores_skipped === true);
    const isDeclaredBreaking = parcel.change.migration === "breaking";
    const crossed = uncrossed.filter((other) => includesMigration(parcel, other));
    if (!isSkipped) uncrossed = uncrossed.filter((parcel) => !crossed.includes(parcel));
    // A rollback revokes an approval.
    else if (isDeclaredBreaking && (isRolledBack || rollout?.approved !== true)) uncrossed = [...uncrossed, parcel];

    const crosses = ignoresSkipped || isDeclaredBreaking ? undefined : crossed.at(-1);
    const isBreaking = isDeclaredBreaking || crosses !== undefined;
    return { parcel, unit, index, rollout, isRolledBack, isSkipped, ignoresSkipped, crosses, isBreaking };
  });
}

/** A program migrates the data unless it is known to be older. A config migrates it only if it is written again. */
function includesMigration({ change }: UpgradeParcel, { change: breaking }: UpgradeParcel): boolean {
  if (breaking.artifacts.length === 0)
    return change.configs.some(({ path }) => breaking.configs.some((change) => change.path === path));
  return change.artifacts.length > 0 && (compareVersions(change.version, breaking.version) ?? 0) >= 0;
}

export function lacksApproval({ isBreaking, isSkipped, rollout }: RecordedUpgrade): boolean {
  return isBreaking && !isSkipped && rollout?.approved !== true;
}

/**
 * Returns whether a machine may get an upgrade outside of its rollout, coming from the upgrade `from`. A rollout whose
 * other nodes waited for an earlier approval has reached all of its targets, although only canaries have it.
 */
export function mayInstallUpgrade(
  unit: string,
  from: string | undefined,
  { state, observedState }: { readonly state: DesiredState; readonly observedState: ObservedState },
): boolean {
  const change = state.parcels.get(parseUnit(unit)?.name ?? "")?.change;
  if (change?.kind !== "upgrade") return true;
  const history = upgradeHistory(change.profile, state, observedState);
  const indexOf = (id: string | undefined): number => history.findIndex((upgrade) => upgrade.unit === id);
  const goal = history[indexOf(unit)];
  if (goal === undefined) return true;
  // The goal may have been superseded before it was approved.
  const ahead = [...history.slice(0, goal.index), { ...goal, isSkipped: false }].slice(indexOf(from) + 1);
  return !goal.isRolledBack && !ahead.some(lacksApproval);
}

/** Returns whether an upgrade has at some time reached every node that answered, and nothing holds it now. */
export function isReleased({ isSkipped, rollout }: RecordedUpgrade, { rollouts }: ObservedState): boolean {
  if (isSkipped || rollout === null || rollout.hold !== null) return false;

  const open = new Set<string>();
  let hasSucceeded = false;
  for (const event of rollouts.get(rollout.id) ?? []) {
    if (event.event === "created") for (const { node } of event.targets) open.add(node);
    for (const node of settledNodes(event)) open.delete(node);
    hasSucceeded ||= event.event === "node-succeeded";
    if (hasSucceeded && open.size === 0) return true;
  }
  return false;
}

function settledNodes(event: RolloutEvent): readonly string[] {
  if (event.event === "signal") return event.signal === "skip" ? event.nodes : [];
  const isSettled =
    event.event === "node-succeeded" || (event.event === "node-failed" && !isFinalOutcome(event.outcome));
  return isSettled ? [event.node] : [];
}
