import type { FileContent } from "./model/file-content.ts";
import type { NodeTarget } from "./model/node/node.ts";
import type { ChangeRequest } from "./model/node/node-effect.ts";
import type { NodeFacts, NodeFence, StepResult } from "./model/node/node-facts.ts";
import type { OutcomeCode } from "./model/node/node-outcome.ts";
import type { NodeQuestions } from "./model/node/node-question.ts";
import type { OwnedResource } from "./model/node/owned-resource.ts";
import type { ImaginedFault, SimulatedPrerequisites } from "./model/node/simulated-machine.ts";
import type { ConfirmedVisit, Undone } from "./model/node/undone.ts";
import type { ProgressEvent } from "./model/progress-event.ts";
import type { ForeignCommit } from "./model/record/foreign-commit.ts";
import type { LockHolder } from "./model/record/lock-record.ts";
import type { MemoryNode } from "./simulation/memory-node.ts";

/**
 * The only ways to the world. Adapters behind them turn library errors into values; what they throw is a bug or a
 * broken adapter and ends the run (exit 70).
 */

/** Why a node did not answer: an outcome code and one line that says what to do next. */
export interface NodeFailure {
  readonly kind: "failure";
  readonly outcome: OutcomeCode;
  readonly message: string;
  /** It was still answering when its time was over. */
  readonly isLate?: boolean;
}

export type Observation = { readonly kind: "observed"; readonly facts: NodeFacts } | NodeFailure;

export type ChangeResult =
  /** All steps have an outcome; `facts` were read after them. */
  | {
      readonly kind: "changed";
      readonly steps: readonly StepResult[];
      /** null: nothing was taken back. */
      readonly undo: Undone | null;
      readonly facts: NodeFacts;
    }
  /** Nothing was done: the node had changed hands since the steps were decided. Decide again from `facts`. */
  | { readonly kind: "stale"; readonly by: NodeFence | null; readonly facts: NodeFacts }
  | NodeFailure;

export type HostPlace = Pick<NodeTarget, "name" | "address" | "port">;

/**
 * Reaches nodes. It takes questions and effects as values; one connection per node is kept until `close`, and each call
 * is one round trip (DESIGN §7).
 */
export interface Transport {
  /** `patience`: it is asked again and again. */
  observe(target: NodeTarget, questions: NodeQuestions, patience?: Patience): Promise<Observation>;
  /** `onStep` is called as steps begin; it may miss some when the link is slow, and is never called after the result. */
  change(target: NodeTarget, request: ChangeRequest, onStep: (index: number) => void): Promise<ChangeResult>;
  /** What this run did for these units stays. `late`: the node had gone back by itself. */
  confirm(target: NodeTarget, visit: ConfirmedVisit): Promise<Confirmation>;
  /** One host key is known for both: they may be one machine. Whatever else a machine says of itself it could have copied. */
  isSameHost(one: HostPlace, other: HostPlace): boolean;
  close(): Promise<void>;
}

export type Patience =
  /** Until it has booted since, for ten minutes at most. */
  { readonly until: "booted"; readonly bootId: string } | { readonly until: "answered"; readonly withinMs: number };

export type Confirmation = { readonly kind: "confirmed" } | { readonly kind: "late" } | NodeFailure;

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

/** The git side of a fleet repository, read only. Methods return undefined where git says that the thing is not there. */
export interface Repository {
  /** Desired files of the working tree, untracked ones included. */
  workingTree(): Promise<DesiredFiles>;
  /** Desired files at a commit, branch or tag. */
  at(ref: string): Promise<DesiredFiles | undefined>;
  /** What `apply` must know before it acts (DESIGN §5). `tree`: the working tree, where it was read already. */
  standing(tree?: DesiredFiles): Promise<RepositoryStanding>;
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

export interface RepositoryStanding {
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

/** Writes to the working tree: all files or none, each by rename (DESIGN §3.1). */
export interface DesiredEditor {
  /** fleet.yaml at the commit where this branch left the default branch. Without it, every edit increments the generation. */
  branchPoint?(): Promise<FileContent | undefined>;
  /**
   * Runs `edit` alone: a second editor of the same repository waits, and is told `busy` after a while. Files are written in the
   * order given, the generation first, so that a crash can leave a gap but never an edit without its bump. `freshId`: random hex.
   */
  exclusively<T>(
    edit: (files: DesiredFiles, freshId: string) => { readonly writes: readonly FileWrite[]; readonly result: T },
  ): Promise<{ readonly kind: "done"; readonly result: T } | EditorBusy>;
}

export interface EditorBusy {
  readonly kind: "busy";
  /** Who holds the repository, in one line. */
  readonly message: string;
  readonly hint: string;
}

/**
 * Of a branch of the remote: an edit is a commit on top of `head`, its newest. What `main` has and the branch lacks is merged into it first,
 * or the same lines raised on both sides would conflict. `alike`: writes after which `files` has the numbers of main.
 */
export type BranchEditor = (
  branch: { readonly name: string; readonly head: string },
  main: { readonly branch: string; readonly commit: string } | null,
  alike: (main: DesiredFiles, files: DesiredFiles) => readonly FileWrite[],
  message: string,
) => DesiredEditor;

export interface FileWrite {
  readonly path: string;
  /** Bytes for what may be no text; null removes the file. */
  readonly text: string | Uint8Array | null;
}

export interface Clock {
  now(): Date;
}

/** What a person sees while nodes are at work; called often. */
export interface Progress {
  event(event: ProgressEvent): void;
  /** Leaves the terminal as it should stay. */
  end(): void;
}

/** The files of the observed refs (DESIGN §4), as one read saw them. Contents are UTF-8 text. */
export interface ObservedFiles {
  /** Commit of the observed branch; null: the branch is not there yet. */
  readonly commit: string | null;
  /** Sorted. */
  readonly paths: readonly string[];
  read(path: string): string | undefined;
  /** Newer commits that count for nothing, the newest first: nobody who may write the record has signed them. */
  readonly foreign?: readonly ForeignCommit[];
}

/** path → new text; null removes the file. */
export type ObservedWrites = ReadonlyMap<string, string | null>;

/**
 * The record (DESIGN §4): three refs, on the remote where there is one and else in the local repository. All writes are
 * compare-and-swap; a lost race reads again and asks `edit` again, so `edit` must say what it wants of any files it is
 * given. No write leaves half of itself.
 */
export interface ObservedStore {
  /**
   * Both branches, newest; or the record as it was then. `holder`: the run that holds the fleet's lock, or died with it. `isOpen`: no
   * signature is asked for. `begins`: the record of then is not kept, its history starts here (RFC 3339).
   */
  read(then?: Date): Promise<{
    readonly observed: ObservedFiles;
    readonly live: ObservedFiles;
    readonly holder?: LockHolder | null;
    readonly isOpen?: boolean;
    /** A signing key is set but the newest commit is unsigned. It must be signed before main requires signatures, or it would be ignored. */
    readonly needsSignature?: boolean;
    readonly begins?: string;
  }>;
  /**
   * One commit on `observed`; none when `edit` changes nothing. With `lock`, only while that is still held: it is renewed
   * in the same atomic push.
   */
  record(edit: (files: ObservedFiles) => ObservedWrites, options: RecordOptions): Promise<RecordAnswer>;
  /** Replaces `observed-live` by one commit without history. `ending`: it is the last that this run writes, so that its lock may go free with it. */
  publish(edit: (files: ObservedFiles) => ObservedWrites, ending?: HeldLock | null): Promise<RecordAnswer>;
  lock(request: LockRequest): Promise<LockAnswer>;
  /** Why this process cannot write the record, asked before it does what would have to be recorded; null: it can. */
  objection(): Promise<{ readonly code: string; readonly message: string; readonly hint: string } | null>;
}

export interface RecordOptions {
  /** The commit's subject, conventional. */
  readonly message: string;
  readonly lock: HeldLock | null;
}

export type RecordAnswer =
  /** `files` are as they stand now, what others wrote included. */
  | { readonly kind: "recorded"; readonly files: ObservedFiles }
  | { readonly kind: "unchanged"; readonly files: ObservedFiles }
  /** Somebody else holds the lock now; nothing was written. */
  | { readonly kind: "lock-lost"; readonly by: string }
  /** The remote refuses or cannot be reached; nothing was written, or `hint` says that this is not certain. Codes are stable. */
  | { readonly kind: "failed"; readonly code: string; readonly message: string; readonly hint: string };

export interface LockRequest {
  /** Who, for people: `octocat, run 17 of reconcile.yml`. */
  readonly holder: string;
  readonly runId: string;
  /** Milliseconds that it lasts unless renewed. */
  readonly leaseMs: number;
  /** The reason to take it from a holder who still has it; null: only when it is free, expired or its holder is known to be dead. */
  readonly takeOver: string | null;
}

export type LockAnswer =
  /** `tookOver`: from whom and why, to be said loudly; null: it was free. */
  | { readonly kind: "held"; readonly lock: HeldLock; readonly tookOver: string | null }
  /** Codes: `locked`, `lock-clock` (its expiry is further ahead than any lease is: some clock is wrong). */
  | { readonly kind: "refused"; readonly code: string; readonly message: string; readonly hint: string };

export interface HeldLock {
  readonly runId: string;
  /** The fencing token for nodes (DESIGN §4, §7). */
  readonly epoch: number;
  /** Before every node that is to be changed: renews when it is time. Who has it now, when it is lost. */
  keep(): Promise<{ readonly lost: string | null }>;
  /** Asks the record itself whether the lock is still held, whenever it was renewed last. */
  confirm(): Promise<boolean>;
  /** It stays for so long with the run, which other processes carry on; one that asks under the run's id gets it. False: it is lost. */
  leave(leaseMs: number): Promise<boolean>;
  /** Frees it, unless it was left. The epoch stays in the ref. Never throws. */
  release(): Promise<void>;
}

/**
 * Machines that are only imagined (DESIGN §1): the loop runs over them as it does over real ones, so that nothing decides a
 * second time what would happen. Nothing real is touched; the same needs give the same machine.
 */
export interface Simulator {
  imagine(needs: SimulatedPrerequisites): SimulatedMachine;
  /** Reaches them by name. */
  transport(machines: ReadonlyMap<string, SimulatedMachine>, faults: readonly ImaginedFault[]): Transport;
  /** A record that begins as these refs and is kept nowhere. */
  store(observed: ObservedFiles, live: ObservedFiles, clock: Clock): ObservedStore;
}

export interface SimulatedMachine {
  /** Its own record of what is rollcall's says these too, and nothing of what was adopted. */
  owns(resources: readonly OwnedResource[], adopted: readonly Pick<OwnedResource, "role" | "type" | "id">[]): void;
  readonly node: MemoryNode;
}
