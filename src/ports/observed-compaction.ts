import type { ObservedFiles, ObservedWrites, WriteOptions, WriteResult } from "./observed-store.ts";

/** What `rollcall observed compact` needs besides (DESIGN §4). */
export interface ObservedCompaction {
  /** As `record`, but the new commit has nothing before it: the history of `observed` ends. */
  reroot(edit: (files: ObservedFiles) => ObservedWrites, options: WriteOptions): Promise<WriteResult>;
}
