import type { FileWrite } from "../../ports/desired-editor.ts";
import type { Paint } from "../text/colour.ts";
import { nextSteps } from "../text/next-steps.ts";

/** Renders the result of an edit: the new generation, the changed files and the next steps. */
export function renderEdit(
  generation: number | null,
  writes: readonly FileWrite[],
  paint: Paint,
  next: readonly string[] = [],
): string {
  if (writes.length === 0) return `nothing to change; generation ${generation}\n`;
  const lines = writes.map(
    ({ path, text }) => `  ${text === null ? paint.red("removed") : paint.green("wrote")} ${path}`,
  );
  return [`generation ${paint.bold(String(generation))}`, ...lines, ...nextSteps(next, paint), ""].join("\n");
}
