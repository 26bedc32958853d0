import type { PlannedItem } from "../../model/document/plan-document.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { resourceName } from "../../model/node/resource-name.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import type { DeclaredResource, ResourceFinding } from "../../resources/contract.ts";
import { mayLockOut } from "../../resources/may-lock-out.ts";
import { describeRecordedDrift, detailField, idField, irreversibleField, itemKind } from "./planned-item.ts";

const LEFT = "left so by the last change, which did not succeed";

/**
 * Builds a planned item from recorded drift that simulation cannot reproduce, such as the state of a service. `now` is
 * the current declaration, and `halfway` means that an unfinished change caused the drift.
 */
export function itemFromReport(
  { role, resource, declared, action_to_apply, severity }: RecordedItem,
  now: DeclaredResource,
  halfway: boolean,
  facts: NodeFacts,
): PlannedItem {
  const { reasons: written, ...params } = action_to_apply.params ?? {};
  const reasons = Array.isArray(written) ? written.map(String).filter((reason) => reason !== "") : [];
  const finding: ResourceFinding = { verb: action_to_apply.verb, severity, reasons, params };
  return {
    role,
    resource: resourceName(resource, declared),
    ...idField(now),
    type: resource.type,
    kind: itemKind(finding, resource.type, false),
    verb: finding.verb,
    ...detailField(now, finding),
    params,
    runs: typeof params.run === "string" ? [{ step: "apply", text: params.run, as: "root" }] : [],
    severity,
    reasons,
    basis: halfway ? "desired" : "audit",
    why:
      finding.verb === "noop" ? "cannot be applied as declared" : halfway ? LEFT : describeRecordedDrift(resource.type),
    guarded: mayLockOut(now),
    // The report may be about an earlier declaration, and a resource that is now absent has no content to write.
    ...(finding.verb === "run" || finding.verb === "remove"
      ? irreversibleField({ resource: now, finding }, facts)
      : {}),
    content: null,
  };
}
