import type { ObservedState } from "../../../observed/observed-state.ts";
import type { AuditFindings } from "../../../plan/status/audit-findings.ts";
import type { ExcludedFinding, NodeFinding } from "../../../plan/status/excluded-findings.ts";

/** For each node that was read, how many consecutive audits found each difference. */
export type DriftCounts = ReadonlyMap<string, Record<string, number>>;

/** Applies `drift.alert_after`: drift is set aside until that many consecutive audits have found it. */
export function delayAlerts(
  findings: AuditFindings,
  { heartbeats }: ObservedState,
  read: readonly string[],
  alertAfter: number,
): { readonly findings: AuditFindings; readonly counts: DriftCounts } {
  const counts: DriftCounts = new Map(read.map((node) => [node, {}]));
  if (alertAfter === 1) return { findings, counts };

  const corrective: NodeFinding[] = [];
  const aside: ExcludedFinding[] = [...findings.aside];
  for (const finding of findings.corrective) {
    const { node, unit, item } = finding;
    const key = `${unit} ${item.resource.id}`;
    const earlier = heartbeats.get(node)?.drift_audits ?? {};
    const count = (earlier[key] ?? 0) + 1;
    Object.assign(counts.get(node) ?? {}, { [key]: count });
    if (count >= alertAfter) corrective.push(finding);
    else
      aside.push({ ...finding, why: "below-alert-after", detail: `seen by ${count} of ${alertAfter} audits in a row` });
  }
  return { findings: { ...findings, corrective, aside }, counts };
}
