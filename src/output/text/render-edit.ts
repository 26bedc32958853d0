import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { Paint } from "./colour.ts";
import { diagnosticLines } from "./diagnostics.ts";
import { nextSteps } from "./next-steps.ts";
import { escapeUnprintable } from "./printable.ts";

/** Renders the result of an edit: the new generation, the changed files and the next steps. */
export function renderEdit(
  generation: number | null,
  writes: readonly FileWrite[],
  paint: Paint,
  next: readonly string[] = [],
  remaining: readonly Diagnostic[] = [],
): string {
  if (writes.length === 0) return `nothing to change; generation ${generation}\n`;
  const lines = writes.map(
    ({ path, text }) => `  ${text === null ? paint.red("removed") : paint.green("wrote")} ${escapeUnprintable(path)}`,
  );
  const heading = `generation ${paint.bold(String(generation))}`;
  return [heading, ...lines, ...remainingErrorLines(remaining, paint), ...nextSteps(next, paint), ""].join("\n");
}

/** Renders the errors that an edit was allowed to leave. */
export function remainingErrorLines(errors: readonly Diagnostic[], paint: Paint): readonly string[] {
  if (errors.length === 0) return [];
  return [
    "",
    "Before you commit, set these variables. For a secret of each node, generate it again with --per-node:",
    ...diagnosticLines(errors, paint),
    "",
  ];
}
