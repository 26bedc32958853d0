import type { ObservedState } from "../../../observed/observed-state.ts";
import type { AuditFindings } from "../../../plan/status/audit-findings.ts";
import type { BrokenResource } from "../../../plan/status/broken-resources.ts";
import type { ExcludedFinding, NodeFinding } from "../../../plan/status/excluded-findings.ts";

/** For each node that was read, how many consecutive audits found each difference. */
export type DriftCounts = ReadonlyMap<string, Record<string, number>>;

interface Alerts {
  readonly findings: AuditFindings;
  readonly broken: readonly BrokenResource[];
}

/**
 * Applies `drift.alert_after`. Drift is set aside until that many consecutive audits have found it, and a broken
 * resource is a warning until then.
 */
export function delayAlerts(
  { findings, broken }: Alerts,
  { heartbeats }: ObservedState,
  read: readonly string[],
  alertAfter: number,
): Alerts & { readonly counts: DriftCounts } {
  const counts: DriftCounts = new Map(read.map((node) => [node, {}]));
  if (alertAfter === 1) return { findings, broken, counts };

  const countAudit = (node: string, unit: string, resource: string): number => {
    const key = `${unit} ${resource}`;
    const count = (heartbeats.get(node)?.drift_audits?.[key] ?? 0) + 1;
    Object.assign(counts.get(node) ?? {}, { [key]: count });
    return count;
  };

  const corrective: NodeFinding[] = [];
  const aside: ExcludedFinding[] = [...findings.aside];
  for (const finding of findings.corrective) {
    const count = countAudit(finding.node, finding.unit, finding.item.resource.id);
    if (count >= alertAfter) corrective.push(finding);
    else
      aside.push({ ...finding, why: "below-alert-after", detail: `seen by ${count} of ${alertAfter} audits in a row` });
  }

  const lasting = broken.filter(({ node, unit, resource }) => countAudit(node, unit, resource) >= alertAfter);
  return { findings: { ...findings, corrective, aside }, broken: lasting, counts };
}
