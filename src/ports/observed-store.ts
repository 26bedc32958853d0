import type { ForeignCommit } from "../model/observed/foreign-commit.ts";
import type { LockHolder } from "../model/observed/lock-record.ts";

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
  record(edit: (files: ObservedFiles) => ObservedWrites, options: WriteOptions): Promise<WriteResult>;
  /** Replaces `observed-live` by one commit without history. `ending`: it is the last that this run writes, so that its lock may go free with it. */
  publish(edit: (files: ObservedFiles) => ObservedWrites, ending?: HeldLock | null): Promise<WriteResult>;
  lock(request: LockRequest): Promise<LockAnswer>;
  /** Why this process cannot write the record, asked before it does what would have to be recorded; null: it can. */
  objection(): Promise<{ readonly code: string; readonly message: string; readonly hint: string } | null>;
}

export interface WriteOptions {
  /** The commit's subject, conventional. */
  readonly message: string;
  readonly lock: HeldLock | null;
}

export type WriteResult =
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
