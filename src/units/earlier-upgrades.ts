import type { DesiredState } from "../desired/desired-state.ts";
import type { ConfigChange, Parcel, Upgrade } from "../desired/parcels/parcel.ts";
import { compareRegistrations } from "../desired/parcels/registration-order.ts";
import { compareText } from "../kit/compare-text.ts";
import type { Artifact } from "../model/upgrade-operation.ts";
import { outputHasVersion } from "../resources/upgrade/version-text.ts";

type UpgradeParcel = Parcel & { readonly change: Upgrade };

export interface DeclaredConfig extends ConfigChange {
  /** The upgrade that ships the template. */
  readonly parcel: Parcel;
}

/** Returns the earlier upgrades of the same profile that are neither withdrawn nor superseded, oldest first. */
function upgradesBefore({ id, change }: Parcel, { parcels, fleet }: DesiredState): readonly UpgradeParcel[] {
  if (change.kind !== "upgrade") return [];
  const withdrawn = new Set(fleet.withdrawn.map(({ parcel }) => parcel));
  const all = [...parcels.values()].filter(
    (one): one is UpgradeParcel =>
      one.change.kind === "upgrade" &&
      one.change.profile === change.profile &&
      one.registration !== null &&
      !withdrawn.has(one.id),
  );
  all.sort((a, b) => compareRegistrations(a, b) || compareText(a.id, b.id));
  const superseded = new Set(all.flatMap(({ supersedes }) => supersedes));
  return all
    .slice(
      0,
      Math.max(
        0,
        all.findIndex((one) => one.id === id),
      ),
    )
    .filter((one) => !superseded.has(one.id));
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

/**
 * Returns what earlier upgrades declared for the program and for each config file that this one changes, or undefined
 * if they did not declare all of them.
 */
export function previousDeclaration(
  parcel: Parcel,
  { configs }: Upgrade,
  state: DesiredState,
): (Pick<Upgrade, "version" | "artifacts"> & { readonly configs: readonly DeclaredConfig[] }) | undefined {
  const earlier = upgradesBefore(parcel, state).filter(({ refusal }) => refusal === null);
  const program = earlier.findLast(({ change }) => change.artifacts.length > 0)?.change;
  const declared = earlier.flatMap((one) => one.change.configs.map((config) => ({ ...config, parcel: one })));
  const restored = configs.flatMap(({ path }) => declared.findLast((config) => config.path === path) ?? []);
  if (program === undefined || restored.length < configs.length) return undefined;
  return { version: program.version, artifacts: program.artifacts, configs: restored };
}
