import { sha256Hex } from "../kit/digest.ts";
import type { FileContent } from "./file-content.ts";
import type { UnitName } from "./node/node-query.ts";

/** One file behind an address. */
export interface Artifact {
  /** `any`: there is one for all nodes. */
  readonly architecture: "any" | "amd64" | "arm64" | "armhf" | "i386";
  readonly url: string;
  /** Lower-case hex SHA-256. */
  readonly sha256: string;
  /** Set for an archive: the binary's path in it, or the last parts of that path. */
  readonly member?: string;
}

/**
 * In the folder of a backup, from the stop of the service until it was seen healthy: without it nobody could tell later that its health
 * was never known.
 */
export const UNWATCHED = "unwatched";

/** The file in the state directory that holds the checksum of the binary that a node unpacked from this archive. */
export function unpackedSumFile({ sha256, member = "" }: InstalledFile): string {
  return `unpacked/${sha256}-${sha256Hex(member).slice(0, 12)}`;
}

/** How the version of a program is read. */
export interface VersionQuery {
  /** A line for sh. Where it names {@link program}, another file can be asked in its place. */
  readonly run: string;
  readonly program: string;
}

/** How a service that was just started is watched. */
export interface Watched {
  readonly waitMs: number;
  /** So many restarts meanwhile are a crash loop. */
  readonly restarts: number;
  /** Lines for sh; null: not asked. */
  readonly application: string | null;
  readonly sync: string | null;
  /** Key of the check that tells the version, and what it says afterwards: all that a node in memory can know of it. */
  readonly check: string;
  /** null: what it said before the upgrade. */
  readonly version: string | null;
}

/**
 * What an upgrade does to a node beside what roles do (DESIGN §3.5). `backup` is `<parcel>/<direction>`, a folder of the node. Files are
 * *staged* beside those whose place they take, so that nothing but a rename happens while the service is down.
 */
export type UpgradeOperation =
  | {
      /** Copies of what is there, unless an earlier run has stopped the service already: then they are how it was before. */
      readonly do: "keep-backup";
      readonly backup: string;
      readonly paths: readonly string[];
      /** So many backups of this profile stay. */
      readonly profile: string;
      readonly keep: number;
      /** Health checks to run against the old version, so that a check that stops passing counts as a failure. */
      readonly baseline?: Pick<Watched, "application" | "sync">;
    }
  | {
      readonly do: "fetch-program";
      readonly path: string;
      readonly artifacts: readonly Artifact[];
      /** Why the controller could not fetch it either. */
      readonly problem?: string;
    }
  | { readonly do: "stage-file"; readonly path: string; readonly content: FileContent }
  /** Staged is what a backup holds; of what was not there then, that it goes. */
  | {
      readonly do: "stage-backup";
      readonly backup: string;
      readonly paths: readonly string[];
      /** Paths that a backup made by an earlier release may not list. They are left alone then. */
      readonly optional?: readonly string[];
      /** Fails unless each of these files is as in the backup, or is one of those that the upgrade may have put there. */
      readonly unedited?: readonly { readonly path: string; readonly installed: readonly InstalledFile[] }[];
      /** Saves a copy of each edited file instead of failing. */
      readonly overwritesEdits?: true;
    }
  | {
      /** The staged program has these bytes, is made for this machine, and starts. */
      readonly do: "check-program";
      readonly path: string;
      readonly artifacts: readonly Artifact[];
      readonly query: VersionQuery | null;
      readonly version: string;
    }
  /** Waits as long as the service's own time-out says. */
  | { readonly do: "stop-service"; readonly unit: UnitName; readonly backup: string }
  | { readonly do: "place-staged"; readonly paths: readonly string[] }
  | { readonly do: "drop-staged"; readonly paths: readonly string[] }
  /** Polls a service that was just started: it fails where the service is not healthy at the end. */
  | ({ readonly do: "watch-service"; readonly unit: UnitName; readonly backup: string } & Watched)
  /** These take an upgrade back, each its part. They do nothing where it has not stopped the service. */
  | { readonly do: "undo-start"; readonly unit: UnitName; readonly backup: string }
  /** The old version must last as long. */
  | { readonly do: "undo-stop"; readonly unit: UnitName; readonly backup: string; readonly waitMs: number }
  | { readonly do: "undo-files"; readonly backup: string; readonly paths: readonly string[] };

/** A file by its checksum, or a member of the archive with that checksum. */
export type InstalledFile = Pick<Artifact, "sha256" | "member">;
