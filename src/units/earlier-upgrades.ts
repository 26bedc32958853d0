import type { DesiredState } from "../desired/desired-state.ts";
import type { ConfigChange, Parcel, Upgrade } from "../desired/parcels/parcel.ts";
import { compareRegistrations } from "../desired/parcels/registration-order.ts";
import type { UpgradePath } from "../desired/parcels/upgrade-paths.ts";
import { cached } from "../kit/cached.ts";
import { compareText } from "../kit/compare-text.ts";
import type { Artifact } from "../model/upgrade-operation.ts";
import { outputHasVersion } from "../resources/upgrade/version-text.ts";

export type UpgradeParcel = Parcel & { readonly change: Upgrade };

export interface DeclaredConfig extends ConfigChange {
  /** The upgrade that ships the template. */
  readonly parcel: Parcel;
}

const histories = new WeakMap<DesiredState["parcels"], ReadonlyMap<string, readonly UpgradeParcel[]>>();

/** Returns the registered upgrades of each profile, oldest first, including the withdrawn ones. */
export function upgradesByProfile({ parcels }: DesiredState): ReadonlyMap<string, readonly UpgradeParcel[]> {
  return cached(histories, parcels, () => {
    const all = [...parcels.values()].filter(
      (parcel): parcel is UpgradeParcel => parcel.change.kind === "upgrade" && parcel.registration !== null,
    );
    all.sort((a, b) => compareRegistrations(a, b) || compareText(a.id, b.id));
    return Map.groupBy(all, ({ change }) => change.profile);
  });
}

export function isWithdrawn({ id }: Parcel, { fleet }: DesiredState): boolean {
  return fleet.withdrawn.some(({ parcel }) => parcel === id);
}

/** Returns the upgrade that main asks of every node with the profile. */
export function newestUpgrade(profile: string, state: DesiredState): UpgradeParcel | undefined {
  return upgradesByProfile(state)
    .get(profile)
    ?.findLast((parcel) => !isWithdrawn(parcel, state));
}

/** Returns a profile's upgrades that are neither withdrawn nor superseded, oldest first. */
export function declaredUpgrades(profile: string, state: DesiredState): readonly UpgradeParcel[] {
  const all = (upgradesByProfile(state).get(profile) ?? []).filter((parcel) => !isWithdrawn(parcel, state));
  const superseded = new Set(all.flatMap(({ supersedes }) => supersedes));
  return all.filter(({ id }) => !superseded.has(id));
}

export function upgradePathOf(node: string, profile: string, { upgradePaths }: DesiredState): UpgradePath | undefined {
  return upgradePaths?.nodes.get(node)?.find((path) => path.profile === profile);
}

/** Returns the earlier upgrades on which this one builds, oldest first. */
function upgradesBefore({ id, change }: Parcel, state: DesiredState): readonly UpgradeParcel[] {
  if (change.kind !== "upgrade") return [];
  const all = upgradesByProfile(state).get(change.profile) ?? [];
  const own = all.findIndex((parcel) => parcel.id === id);
  const { rolledBack = [], inheritingAll = [] } = state.upgradePaths ?? {};
  return declaredUpgrades(change.profile, state).filter(
    (parcel) => all.indexOf(parcel) < own && (inheritingAll.includes(id) || !rolledBack.includes(parcel.id)),
  );
}

/**
 * Returns the newest version of each config file that earlier upgrades declared and this one does not, for nodes that
 * missed them.
 */
export function inheritedConfigs(parcel: Parcel, state: DesiredState): readonly DeclaredConfig[] {
  const byPath = new Map<string, DeclaredConfig>();
  for (const earlier of upgradesBefore(parcel, state))
    for (const config of earlier.change.configs) byPath.set(config.path, { ...config, parcel: earlier });
  if (parcel.change.kind === "upgrade") for (const { path } of parcel.change.configs) byPath.delete(path);
  return [...byPath.values()];
}

/**
 * For an upgrade that changes only config files, returns the artifacts of the earlier upgrade that installed its
 * version.
 */
export function baseArtifactsOf(
  parcel: Parcel,
  { artifacts, version }: Upgrade,
  state: DesiredState,
): readonly Artifact[] | undefined {
  if (artifacts.length > 0) return undefined;
  return upgradesBefore(parcel, state).findLast(
    ({ change }) => change.artifacts.length > 0 && outputHasVersion(change.version, version),
  )?.change.artifacts;
}

/** Gives an upgrade the canary, approval, tier and recovery plan of a skipped breaking migration that it crosses. */
export function withCrossedMigration<One extends Parcel>(parcel: One, state: DesiredState): One {
  const { change } = parcel;
  const crossed = state.parcels.get(state.upgradePaths?.crossings.get(parcel.id) ?? "");
  if (change.kind !== "upgrade" || crossed?.change.kind !== "upgrade") return parcel;

  const note = `it crosses the breaking migration of ${crossed.id}, and takes over its canary, approval and recovery plan`;
  return {
    ...parcel,
    change: {
      ...change,
      migration: "breaking",
      strategy: change.strategy.type === "canary" ? change.strategy : crossed.change.strategy,
      recoveryPlan: change.recoveryPlan ?? crossed.change.recoveryPlan,
      notes: change.notes === null ? note : `${note}; ${change.notes}`,
    },
  };
}
