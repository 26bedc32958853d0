import { type DesiredState, isRendered, type Node } from "../../desired/desired-state.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isServiceType, startedServices } from "../../resources/declared-services.ts";
import { asReportedFields } from "../../simulation/from-report.ts";
import { roleOnNode } from "../../units/role.ts";
import { isExpectedToGo } from "../leftovers/open-leftovers.ts";

/**
 * Returns whether a role with `first_install: together` would take over a service that is already active on a node, as
 * after `mode: observe` or a release. Such a node belongs to a running cluster, and must be changed like one.
 */
export function isAlreadyRunning(
  name: string,
  node: Node,
  state: DesiredState,
  { states, reports }: Pick<ObservedState, "states" | "reports">,
): boolean {
  const role = state.roles.get(name);
  if (role?.rollout.firstInstall === undefined || !node.roles.includes(name)) return false;

  const unit = unitOfOwner(name);
  const marker = states.get(node.name)?.markers.find((candidate) => candidate.unit === unit);
  // A service that an unfinished first install has started may still lack its quorum.
  if (marker !== undefined && marker.result !== "released") return false;

  const report = reports.get(node.name);
  if (report?.digests[unit] === undefined) {
    const left = marker?.proved?.resources.filter((resource) => !isExpectedToGo(resource, unit, node, state)) ?? [];
    return left.some(({ type }) => isServiceType(type));
  }

  const inactive = report.items.filter((item) => item.role === name && asReportedFields(item.observed).active !== true);
  const own = roleOnNode(role, node);
  return isRendered(own) && startedServices(own).some(({ id }) => !inactive.some((item) => item.resource.id === id));
}
