import type { Diagnostic } from "../kit/diagnostic.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { readDraft } from "./draft.ts";
import { expandRoles } from "./expansion/expand-roles.ts";
import { loadDesired } from "./load-desired.ts";

/**
 * Turns the warnings about ambiguous values, and those marked `isErrorIfNew`, into errors unless `base` has them too.
 * Those may be on nodes already, and upgrading rollcall must not stop such a fleet.
 */
export function refuseNewWarnings(
  base: DesiredFiles,
  state: Pick<DesiredState, "ambiguousUses"> | null,
  diagnostics: readonly Diagnostic[],
): readonly Diagnostic[] {
  return refuseNewUses(base, state, refuseMarkedWarnings(base, diagnostics));
}

function refuseMarkedWarnings(base: DesiredFiles, diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  if (!diagnostics.some(({ isErrorIfNew }) => isErrorIfNew)) return diagnostics;
  // Lines move and lists of nodes grow without making a problem new.
  const identify = ({ code, file, hint }: Diagnostic): string => `${code} ${file} ${hint}`;
  const known = new Set(loadDesired(base).diagnostics.map(identify));
  return diagnostics.map((one) =>
    one.isErrorIfNew && !known.has(identify(one)) ? { ...one, severity: "error" } : one,
  );
}

function refuseNewUses(
  base: DesiredFiles,
  state: Pick<DesiredState, "ambiguousUses"> | null,
  diagnostics: readonly Diagnostic[],
): readonly Diagnostic[] {
  if (state?.ambiguousUses === undefined) return diagnostics;
  const known = new Set(expandRoles(readDraft(base)).ambiguousUses.map(({ key }) => key));
  const identify = ({ code, file, line, message }: Diagnostic): string => `${code} ${file} ${line} ${message}`;
  const errors = new Map(
    state.ambiguousUses
      .filter(({ key }) => !known.has(key))
      .map(({ warning }) => [identify(warning), { ...warning, severity: "error" } as const]),
  );
  return [...diagnostics.filter((one) => !errors.has(identify(one))), ...errors.values()];
}
