import type { DesiredState } from "../desired/desired-state.ts";
import { loadDesired } from "../desired/load-desired.ts";
import { hasErrors } from "../kit/diagnostic.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import { renderDiagnostics } from "../render/text/diagnostics.ts";
import { diagnosticJson } from "./json/diagnostics.ts";
import { type CommandResult, EXIT } from "./result.ts";

/** The desired state, or the answer of a verb that cannot begin because it is not valid: all diagnostics, exit 1. */
export function loadState(files: DesiredFiles): DesiredState | CommandResult {
  const { state, diagnostics } = loadDesired(files);
  if (state !== null && !hasErrors(diagnostics)) return state;
  return {
    exitCode: EXIT.failed,
    document: { ok: false, generation: state?.fleet.generation ?? null, diagnostics: diagnostics.map(diagnosticJson) },
    text: (paint) => renderDiagnostics(diagnostics, paint),
  };
}
