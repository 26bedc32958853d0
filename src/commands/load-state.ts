import type { DesiredState } from "../desired/desired-state.ts";
import { loadDesired } from "../desired/load-desired.ts";
import { hasErrors } from "../kit/diagnostic.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import { renderDiagnostics } from "../render/text/diagnostics.ts";
import { diagnosticJson } from "./json/diagnostics.ts";
import { type CommandResult, EXIT } from "./result.ts";

/** Loads the desired state. If it is invalid, returns a failed command result with all diagnostics. */
export function loadState(files: DesiredFiles): DesiredState | CommandResult {
  const { state, diagnostics } = loadDesired(files);
  if (state !== null && !hasErrors(diagnostics)) return state;
  return {
    exitCode: EXIT.failed,
    document: { ok: false, generation: state?.fleet.generation ?? null, diagnostics: diagnostics.map(diagnosticJson) },
    text: (paint) => renderDiagnostics(diagnostics, paint),
  };
}
