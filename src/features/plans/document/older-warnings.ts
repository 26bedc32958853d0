import type { Diagnostic } from "../../../kit/diagnostic.ts";
import type { PlanFinding } from "../../../model/document/plan-document.ts";

/** Marks the warnings that the base has too. If the change adds one more of the same text, none of them is marked. */
export function markOlderWarnings(warnings: readonly PlanFinding[], base: readonly Diagnostic[]): PlanFinding[] {
  const before = Map.groupBy(base, identify);
  const now = Map.groupBy(warnings, identify);
  const isOlder = (key: string): boolean => (now.get(key)?.length ?? 0) <= (before.get(key)?.length ?? 0);
  return warnings.map((warning) => (isOlder(identify(warning)) ? { ...warning, older: true } : warning));
}

/** A warning stays the same when its line moves. */
function identify({ code, file, message }: Diagnostic | PlanFinding): string {
  return `${code} ${file} ${message}`;
}
