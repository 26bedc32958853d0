/** Of the branches `observed` and `observed-live`; null: it is not there. */
export interface RecordCommits {
  readonly observed: string | null;
  readonly live: string | null;
}

/** The record as an earlier run read it, as plain JSON (docs/decisions/035). */
export interface KeptRecord {
  get(): { readonly commits: RecordCommits; readonly record: unknown } | undefined;
  /** `record` is asked for when the verb has answered. */
  set(commits: RecordCommits, record: () => unknown): void;
}
