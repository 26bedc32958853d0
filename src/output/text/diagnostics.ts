import type { Diagnostic } from "../../kit/diagnostic.ts";
import { plural } from "../../kit/text.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import type { Paint } from "./colour.ts";
import { fitText } from "./fit-lines.ts";
import { escapeUnprintable } from "./printable.ts";

/** Renders diagnostics with their location, code, message and hint, followed by a count. */
export function renderDiagnostics(diagnostics: readonly Diagnostic[], paint: Paint): string {
  const ofSeverity = (wanted: string) => diagnostics.filter(({ severity }) => severity === wanted);
  const shown = paint.isBrief ? [...foldWarnings(ofSeverity("warning")), ...ofSeverity("error")] : diagnostics;
  return fitText([...diagnosticLines(shown, paint), summary(diagnostics)], paint);
}

/** Keeps the first warning of each stack or file and each code, and counts the others in its message. */
export function foldWarnings<Warning extends { code: string; file: string | null; message: string }>(
  warnings: readonly Warning[],
): readonly Warning[] {
  const alike = Map.groupBy(
    warnings,
    ({ code, file, message }) => `${code} ${file === null ? message : sourceOf(file)}`,
  );
  return [...alike.values()].flatMap(([first, ...more]) => {
    if (first === undefined || more.length === 0) return first ?? [];
    return { ...first, message: `${first.message} (and ${more.length} more of this kind, which --verbose lists)` };
  });
}

/** Returns the directory of a stack's file, and any file of the fleet itself. */
function sourceOf(file: string): string {
  if (isInDesiredDirectory(file)) return /^host-roles\/[^/]+\/files\/[^/]+/.exec(file)?.[0] ?? file;
  return file.replace(/[^/]*$/, "");
}

export function diagnosticLines(diagnostics: readonly Diagnostic[], paint: Paint): readonly string[] {
  return diagnostics.flatMap((diagnostic) => {
    const { file, line, column, code, message, hint, severity } = diagnostic;
    const word = severity === "error" ? paint.red(severity) : paint.yellow(severity);
    return [
      `${paint.bold(`${escapeUnprintable(file)}:${line}:${column}`)} ${word} ${code}: ${escapeUnprintable(message)}`,
      `  ${paint.dim(escapeUnprintable(hint))}`,
    ];
  });
}

function summary(diagnostics: readonly Diagnostic[]): string {
  const errors = diagnostics.filter(({ severity }) => severity === "error").length;
  const warnings = diagnostics.length - errors;
  if (diagnostics.length === 0) return "valid";
  const parts = [
    ...(errors > 0 ? [`${plural(errors, "error")}`] : []),
    ...(warnings > 0 ? [`${plural(warnings, "warning")}`] : []),
  ];
  return errors === 0 ? `valid, with ${parts.join("")}` : parts.join(", ");
}
