import type { DesiredState } from "../desired/desired-state.ts";
import { loadDesired } from "../desired/load-desired.ts";
import { type Diagnostic, hasErrors } from "../kit/diagnostic.ts";
import { diagnosticJson } from "../output/json/diagnostics.ts";
import { type CommandResult, EXIT } from "../output/result.ts";
import { renderDiagnostics } from "../output/text/diagnostics.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";

/** Loads the desired state. If it is invalid, returns a failed command result with all diagnostics. */
export function loadState(files: DesiredFiles, load = loadDesired): DesiredState | CommandResult {
  const loaded = loadStateWithWarnings(files, load);
  return "exitCode" in loaded ? loaded : loaded.state;
}

export function loadStateWithWarnings(
  files: DesiredFiles,
  load = loadDesired,
): { readonly state: DesiredState; readonly warnings: readonly Diagnostic[] } | CommandResult {
  const { state, diagnostics } = load(files);
  if (state !== null && !hasErrors(diagnostics)) return { state, warnings: diagnostics };
  return {
    exitCode: EXIT.failed,
    document: { ok: false, generation: state?.fleet.generation ?? null, diagnostics: diagnostics.map(diagnosticJson) },
    text: (paint) => renderDiagnostics(diagnostics, paint),
  };
}
