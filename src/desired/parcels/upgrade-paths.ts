/**
 * What observed state says about a fleet's upgrades, which are named by their parcel ids. A fleet in which every node
 * simply takes the newest upgrade has none of this.
 */
export interface UpgradePaths {
  /** The upgrades that an operator has rolled back. */
  readonly rolledBack: readonly string[];
  /** The withdrawn command parcels that stay units, like an upgrade on a path, until their rollback is finished. */
  readonly returning?: readonly string[];
  /** The upgrades that an earlier release rolled out with the configs of rolled-back ones, which they keep. */
  readonly inheritingAll: readonly string[];
  /** For an upgrade that crosses the breaking migration of a skipped one, the id of that one. */
  readonly crossings: ReadonlyMap<string, string>;
  /** The paths that are worth noting, keyed by node. */
  readonly nodes: ReadonlyMap<string, readonly UpgradePath[]>;
  /** Set for a plan, which simulates whole paths. A run knows only each node's next upgrade. */
  readonly assignsEveryStep?: true;
}

/** One node's way through the upgrades of one profile. */
export interface UpgradePath {
  readonly profile: string;
  /** The upgrades that come before the newest one, in order. The first may be one that is still to be rolled back. */
  readonly steps: readonly string[];
  /** The steps of other nodes that this one has behind it. */
  readonly passed: readonly string[];
  /** During a rollback, the upgrade that the node returns to. A rebuilt machine has no backup of it. */
  readonly previous?: { readonly upgrade: string; readonly isInBackup: boolean };
  /** For a new or rebuilt machine, the upgrade that `role` installs before it starts the service. */
  readonly install?: { readonly upgrade: string; readonly role: string; readonly isRebuilt: boolean };
}
