import type { Diagnostic } from "../../kit/diagnostic.ts";
import { plural } from "../../kit/text.ts";
import type { Paint } from "./colour.ts";
import { escapeUnprintable } from "./printable.ts";

/** Renders diagnostics with their location, code, message and hint, followed by a count. */
export function renderDiagnostics(diagnostics: readonly Diagnostic[], paint: Paint): string {
  return [...diagnosticLines(diagnostics, paint), summary(diagnostics), ""].join("\n");
}

export function diagnosticLines(diagnostics: readonly Diagnostic[], paint: Paint): readonly string[] {
  return diagnostics.flatMap((diagnostic) => {
    const { file, line, column, code, message, hint, severity } = diagnostic;
    const word = severity === "error" ? paint.red(severity) : paint.yellow(severity);
    return [
      `${paint.bold(`${escapeUnprintable(file)}:${line}:${column}`)} ${word} ${code}: ${escapeUnprintable(message)}`,
      paint.dim(`  ${escapeUnprintable(hint)}`),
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
