import type { ObservedFiles, ObservedWrites, WriteOptions, WriteResult } from "./observed-store.ts";

/** The additional store operation that `rollcall observed compact` needs. */
export interface ObservedCompaction {
  /** Like `record`, but creates a root commit, which discards the history of the observed branch. */
  reroot(edit: (files: ObservedFiles) => ObservedWrites, options: WriteOptions): Promise<WriteResult>;
}
