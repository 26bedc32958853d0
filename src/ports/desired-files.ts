import type { FileContent } from "../model/file-content.ts";

/** A set of files of a fleet repository: the working tree, or what a commit holds. Paths are `/` separated and sorted. */
export interface DesiredFiles {
  /** Where they come from, for messages: a folder or a commit. */
  readonly origin: string;
  readonly paths: readonly string[];
  read(path: string): FileContent | undefined;
  /** What stands in these folders and is not a file: links that lead out, sockets, submodules. Not among `paths`. */
  readonly refused?: readonly RefusedFile[];
  /** Manifests that are stored as `.yml`, by the `.yaml` path under which they are listed. */
  readonly storedAs?: ReadonlyMap<string, string> | undefined;
  /** Sets with the same `of` have the very same contents, but for these paths. */
  readonly alike?: { readonly of: object; readonly but: ReadonlyMap<string, unknown> };
}

export interface RefusedFile {
  readonly path: string;
  /** One line for the diagnostic. */
  readonly reason: string;
}
