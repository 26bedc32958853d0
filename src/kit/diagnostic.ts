import { compareText } from "./compare-text.ts";
/**
 * A problem in a file that a user wrote. Diagnostics are collected instead of thrown, so that all are reported at once.
 */
export interface Diagnostic {
  /** A stable kebab-case code. Tests and tools match on the code, never on the message. */
  readonly code: string;
  readonly severity: "error" | "warning";
  /** The file's path within the fleet repository, with `/` as the separator. */
  readonly file: string;
  /** The one-based line. A problem with the whole file is reported at line 1, column 1. */
  readonly line: number;
  readonly column: number;
  /** The dotted path of the key, such as `resources.2.mode`, or empty for the whole file. */
  readonly key: string;
  readonly message: string;
  /** The suggested fix. */
  readonly hint: string;
  /** Set on a warning that earlier releases did not report. It is an error in a change that introduces it. */
  readonly isErrorIfNew?: true;
}

export function hasErrors(diagnostics: readonly Diagnostic[]): boolean {
  return diagnostics.some((diagnostic) => diagnostic.severity === "error");
}

/** Sorts diagnostics deterministically by file, position and code. */
export function sortDiagnostics(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  return [...diagnostics].sort(
    (a, b) =>
      compareText(a.file, b.file) ||
      a.line - b.line ||
      a.column - b.column ||
      compareText(a.code, b.code) ||
      compareText(a.key, b.key) ||
      compareText(a.message, b.message),
  );
}
