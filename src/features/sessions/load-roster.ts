import { readDraft } from "../../desired/draft.ts";
import { fileKind, ROSTER_KINDS } from "../../desired/layout.ts";
import { assembleDesiredState, type LoadedDesired } from "../../desired/load-desired.ts";
import { checkJumpHosts } from "../../desired/rules/jumps.ts";
import { hasErrors, sortDiagnostics } from "../../kit/diagnostic.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";

/** Loads only what it takes to select and reach nodes, so that an invalid role keeps nobody out. The state has no units. */
export function loadRoster(files: DesiredFiles): LoadedDesired {
  const paths = files.paths.filter((path) => ROSTER_KINDS.has(fileKind(path).kind));
  const draft = readDraft({
    origin: files.origin,
    converter: files.converter,
    paths,
    read: (path) => files.read(path),
  });
  const diagnostics = sortDiagnostics([...draft.diagnostics, ...checkJumpHosts(draft)]);
  const generation = draft.fleet?.value.generation ?? null;
  return { state: hasErrors(diagnostics) ? null : assembleDesiredState(draft), generation, diagnostics };
}
