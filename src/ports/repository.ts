import type { FileContent } from "../model/file-content.ts";
import type { DesiredFiles } from "./desired-files.ts";

/** The git side of a fleet repository, read only. Methods return undefined where git says that the thing is not there. */
export interface Repository {
  /** Desired files of the working tree, untracked ones included. */
  workingTree(): Promise<DesiredFiles>;
  /** Desired files at a commit, branch or tag. */
  at(ref: string): Promise<DesiredFiles | undefined>;
  /** What `apply` must know before it acts (DESIGN §5). `tree`: the working tree, where it was read already. */
  status(tree?: DesiredFiles): Promise<RepositoryStatus>;
  /** The tip of the main branch, fetched anew where there is a remote (DESIGN §3.6). null: there is no main branch. */
  main(): Promise<{ readonly branch: string; readonly commit: string } | null>;
  /** Stable name of the remote (model/remote-name.ts); null: there is none. */
  remote(): Promise<string | null>;
  /** How git reaches the remote; null: there is none. Absent in a repository that is not git's. */
  origin?(): Promise<Origin | null>;
  /** How `head` (a full commit id) stands to the commit last reconciled (DESIGN §3.1); null: none was yet. */
  lineage(head: string, recorded: string | null): Promise<Lineage>;
  /** The commits in `since..head` that edit fleet.yaml, those of merged branches included. Absent in a repository without branches. */
  fleetFileEdits?(since: string, head: string): Promise<readonly FleetFileEdit[]>;
  /** The last reconciled commit according to this clone's copy of the observed branch. It is unverified, so it only serves for advice. */
  lastReconciled?(observedBranch: string): Promise<string | null>;
}

export interface Origin {
  /** The stable name comes first. An SSH host alias adds a second. */
  readonly names: readonly [string, ...string[]];
  readonly usesSsh: boolean;
}

export interface FleetFileEdit {
  readonly after: FileContent | undefined;
  readonly parents: readonly (FileContent | undefined)[];
}

/** What git knows for the generation's fence at a merge (DESIGN §3.1). Files are fleet.yaml at that commit. */
export interface Lineage {
  /** The clone lacks history that the answer needs. */
  readonly shallow: boolean;
  /** `head` is the recorded commit or descends from it; true when none is recorded. */
  readonly descends: boolean;
  /** Desired files of both are the same bytes: there is nothing new to fence. */
  readonly same: boolean;
  /** The newest commit on head's first-parent line that changed desired files, and what it changed them from. */
  readonly newest: {
    readonly commit: string;
    readonly fleetFile: FileContent | undefined;
    /** Of its first parent; undefined also when it has none. */
    readonly parentFleetFile: FileContent | undefined;
  } | null;
  /** fleet.yaml at the recorded commit: the record itself is not asked for what git can tell. */
  readonly recordedFleetFile: FileContent | undefined;
}

export interface RepositoryStatus {
  /** False: the folder is not in a git repository. */
  readonly git: boolean;
  /** Full commit id; null before the first commit. */
  readonly head: string | null;
  /** Desired files whose bytes differ from HEAD's, untracked ones included. */
  readonly dirty: readonly string[];
  /** The branch that counts as merged: `origin/main`, or the local default branch without a remote; null if unknown. */
  readonly mainBranch: string | null;
  /** HEAD is on that branch. */
  readonly merged: boolean;
  /** That branch has since changed desired files, so that to apply HEAD would take nodes back: the commit where HEAD left it. null: it has not. */
  readonly behind: string | null;
  /** HEAD is the local copy of that branch with newer commits, or there is a remote without one: `git push` is all that is missing. */
  readonly unpushed: boolean;
}
