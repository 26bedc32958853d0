import { isShippedByRole } from "../model/desired-paths.ts";
import type { FileContent } from "../model/file-content.ts";
import type { FileConversion, FileConverter } from "./file-converter.ts";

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
  /** Maps the listed path of a `.yml` manifest or a referenced file to its real path, from the fleet's directory. */
  readonly storedAs?: ReadonlyMap<string, string> | undefined;
  /** A view of only some files has none, and its references are not checked. */
  readonly repository?: SurroundingRepository | undefined;
  /** A cache hint: file sets with the same `of` have identical contents, except for the paths in `but`. */
  readonly alike?: { readonly of: object; readonly but: ReadonlyMap<string, unknown> };
  /** The counters that git history gives these files. Fleets with `counters: written` have none. */
  readonly counters?: DerivedCounters | undefined;
  /** Without it, only files of the current version can be loaded. Every view of these files passes it on. */
  readonly converter: FileConverter<DesiredFiles> | undefined;
  /** Set if these are the `stored` files as their converter reads them. */
  readonly conversion?: Pick<FileConversion, "isWholeFleet" | "roleOf"> & { readonly stored: DesiredFiles };
}

export interface SurroundingRepository {
  /** The fleet's directory in the repository, with a trailing slash. It is empty at the root. */
  readonly prefix: string;
  /** Lists the repository paths of all tracked files. Only the first call asks git. */
  listTracked(): readonly string[];
  /** Reads the newest committed version of a file of the fleet that may have been deleted, under any of these paths. */
  readLastVersion?(paths: readonly string[]): FileContent | undefined;
  /** Lists the files with one of these names, also untracked ones. Only a working tree can. */
  findNamed?(names: readonly string[]): readonly string[];
  /** Says which rule makes git ignore a path of the fleet, as in `.gitignore has *.env (line 3)`. Only a working tree can. */
  findIgnoreRule?(path: string): string | null;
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
  readonly hint?: string;
}

/** Returns where a referenced file is stored, or undefined for any other path. */
export function referencedPathOf({ storedAs }: Pick<DesiredFiles, "storedAs">, path: string): string | undefined {
  return isShippedByRole(path) ? storedAs?.get(path) : undefined;
}

/** Returns the path by which people know a listed file. */
export function realPathOf(files: Pick<DesiredFiles, "storedAs">, path: string): string {
  return referencedPathOf(files, path) ?? path;
}

/** Returns the paths under which a real file is listed. */
export function findListedPaths({ storedAs = new Map() }: DesiredFiles, real: string): readonly string[] {
  const listed = [...storedAs.keys()].filter((path) => isShippedByRole(path) && storedAs.get(path) === real);
  return listed.length === 0 ? [real] : listed;
}
