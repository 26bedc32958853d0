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

  const known = loadDesired(base).diagnostics;
  // Lines move and the lists of nodes in messages grow without making a problem new.
  const identify = ({ code, file, hint, about = "" }: Diagnostic): string => `${code} ${file} ${hint} ${about}`;
  const identifyWithMessage = (diagnostic: Diagnostic): string => `${identify(diagnostic)} ${diagnostic.message}`;
  const grown = moreFrequent(known, diagnostics, identify);

  // The message picks out the added problem. If it is the same too, all that could be the added one are refused.
  const added = moreFrequent(known, diagnostics, identifyWithMessage);
  const isNew = (diagnostic: Diagnostic): boolean =>
    grown.has(identify(diagnostic)) && added.has(identifyWithMessage(diagnostic));
  return diagnostics.map((diagnostic) =>
    diagnostic.isErrorIfNew && isNew(diagnostic) ? { ...diagnostic, severity: "error" } : diagnostic,
  );
}

/** Returns the identities that occur more often in `now` than in `before`. */
function moreFrequent(
  before: readonly Diagnostic[],
  now: readonly Diagnostic[],
  identify: (diagnostic: Diagnostic) => string,
): ReadonlySet<string> {
  const count = (group: readonly Diagnostic[] = []): number =>
    group.reduce((sum, { occurrences = 1 }) => sum + occurrences, 0);
  const known = Map.groupBy(before, identify);
  const grown = [...Map.groupBy(now, identify)].filter(
    ([identity, group]) => count(group) > count(known.get(identity)),
  );
  return new Set(grown.map(([identity]) => identity));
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
  return [...diagnostics.filter((diagnostic) => !errors.has(identify(diagnostic))), ...errors.values()];
}
