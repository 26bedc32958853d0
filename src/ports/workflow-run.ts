/**
 * The current GitHub Actions run, through which a step reports to users and later steps. Write failures are logged and
 * never thrown.
 */
export interface WorkflowRun {
  /** The base URL of the repository on GitHub, or null if it is unknown. */
  readonly pages: string | null;
  /** The URL of the workflow run, or null outside GitHub Actions. */
  readonly url: string | null;
  /** The path from the repository's root to a fleet in a subdirectory, such as `infra/`. */
  readonly prefix?: string;
  /** The login of the user who started the workflow. */
  readonly actor: string;
  /** The commit for which the workflow was first started, or null outside GitHub Actions. */
  readonly commit: string | null;
  /** Replaces the step's job summary, truncating it to {@link SUMMARY_LIMIT}. */
  summary(markdown: string): Promise<void>;
  /** Sets a step output for later steps. `value` must be one line. */
  output(name: string, value: string): Promise<void>;
  /** Saves a file for the run's artifact. A string is written as it is, and anything else as JSON. */
  document(file: string, content: unknown): Promise<void>;
  annotate(annotation: Annotation): void;
  /** Prints a collapsible group in the log. Workflow commands in `text` are not interpreted. */
  group(title: string, text: string): void;
  /** Masks a value in the log from now on. */
  mask(value: string): void;
}

/** The maximum size of a job summary in bytes. GitHub silently drops a larger one. */
export const SUMMARY_LIMIT = 1_048_576;

/** The number of errors, and of warnings, that GitHub shows per step. */
export const MAX_ANNOTATIONS = 10;

export interface Annotation {
  readonly level: "error" | "warning" | "notice";
  readonly text: string;
  /** The annotation's title. The default is "rollcall". */
  readonly title?: string;
  /** The path of the file that the annotation refers to, if any. */
  readonly file?: string | null;
  readonly line?: number | null;
}
