import { sha256Hex } from "../../../kit/digest.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";

/** Identifies what a plan would do. Times and the commit of observed state are left out, because every audit changes them. */
export function fingerprintPlan({ units, trust }: PlanDocument, escalations: readonly Escalation[]): string {
  const work = units.map(({ unit, digest, groups }) => ({
    unit,
    digest,
    groups: groups.map(({ nodes, items }) => ({ nodes, items })),
  }));
  return sha256Hex(stableJson({ work, trust, escalations }));
}
