import type { RestoreRecord } from "../../../model/data/restore-record.ts";
import type { Snapshot } from "../../../model/data/snapshot.ts";
import type { RoleData } from "../../../units/node-data.ts";

/** What happens to one stack's or directory's data. */
export interface PlannedRestore {
  readonly data: RoleData;
  /** Null if it starts as it is, or if its last backup has yet to be taken. */
  readonly snapshot: Snapshot | null;
  /** The name of the node in the repository's address. */
  readonly repository: string;
  /** Whether the node has data, which is saved and replaced. */
  readonly overwrites: boolean;
  /** Set if it has no backup, and starts as it is. */
  readonly isMissing?: true;
  /** Whether the node already has this request from an earlier run. */
  readonly isRequested: boolean;
  /** Set if the node has even finished it, so that only its role is verified. */
  readonly finished?: RestoreRecord;
}

export function withoutSnapshot(data: RoleData): PlannedRestore {
  return { data, snapshot: null, repository: "", overwrites: false, isRequested: false };
}
