/** A commit of the record that nobody signed who may write it. */
export interface ForeignCommit {
  readonly commit: string;
  /** Why it counts for nothing, in one line. */
  readonly why: string;
}
