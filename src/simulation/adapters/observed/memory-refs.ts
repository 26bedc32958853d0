import type { LockRecord } from "../../../model/observed/lock-record.ts";
import type { ObservedFiles, ObservedWrites } from "../../../ports/observed-store.ts";

/** An in-memory git branch with its current files and its commit history. */
export interface MemoryBranch {
  readonly files: ReadonlyMap<string, string>;
  readonly commits: readonly { readonly id: string; readonly subject: string; readonly paths: readonly string[] }[];
}

/** The in-memory observed-state branches. Like a git remote, they outlive the stores that use them. */
export class MemoryRefs {
  observed: MemoryBranch = { files: new Map(), commits: [] };
  live: MemoryBranch = { files: new Map(), commits: [] };
  lock: LockRecord | null = null;
  /** The IDs of runs whose process is known to have died. Their lock counts as free. */
  readonly dead = new Set<string>();
}

/** Returns the branch with `writes` committed, or the same branch if they change nothing. */
export function withCommit(branch: MemoryBranch, writes: ObservedWrites, subject: string): MemoryBranch {
  const changes = [...writes].filter(([path, text]) => (branch.files.get(path) ?? null) !== text);
  if (changes.length === 0) return branch;
  const files = new Map(branch.files);
  for (const [path, text] of changes) text === null ? files.delete(path) : files.set(path, text);
  const id = (branch.commits.length + 1).toString(16).padStart(40, "0");
  return { files, commits: [...branch.commits, { id, subject, paths: changes.map(([path]) => path) }] };
}

export function snapshotBranch({ files, commits }: MemoryBranch): ObservedFiles {
  return { commit: commits.at(-1)?.id ?? null, paths: [...files.keys()].sort(), read: (path) => files.get(path) };
}
