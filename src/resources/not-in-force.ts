import type { CompareContext, ResourceFinding } from "./contract.ts";

/**
 * Creates the finding for a declaration that is written as declared but has no effect. No step can repair it, so it
 * fails a change of the role. A role that is already applied only gets a warning.
 */
export function notInForceFinding(
  { isApplied }: Pick<CompareContext, "isApplied">,
  reason: string,
  detail: string,
): ResourceFinding {
  return { ...warningFinding(reason, detail), severity: isApplied === false ? "drift" : "warn" };
}

/** Creates a warning that audits list, although it is not drift. */
export function warningFinding(reason: string, detail: string): ResourceFinding {
  return { verb: "noop", severity: "warn", reasons: [reason, detail], params: { warning: detail } };
}

/** A resource has only one finding, so several warnings share it, under the code of the first. */
export function joinWarnings(warnings: readonly (ResourceFinding | null)[]): ResourceFinding | null {
  const reasons = warnings.filter((warning) => warning !== null).map((warning) => warning.reasons);
  const code = reasons[0]?.[0];
  return code === undefined ? null : warningFinding(code, reasons.map(([, detail]) => detail).join("; "));
}
