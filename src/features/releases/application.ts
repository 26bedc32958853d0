import type { FileContent } from "../../model/file-content.ts";

/** How one commit of an application relates to another. */
export type CommitOrder = "older" | "same" | "newer" | "diverged";

/** The checkout of an application whose commit is released. */
export interface Application {
  /** Its repository, as `owner/name`. */
  readonly name: string;
  readonly commit: string;
  readonly title: string;
  readonly committedAt: Date;
  /** Set if its repository is also the fleet's. */
  readonly fleet?: SharedRepository | undefined;
  /** Returns `older` if `commit` is an ancestor of `other`. A commit that the remote does not have counts as diverged. */
  compare(commit: string, other: string): Promise<CommitOrder>;
  /** Reads the committed files below a directory, by their paths within it. Links and submodules have no content. */
  readFiles(directory: string): Promise<ReadonlyMap<string, FileContent | undefined>>;
}

interface SharedRepository {
  /** The fleet's directory in the repository, with a trailing slash. It is empty at the root. */
  readonly prefix: string;
  readonly trigger: JobTrigger;
  /** Yields the commit that is checked out, its first parent, and so on. */
  listCommits(): AsyncIterable<ApplicationCommit>;
}

export interface ApplicationCommit {
  readonly commit: string;
  readonly title: string;
  /** The repository paths that differ from its first parent. */
  readonly paths: readonly string[];
}

/** What has started a job. A dispatch comes from a person, from another system, or from a workflow with their token. */
export type JobTrigger = "push" | "dispatch" | "schedule";
