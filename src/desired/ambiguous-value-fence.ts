import type { Diagnostic } from "../kit/diagnostic.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { readDraft } from "./draft.ts";
import { expandRoles } from "./expansion/expand-roles.ts";

/**
 * Turns the warnings about ambiguous values into errors, except for the uses that `base` has too. Those may be on nodes
 * already, and upgrading rollcall must not stop such a fleet.
 */
export function refuseNewAmbiguousValues(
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
