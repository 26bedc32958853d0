import type { PlannedItem } from "../../../model/document/plan-document.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { containerCommands, type PlannedContainer, plannedContainers } from "../../../model/node/planned-container.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import { hasReason, isCausedBySecretChange, type RecordedItem } from "../../../observed/recorded-items.ts";
import {
  describeRecordedDrift,
  describeTriggers,
  detailField,
  idField,
  irreversibleField,
  itemKind,
  NEW_SECRET_VALUE,
  NOT_TAKEN_OVER,
  possibleRestarts,
  whyNoAction,
} from "../../../plan/document/planned-item.ts";
import type { DeclaredResource, ResourceFinding } from "../../../resources/contract.ts";
import { mayLockOut } from "../../../resources/may-lock-out.ts";

const LEFT = "left so by the last change, which did not succeed";
const NOT_APPLIED = "differs on the node, where it has not been applied yet";

/** What is recorded of a role on a node. */
interface RecordedRole {
  readonly drift: readonly RecordedItem[];
  /** Whether an unfinished change has caused that drift. */
  readonly halfway: boolean;
  /** Whether the node was compared with the very version that is about to be its first, so that the drift is that change. */
  readonly isFirst: boolean;
}

/** Returns what has caused recorded drift, or null if someone has changed the node. */
export function whyNotManual(item: RecordedItem, { halfway, isFirst, drift }: RecordedRole): string | null {
  if (isCausedBySecretChange(item, drift)) return NEW_SECRET_VALUE;
  if (halfway) return LEFT;
  const runsOtherImage = containersOf(item).some(({ from }) => from !== undefined);
  if (hasReason(item, "adopted") && !runsOtherImage) return NOT_TAKEN_OVER;
  return isFirst ? NOT_APPLIED : null;
}

/**
 * Builds a planned item from recorded drift that simulation cannot reproduce, such as the state of a service. `now` is
 * the current declaration.
 */
export function itemFromReport(
  item: RecordedItem,
  now: DeclaredResource,
  recorded: RecordedRole,
  facts: NodeFacts,
): PlannedItem {
  const { role, resource, declared, action_to_apply, severity } = item;
  const { reasons: _reasons, ...params } = action_to_apply.params ?? {};
  const reasons = recordedReasons(item);
  const otherCause = whyNotManual(item, recorded);
  const cause = otherCause ?? describeRecordedDrift(resource.type);
  const finding: ResourceFinding = { verb: action_to_apply.verb, severity, reasons, params };

  return {
    role,
    resource: resourceName(resource, declared),
    ...idField(now),
    type: resource.type,
    kind: itemKind(finding, resource.type, false),
    verb: finding.verb,
    ...detailField(now, finding),
    ...possibleRestarts(now, finding),
    params,
    runs:
      typeof params.run === "string"
        ? [{ step: "apply", text: params.run, as: "root" }]
        : [...containerCommands({ params })],
    severity,
    reasons,
    basis: otherCause === null ? "audit" : "desired",
    why: finding.verb === "noop" ? whyNoAction(finding) : (describeTriggers(finding) ?? cause),
    guarded: mayLockOut(now),
    // The report may be about an earlier declaration, and a resource that is now absent has no content to write.
    ...(finding.verb === "run" || finding.verb === "remove"
      ? irreversibleField({ resource: now, finding }, facts)
      : {}),
    content: null,
  };
}

export function recordedReasons({ action_to_apply: { params } }: RecordedItem): string[] {
  return Array.isArray(params?.reasons) ? params.reasons.map(String).filter((reason) => reason !== "") : [];
}

/**
 * Returns whether a failed change, as `recorded` after it, had reached none of the containers of this item. They still
 * have the version before it, so its revert leaves them alone.
 */
export function wasNeverDeployed(item: RecordedItem, recorded: RecordedItem | undefined): boolean {
  const waiting = containersOf(recorded).filter(({ reason }) => reason === "image" || reason === "definition");
  const planned = containersOf(item);
  return (
    planned.length > 0 && planned.every(({ service }) => waiting.some((container) => container.service === service))
  );
}

function containersOf(item: RecordedItem | undefined): readonly PlannedContainer[] {
  return plannedContainers({ params: item?.action_to_apply.params ?? {} });
}
