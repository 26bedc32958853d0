import { type EditGuard, type EditOutcome, type EditRequest, guardedEdit } from "../desired/edit/guarded-edit.ts";
import { readGenerationFromFile } from "../desired/generation-fence.ts";
import { formatCommand } from "../model/next-step.ts";
import { diagnosticJson } from "../output/json/diagnostics.ts";
import { type CommandResult, EXIT, refused } from "../output/result.ts";
import { renderEdit } from "../output/text/render-edit.ts";
import type { DesiredEditor } from "../ports/desired-editor.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import { validationResult } from "./validate.ts";

/**
 * Applies an edit to the repository under the edit lock. It exits with 1 if the edit is invalid, and 2 if the
 * generation is stale or the lock is busy.
 */
export async function runEdit(
  editor: DesiredEditor,
  guard: EditGuard,
  edit: (files: DesiredFiles, freshId: string) => EditRequest,
  toResult: (outcome: EditOutcome) => CommandResult = (outcome) => editCommandResult(outcome),
): Promise<CommandResult> {
  const branchPoint = readGenerationFromFile(await editor.branchPoint?.())?.generation;
  const answer = await editor.exclusively((files, freshId) => {
    const result = guardedEdit(files, { ...guard, branchPoint }, edit, freshId);
    return { writes: result.writes, result };
  });
  if (answer.kind === "busy")
    return refused({ code: "busy", message: answer.message, hint: answer.hint }, EXIT.refused);
  return toResult(answer.result);
}

/** Builds the command result for an edit. `next` lists the follow-up commands to suggest. */
export function editCommandResult(
  { ok, generation, writes, diagnostics }: EditOutcome,
  next: readonly string[] = [],
): CommandResult {
  if (!ok) return validationResult(generation, diagnostics);
  const changed = writes.map(({ path }) => path);
  return {
    exitCode: EXIT.ok,
    document: { ok, generation, changed, diagnostics: diagnostics.map(diagnosticJson) },
    text: (paint) =>
      renderEdit(generation, writes, paint, next.length === 0 ? [formatCommand("plan")] : next, diagnostics),
  };
}
