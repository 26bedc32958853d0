/** A file in .github/workflows. */
export interface WorkflowFile {
  /** The file name without its directory. */
  readonly file: string;
  readonly text: string;
}
