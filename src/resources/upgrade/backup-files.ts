import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { Artifact, RecoveryChecks, UpgradeOperation } from "../../model/upgrade-operation.ts";
import { HEALTH_UNCONFIRMED_FILE } from "../../model/upgrade-operation.ts";
import { ROLLBACK_HEALTH_WAIT_MS, type UpgradeSpec } from "./upgrade-spec.ts";

/** Returns the name of an upgrade's backup directory on the node. */
export function upgradeBackupName({ parcel, direction, isRepair }: UpgradeSpec): string {
  return `${parcel}/${isRepair && direction === "forward" ? "repair" : direction}`;
}

/** Returns the path of the flag file that exists until the new version has passed its health check. */
export function healthPendingPath(upgrade: UpgradeSpec): string {
  const backup = upgradeBackupName({ ...upgrade, isRepair: false });
  return `${STATE_DIRECTORY}/upgrade-backup/${backup}/${HEALTH_UNCONFIRMED_FILE}`;
}

/** Returns the paths of all config files of the service, whether or not the upgrade changes them. */
export function configPaths({ configs, kept }: Pick<UpgradeSpec, "configs" | "kept">): readonly string[] {
  return [...new Set([...configs.map(({ path }) => path), ...kept])];
}

/** Returns the artifacts that identify the binary or image that the node should have. */
export function expectedArtifacts({ artifacts, baseArtifacts }: UpgradeSpec): readonly Artifact[] {
  return baseArtifacts ?? artifacts;
}

export function backupOperation(upgrade: UpgradeSpec, paths: readonly string[]): UpgradeOperation {
  const { application, sync } = upgrade.health;
  const hasBaseline = upgrade.direction === "forward" && (application ?? sync) !== null;
  return {
    do: "keep-backup",
    backup: upgradeBackupName(upgrade),
    paths,
    profile: upgrade.profile,
    keep: upgrade.keepBackups,
    ...(hasBaseline && { baseline: { application, sync } }),
  };
}

/** The old version may need as long as the new one to become healthy. */
export function recoveryChecksOf({ health: { application, sync, waitMs } }: UpgradeSpec): RecoveryChecks {
  return { application, sync, waitMs: Math.max(waitMs, ROLLBACK_HEALTH_WAIT_MS) };
}

/** Returns the operation that stages a backup for `rollback parcel:ID`, which may run long after the upgrade. */
export function restoreOperation(upgrade: UpgradeSpec, paths: readonly string[]): UpgradeOperation {
  const { parcel, program, configs, overwritesEdits } = upgrade;
  const unedited = paths.map((path) => ({
    path,
    installed:
      path === program
        ? expectedArtifacts(upgrade)
        : configs.flatMap((config) => (config.path === path ? { sha256: config.content.sha256 } : [])),
  }));

  return {
    do: "stage-backup",
    backup: `${parcel}/forward`,
    paths,
    optional: configs.filter(({ inheritedFrom }) => inheritedFrom !== undefined).map(({ path }) => path),
    unedited,
    ...(overwritesEdits === true ? { overwritesEdits } : {}),
  };
}
