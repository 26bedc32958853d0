import { sha256Hex } from "../kit/digest.ts";
import type { FileContent } from "./file-content.ts";
import type { UnitName } from "./node/node-query.ts";

/** A downloadable file with its checksum. */
export interface Artifact {
  /** The CPU architecture that the file is for, or `any` for all nodes. */
  readonly architecture: "any" | "amd64" | "arm64" | "armhf" | "i386";
  readonly url: string;
  /** The SHA-256 of the file, in lower-case hex. */
  readonly sha256: string;
  /** For an archive, the path of the binary inside it, or a suffix of that path. */
  readonly member?: string;
}

/**
 * The name of a flag file in a backup directory. It exists from when the service is stopped until it is seen healthy,
 * so that later runs can tell that its health was never confirmed.
 */
export const HEALTH_UNCONFIRMED_FILE = "unwatched";

/** Returns the file in the state directory that holds the checksum of the binary unpacked from this archive. */
export function unpackedSumFile({ sha256, member = "" }: InstalledFile): string {
  return `unpacked/${sha256}-${sha256Hex(member).slice(0, 12)}`;
}

/** How the version of a program is read. */
export interface VersionQuery {
  /** A shell command that prints the version. To query another binary, {@link program} is replaced in it. */
  readonly run: string;
  readonly program: string;
}

/** The health checks of a version that a rollback has started again. `waitMs` is the time that they have to pass. */
export type RecoveryChecks = Pick<ServiceWatchSettings, "application" | "sync" | "waitMs">;

/** The settings for watching a service that was just started. */
export interface ServiceWatchSettings {
  readonly waitMs: number;
  /** The number of restarts during the wait that counts as a crash loop. */
  readonly restarts: number;
  /** Shell commands that check the application's health and sync state, or null to skip a check. */
  readonly application: string | null;
  readonly sync: string | null;
  /** The key of the version check. A simulated node sets that check's output to `version`. */
  readonly check: string;
  /** The expected version, or null for the version from before the upgrade. */
  readonly version: string | null;
}

/**
 * The operations that only upgrades use. `backup` names a directory on the node, `<parcel>/<direction>`. New files are
 * staged next to the old ones, so that only renames happen while the service is down.
 */
export type UpgradeOperation =
  | {
      /**
       * Backs up the current files. If an earlier run already stopped the service, that run's backup is kept instead.
       */
      readonly do: "keep-backup";
      readonly backup: string;
      readonly paths: readonly string[];
      /** The profile that the backup belongs to. Only `keep` backups of each profile are retained. */
      readonly profile: string;
      readonly keep: number;
      /** Health checks to run against the old version, so that a check that stops passing counts as a failure. */
      readonly baseline?: Pick<ServiceWatchSettings, "application" | "sync">;
    }
  | {
      readonly do: "fetch-program";
      readonly path: string;
      readonly artifacts: readonly Artifact[];
      /** The error from the controller, if it also failed to download the file. */
      readonly problem?: string;
    }
  | { readonly do: "stage-file"; readonly path: string; readonly content: FileContent }
  /** Stages the files of a backup for restoring. Paths that did not exist at backup time are staged for removal. */
  | {
      readonly do: "stage-backup";
      readonly backup: string;
      readonly paths: readonly string[];
      /** Paths that a backup from an earlier release may not list, in which case they are left alone. */
      readonly optional?: readonly string[];
      /**
       * Files that must match either the backup or a version that the upgrade installed. Otherwise the operation fails.
       */
      readonly unedited?: readonly { readonly path: string; readonly installed: readonly InstalledFile[] }[];
      /** Saves a copy of each edited file instead of failing. */
      readonly overwritesEdits?: true;
    }
  | {
      /** Verifies that the staged program has the expected checksum, fits the machine's architecture, and starts. */
      readonly do: "check-program";
      readonly path: string;
      readonly artifacts: readonly Artifact[];
      readonly query: VersionQuery | null;
      readonly version: string;
    }
  /** Stops the service, waiting as long as its own stop timeout allows. */
  | { readonly do: "stop-service"; readonly unit: UnitName; readonly backup: string }
  | { readonly do: "place-staged"; readonly paths: readonly string[] }
  | { readonly do: "drop-staged"; readonly paths: readonly string[] }
  /** Polls a service that was just started, and fails if it is not healthy at the end. */
  | ({ readonly do: "watch-service"; readonly unit: UnitName; readonly backup: string } & ServiceWatchSettings)
  /**
   * Each `undo-` operation reverses one part of an upgrade. They do nothing if the upgrade never stopped the service.
   */
  | { readonly do: "undo-start"; readonly unit: UnitName; readonly backup: string }
  /** Starts the old version again, which must then stay up for `waitMs`, and pass the checks that it passed before. */
  | {
      readonly do: "undo-stop";
      readonly unit: UnitName;
      readonly backup: string;
      readonly waitMs: number;
      readonly health?: RecoveryChecks;
    }
  | { readonly do: "undo-files"; readonly backup: string; readonly paths: readonly string[] };

/** Identifies a file by its checksum, or as a member of the archive with that checksum. */
export type InstalledFile = Pick<Artifact, "sha256" | "member">;

/** What a group of upgrades does when one of them fails. */
export const FAILURE_POLICIES = ["partial_ok", "rollback_all", "manual"] as const;
