import type { FileContent } from "../model/file-content.ts";

/** The desired-state files of a working tree or commit. Paths are sorted and use `/` as the separator. */
export interface DesiredFiles {
  /** The directory or commit that the files come from, for use in messages. */
  readonly origin: string;
  readonly paths: readonly string[];
  read(path: string): FileContent | undefined;
  /**
   * Entries that are not regular files, such as sockets, submodules and links that point outside. They are not in
   * `paths`.
   */
  readonly refused?: readonly RefusedFile[];
  /** Maps the `.yaml` path under which a manifest is listed to the `.yml` path where it is stored. */
  readonly storedAs?: ReadonlyMap<string, string> | undefined;
  /** A cache hint: file sets with the same `of` have identical contents, except for the paths in `but`. */
  readonly alike?: { readonly of: object; readonly but: ReadonlyMap<string, unknown> };
  /** The counters that git history gives these files. Only fleets with `counters: derived` have them. */
  readonly counters?: DerivedCounters | undefined;
}

export interface DerivedCounters {
  readonly generation: number;
  /** The version of each role, by name. */
  readonly versions: ReadonlyMap<string, number>;
  /** The generation that brought each parcel's registration to main, or 0 if that was before counting began. */
  readonly arrivals: ReadonlyMap<string, number>;
  /** True if the files have changes that are not on main, so that their merge may get higher numbers. */
  readonly provisional: boolean;
}

export interface RefusedFile {
  readonly path: string;
  /** A one-line reason for the diagnostic. */
  readonly reason: string;
}
