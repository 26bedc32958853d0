import { isRestartUnit } from "../../model/restart-unit.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { DrainedNode } from "../waves/availability.ts";
import { auditCommand } from "./authority.ts";
/** Says why a node is out of service, and what puts it back. */
export interface DrainCause {
  readonly node: string;
  /** The run that took the node out, and when. */
  readonly runId: string;
  readonly since: string;
  readonly detail: string;
  /** The next step, or an empty string if the node waits for a load balancer that is marked down. */
  readonly hint: string;
}

export function drainCause(drained: DrainedNode, { heartbeats }: Pick<ObservedState, "heartbeats">): DrainCause {
  const { node, role, servedRole, hosts, idleHosts, isOut, hasFailed, markers } = drained;
  const [{ unit, run_id: runId, at: since }] = markers;
  const cause = { node, runId, since };
  const start = `out of service since ${isRestartUnit(unit) ? "" : "a change of "}${unit}`;
  // A run can put the node back only through a load balancer that answers.
  const silent = hosts.find(
    (host) => !idleHosts.includes(host) && (heartbeats.get(host)?.failing_since ?? null) !== null,
  );
  if (hasFailed && isOut && silent === undefined) {
    const hint = `correct drain.in of ${unitOfOwner(servedRole)} or the load balancer, then rollcall reconcile`;
    return {
      ...cause,
      detail: `${start}; drain.in of ${unitOfOwner(role)} failed, and every run tries it again`,
      hint,
    };
  }
  const idle = idleHosts.length === 0 ? "" : ` and ${idleHosts.join(", ")} is no longer marked down`;
  const hint = silent !== undefined ? auditCommand(silent) : isOut || idle === "" ? "rollcall reconcile" : "";
  return { ...cause, detail: `${start}; a run puts it back once it is healthy${idle}`, hint };
}
