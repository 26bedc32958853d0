import { type DataStatus, IS_ROLLBACK } from "./data-status.ts";

/** What a node has recorded about one restore. */
export interface RestoreRecord {
  readonly snapshot: string;
  /** The values of `--snapshot` and `--from`, as they were typed. */
  readonly asked: string | null;
  readonly from: string | null;
  readonly overwrites: boolean;
  readonly isRollback: boolean;
  /** The snapshot of what it has replaced, once it is finished. */
  readonly replaced: string | null;
  /** The run that has finished it. */
  readonly runId: string | null;
}

/** Returns the restore that a node has finished, until a `restore` or a `rollback` has reported its end. */
export function unreportedRestore({ request, finished }: DataStatus): RestoreRecord | null {
  return request === undefined ? parseRestoreRecord(finished) : null;
}

export function parseRestoreRecord(lines: readonly string[] = []): RestoreRecord | null {
  const find = (pattern: RegExp): string | null => lines.map((line) => pattern.exec(line)?.[1]).find(Boolean) ?? null;
  const snapshot = find(/^snapshot ([0-9a-f]{64})$/);
  if (snapshot === null) return null;

  return {
    snapshot,
    asked: find(/^asked (.+)/),
    from: find(/^from (.+)/),
    overwrites: lines.includes("overwrites yes"),
    isRollback: lines.includes(IS_ROLLBACK),
    replaced: find(/^replaced ([0-9a-f]{64})$/),
    runId: find(/^run (.+)/),
  };
}
