import { afterRepairOf, withLead } from "../../model/combine-advice.ts";
import { type Advice, RECONCILE } from "../../model/next-step.ts";
import type { DrainFailure } from "../../model/node/failure-cause.ts";
import { isActionUnit } from "../../model/operator-action.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { asReportedFields } from "../../simulation/from-report.ts";
import type { DrainedNode } from "../waves/availability.ts";
import { hasFailedReboot } from "../waves/drain-record.ts";
import { auditAdvice } from "./authority.ts";
import { repairStep } from "./repair-step.ts";

/** Says why a node is out of service, and what puts it back. */
export interface DrainCause {
  readonly node: string;
  /** The run that took the node out, and when. */
  readonly runId: string;
  readonly since: string;
  readonly detail: string;
  /** The next step, or none if the node waits for a correction, or for a load balancer that is marked down. */
  readonly advice: Advice;
}

interface RoleSituation {
  /** Whether main has another `drain.in`, which no run has tried on the node yet. */
  readonly isCorrected: boolean;
  /** The command that lifts a hold on the role's changes and repairs, if there is one. */
  readonly unblock: Advice | undefined;
}

export function drainCause(
  drained: DrainedNode,
  observedState: ObservedState,
  { isCorrected, unblock }: RoleSituation,
): DrainCause {
  const { heartbeats, reports, states } = observedState;
  const { node, role, servedRole, hosts, idleHosts, isOut, hasFailed, wasDown, markers } = drained;
  const [{ unit, run_id: runId, at: since }] = markers;
  const cause = { node, runId, since };

  const start = `out of service since ${wasDown ? "it was marked down" : describeChange(unit)}`;
  const isUnreachable = (name: string): boolean => (heartbeats.get(name)?.failing_since ?? null) !== null;
  const isBroken = ({ role: own, resource, observed }: RecordedItem): boolean =>
    own === servedRole && (isHealthCheck(resource) || asReportedFields(observed).active === false);
  const needsRepair = isUnreachable(node) || reports.get(node)?.items.some(isBroken) === true;

  // A run can put the node back only through a load balancer that answers.
  const silent = hosts.find((host) => !idleHosts.includes(host) && isUnreachable(host));
  if (hasFailed && isOut && silent === undefined) {
    const failed = `${start}; drain.in of ${unitOfOwner(role)} failed`;
    if (isCorrected)
      return { ...cause, detail: `${failed}, and its correction on main waits like any change`, advice: [] };
    const advice = withLead(`${correctDrainStep({ direction: "in", role: servedRole })}, then `, [RECONCILE]);
    return { ...cause, detail: `${failed}, and every run tries it again`, advice };
  }

  const idle = idleHosts.length === 0 ? "" : ` and ${idleHosts.join(", ")} is no longer marked down`;
  const differences = reports.get(node)?.items.filter((item) => item.role === servedRole) ?? [];
  const hasLost = hasFailedReboot(observedState, node) && differences.length > 0;

  const own = states.get(node)?.markers.find((marker) => marker.unit === unitOfOwner(servedRole));
  const isReplaced = own !== undefined && own.machine_id !== states.get(node)?.machine_id;
  const command: Advice = [hasLost ? repairStep({ do: "apply", nodes: [node] }, differences) : RECONCILE];
  const resume = hasLost || isReplaced ? (unblock ?? command) : command;
  const run = needsRepair ? afterRepairOf(node, resume) : resume;
  const advice = silent !== undefined ? auditAdvice(silent) : isOut || idle === "" ? run : [];
  const current = wasDown ? " and has what its stage runs" : "";
  return { ...cause, detail: `${start}; a run puts it back once it is healthy${current}${idle}`, advice };
}

function describeChange(unit: DrainedNode["markers"][number]["unit"]): string {
  return isActionUnit(unit) ? unit : `a change of ${unit}`;
}

export function correctDrainStep({ direction, role }: Pick<DrainFailure, "direction" | "role">): string {
  return `correct drain.${direction} of ${unitOfOwner(role)} or the load balancer`;
}
