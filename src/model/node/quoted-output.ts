/** The parts of a failure's one-line message that a terminal shows in another form. Each is a substring of it. */
export interface QuotedOutput {
  /** The name and code of the failed step, if the words after them already say what has failed. */
  readonly step?: string;
  readonly code?: string;
  /** Lines that a program has printed. */
  readonly output: string;
}

export const LINE_SEPARATOR = " | ";
export const LOG_INTRODUCTION = "its log ends with: ";
