import type { CompareContext, DeclaredResource, ResourceFinding } from "./contract.ts";

export const NOT_IN_FORCE = "not-in-force";

/**
 * Creates the finding for a declaration that is written as declared but has no effect. No step can repair it, so it
 * fails a change of the role. Once the role is applied, it fails audits.
 */
export function notInForceFinding(
  { isApplied }: Pick<CompareContext, "isApplied">,
  reason: string,
  detail: string,
): ResourceFinding {
  return isApplied === false ? { ...warningFinding(reason, detail), severity: "drift" } : brokenFinding(reason, detail);
}

/**
 * Creates the finding for something that was measured as broken, and that fails audits. As drift it would roll back the
 * change that fixes it, because a failed job stays failed until it runs again.
 */
export function brokenFinding(reason: string, detail: string): ResourceFinding {
  return { ...warningFinding(reason, detail), params: { warning: detail, fails_audit: true } };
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

/** Like `notInForceFinding`, but it fails no change while another role of the node may yet supply what is missing. */
export function notYetInForceFinding(
  context: CompareContext,
  maySupply: (other: DeclaredResource) => boolean,
  { reason, detail }: { readonly reason: string; readonly detail: string },
): ResourceFinding {
  const { everyResource = [], appliedRoles, siblings } = context;
  const isAwaited = everyResource.some(
    (other) => other.role !== siblings[0]?.role && !appliedRoles?.has(other.role) && maySupply(other),
  );
  return isAwaited ? brokenFinding(reason, detail) : notInForceFinding(context, reason, detail);
}
