import { type EditGuard, type EditOutcome, type EditRequest, guardedEdit } from "../../desired/edit/guarded-edit.ts";
import { generationIn } from "../../desired/generation-fence.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { renderEdit } from "../../render/repository/edit.ts";
import { diagnosticJson } from "../json/diagnostics.ts";
import { validity } from "../repository/validate.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";

/**
 * Applies an edit to the repository under the edit lock. It exits with 1 if the edit is invalid, and 2 if the
 * generation is stale or the lock is busy.
 */
export async function runEdit(
  editor: DesiredEditor,
  guard: EditGuard,
  wish: (files: DesiredFiles, freshId: string) => EditRequest,
  told: (outcome: EditOutcome) => CommandResult = (outcome) => edited(outcome),
): Promise<CommandResult> {
  const branchPoint = generationIn(await editor.branchPoint?.())?.generation;
  const answer = await editor.exclusively((files, freshId) => {
    const result = guardedEdit(files, { ...guard, branchPoint }, wish, freshId);
    return { writes: result.writes, result };
  });
  if (answer.kind === "busy")
    return refused({ code: "busy", message: answer.message, hint: answer.hint }, EXIT.refused);
  return told(answer.result);
}

/** Builds the command result for an edit. `next` lists the follow-up commands to suggest. */
export function edited(
  { ok, generation, writes, diagnostics }: EditOutcome,
  next: readonly string[] = [],
): CommandResult {
  if (!ok) return validity(generation, diagnostics);
  const changed = writes.map(({ path }) => path);
  return {
    exitCode: EXIT.ok,
    document: { ok, generation, changed, diagnostics: diagnostics.map(diagnosticJson) },
    text: (paint) => renderEdit(generation, writes, paint, next.length === 0 ? ["rollcall plan"] : next),
  };
}
