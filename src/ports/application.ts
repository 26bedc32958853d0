import type { FileContent } from "../model/file-content.ts";

/** How another commit of an application relates to the one that is checked out. */
export type CommitOrder = "older" | "same" | "newer" | "diverged";

/** The checkout of an application whose commit is released. */
export interface Application {
  /** Its repository, as `owner/name`. */
  readonly name: string;
  readonly commit: string;
  readonly title: string;
  readonly committedAt: Date;
  /** A commit that the application's remote does not have counts as diverged. */
  orderOf(other: string): Promise<CommitOrder>;
  /** Reads the committed files below a directory, by their paths within it. Links and submodules have no content. */
  readFiles(directory: string): Promise<ReadonlyMap<string, FileContent | undefined>>;
}
