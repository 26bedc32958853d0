import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import type { DeclaredResource, ReviewableScript } from "../../../resources/contract.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { resourceType } from "../../../resources/index.ts";
import type { ApplicableUnit } from "../../../units/contract.ts";

/**
 * Returns items for a role's new or changed health checks and validators that no other item shows, so that reviewers
 * see them. `known` are the resources already applied to the node.
 */
export function healthCheckItems(
  role: ApplicableUnit,
  known: readonly DeclaredResource[],
  items: readonly PlannedItem[],
): PlannedItem[] {
  const shown = new Set([...known.flatMap(checksOf), ...items.flatMap(({ runs }) => runs)].map(({ text }) => text));
  return role.resources.flatMap((resource): PlannedItem[] => {
    const runs = checksOf(resource).filter(({ text }) => !shown.has(text));
    if (runs.length === 0) return [];

    const { spec } = resource;
    return [
      {
        role: role.name,
        resource: resourceName(spec, spec),
        type: spec.type,
        kind: "change",
        verb: "run",
        params: {},
        runs,
        severity: "warn",
        reasons: ["new-check"],
        basis: "desired",
        why: whenItRuns(resource),
        guarded: false,
        content: null,
      },
    ];
  });
}

function whenItRuns({ spec }: DeclaredResource): string {
  if (isHealthCheck(spec)) return "runs after every change of the node, and in audits";
  const isAudited = Object.keys(resourceType(spec.type).scripts?.auditChecks?.(spec) ?? {}).length > 0;
  return isAudited ? "runs in every check of the node" : "runs whenever this resource changes";
}

function checksOf({ spec }: DeclaredResource): readonly ReviewableScript[] {
  return (resourceType(spec.type).scripts?.runs(spec) ?? []).filter(
    ({ step }) =>
      step === "health" ||
      Object.keys(resourceType(spec.type).scripts?.auditChecks?.(spec) ?? {}).length > 0 ||
      step === "validate",
  );
}
