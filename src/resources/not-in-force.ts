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

/** A resource has only one finding, so several warnings share it. A difference takes its place until it is repaired. */
export function joinWarnings(findings: readonly (ResourceFinding | null)[]): ResourceFinding | null {
  const found = findings.filter((finding) => finding !== null);
  const difference = found.find(({ severity }) => severity !== "warn");
  if (difference !== undefined || found.length < 2) return difference ?? found[0] ?? null;

  const [code = "", ...otherCodes] = new Set(found.flatMap(({ reasons }) => reasons.slice(0, 1)));
  const warning = found.flatMap(({ params }) => (typeof params.warning === "string" ? params.warning : [])).join("; ");
  const params = Object.assign({}, ...found.map((finding) => finding.params), { warning });
  return { verb: "noop", severity: "warn", reasons: [code, warning, ...otherCodes], params };
}
