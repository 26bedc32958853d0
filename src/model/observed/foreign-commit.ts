/** A commit on an observed branch that is not signed by an allowed writer. */
export interface ForeignCommit {
  readonly commit: string;
  /** A one-line reason why the commit is ignored. */
  readonly why: string;
}
