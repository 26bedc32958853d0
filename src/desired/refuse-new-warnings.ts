import type { Diagnostic } from "../kit/diagnostic.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import { loadDesired } from "./load-desired.ts";

/**
 * Turns the warnings that are marked `isErrorIfNew` into errors, unless `base` has them too. Those may be on nodes
 * already, and upgrading rollcall must not stop such a fleet.
 */
export function refuseNewWarnings(base: DesiredFiles, diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  if (!diagnostics.some(({ isErrorIfNew }) => isErrorIfNew)) return diagnostics;

  const known = loadDesired(base).diagnostics.filter(({ isErrorIfNew }) => isErrorIfNew);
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
