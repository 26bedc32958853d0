import { classifyGitFailure, type GitRefusal } from "../git/git-remote.ts";
import type { GitResult } from "../git/start-git.ts";
import type { ConcurrentRefUpdate } from "./push-retry.ts";

/** The three git refs that hold observed state. */
export const OBSERVED_REFS = ["observed", "live", "lock"] as const;
export type ObservedRef = (typeof OBSERVED_REFS)[number];
export type RefNames = Readonly<Record<ObservedRef, string>>;
/** The commit ID of each ref, or null if the ref does not exist. */
export type RefTips = Readonly<Record<ObservedRef, string | null>>;

export interface RefChange {
  readonly ref: ObservedRef;
  readonly from: string | null;
  readonly to: string;
}

/** The result of an atomic ref update. `raced` means that a ref had moved and nothing was written. */
export type RefSwapResult = { readonly kind: "swapped" } | ConcurrentRefUpdate | GitRefusal;
export type RefFetchResult = { readonly kind: "fetched"; readonly tips: RefTips } | GitRefusal;

/** The storage for the observed-state refs: either the remote or the local repository. */
export type RefStorage = Omit<ObservedRefs, "known">;

export interface ObservedRefs {
  /** Fetches the refs and returns their current tips. */
  fetch(): Promise<RefFetchResult>;
  /** Returns the cached tips from the last fetch or update, or null if they are unknown or stale. */
  known(): RefTips | null;
  /** Updates all the refs atomically. */
  swap(changes: readonly RefChange[]): Promise<RefSwapResult>;
}

export function refNames(branch: string): RefNames {
  return { observed: `refs/heads/${branch}`, live: `refs/heads/${branch}-live`, lock: `refs/heads/${branch}-lock` };
}

export const NO_TIPS: RefTips = { observed: null, live: null, lock: null };

/** Matches git errors caused by a concurrent update of the same ref, which may leave the ref unchanged. */
const COLLISION =
  /stale info|cannot lock ref|failed to (lock|update ref)|already exists|unable to create .*\.lock|fetch first|non-fast-forward|unable to update local ref/i;

/**
 * Interprets a failed ref update from the refs' current tips, because git's error is ambiguous. A push may have
 * succeeded despite a lost response, and "failed to update ref" may mean a race or a rule.
 */
export function interpretFailedSwap(
  changes: readonly RefChange[],
  answer: GitResult,
  tips: RefTips | null,
  complaint: string,
): RefSwapResult {
  const words = classifyGitFailure(answer, complaint);
  if (tips === null) return words;
  // The update is atomic, so only the refs that had to change need checking. The others may have moved since.
  if (changes.every(({ ref, from, to }) => from === to || tips[ref] === to)) return { kind: "swapped" };
  const moved = changes.some(({ ref, from }) => tips[ref] !== from);
  return moved || COLLISION.test(`${complaint}\n${answer.err}`) ? { kind: "raced", words: words.message } : words;
}

/** Returns true if git failed because another git process was updating the same ref. */
export function isRefCollision(answer: GitResult): boolean {
  return answer.code !== 0 && COLLISION.test(answer.err);
}
