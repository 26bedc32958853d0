import type { FileContent } from "../../model/file-content.ts";
import type { Artifact } from "../../model/upgrade-operation.ts";

/**
 * The actions of an upgrade, in order. Everything that can fail without affecting the service comes before the stop.
 */
export const UPGRADE_ACTION_NAMES = [
  "backup_state",
  "acquire_artifact",
  "verify_artifact",
  "stop_node",
  "install_artifact",
  "write_configs",
  "reload_daemon",
  "start_node",
] as const;
export type ActionName = (typeof UPGRADE_ACTION_NAMES)[number];

/** The `runtime` settings of a profile, which select how its service is started and stopped. */
export interface RuntimeSettings {
  readonly type: string;
}

/**
 * A config file that an upgrade changes. It is compared and shown separately, but the upgrade writes it while the
 * service is stopped.
 */
export interface UpgradeConfigSpec {
  readonly type: "upgrade_config";
  readonly id: string;
  readonly path: string;
  /** The direction of the upgrade. `back` restores the previous file. */
  readonly direction: UpgradeSpec["direction"];
}

/**
 * A short health wait for rollbacks, in milliseconds. It is just long enough to notice a program that exits
 * immediately.
 */
export const ROLLBACK_HEALTH_WAIT_MS = 3000;

/** The reason code for an upgrade that is fully installed but has not yet passed a health check. */
export const HEALTH_UNKNOWN = "health-unknown";

/** The reason code for a service that runs a version from which the upgrade may not start. */
export const OTHER_VERSION = "other-version";

export interface PreviousVersion {
  readonly version: string;
  /** False on a machine that was built later, whose backup has the role's first version. */
  readonly isInBackup: boolean;
  /** Its program, and its content of each config that the rollback restores. Absent if some of that is unknown. */
  readonly files?: Pick<UpgradeSpec, "artifacts" | "configs">;
}

/** A running service, as its profile describes it. */
export interface ServiceSpec {
  readonly profile: string;
  readonly runtime: RuntimeSettings;
  /** The program's path on the node, or the container's name. */
  readonly program: string;
  /** The command that prints the service's version, or null if the profile has none. */
  readonly versionCommand: string | null;
}

/** An upgrade for one node, combining the parcel and the profile, with the config files rendered. */
export interface UpgradeSpec extends ServiceSpec {
  readonly type: "upgrade";
  /** The resource id, such as `upgrade:api`. */
  readonly id: string;
  readonly parcel: string;
  /**
   * `back` runs the same actions to restore the previous version. `install` is a part of the role that starts the service
   * on a new machine, and only puts the files in place.
   */
  readonly direction: "forward" | "back" | "install";
  /** For an install, set if the node ran the service on an earlier machine. */
  readonly isRebuilt?: true;
  readonly version: string;
  /** The versions that may be upgraded from, or null to allow any version. */
  readonly sources: readonly string[] | null;
  /** The binaries or images to install. If empty, the program is not replaced. */
  readonly artifacts: readonly Artifact[];
  /** For a config-only upgrade, the artifacts that an earlier upgrade installed for the same version. */
  readonly baseArtifacts?: readonly Artifact[];
  /** The config files that the upgrade writes. `inheritedFrom` names the earlier upgrade that last declared a file. */
  readonly configs: readonly {
    readonly path: string;
    readonly content: FileContent;
    readonly inheritedFrom?: string;
  }[];
  /** During a rollback, the version that the node returns to, if an upgrade declares it. */
  readonly previous?: PreviousVersion;
  readonly confirm?: boolean;
  readonly overwritesEdits?: boolean;
  /** Set if the upgrade is applied again, which must not replace the backup of the version before it. */
  readonly isRepair?: boolean;
  /** All config files of the service. They are backed up whether or not they change. */
  readonly kept: readonly string[];
  readonly keepBackups: number;
  readonly health: {
    /** How long the service is monitored after its start, in milliseconds. */
    readonly waitMs: number;
    readonly restarts: number;
    readonly application: string | null;
    readonly sync: string | null;
  };
  /** The profile's timeouts for individual actions, in milliseconds. */
  readonly timeouts: Readonly<Partial<Record<ActionName, number>>>;
}

/** The reason for a node that has the files from before an upgrade again, and whose service does not work. */
export const NOT_RECOVERED = "not-recovered";
