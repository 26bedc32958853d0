import { rolloutId } from "../../model/unit.ts";
import { describeRoleRollback } from "../../plan/rollback/role-rollback.ts";
import type { LoggedRollback } from "../../plan/rollback/rollback-log.ts";
import type { Notification } from "../../plan/rollout/notifications.ts";

export function rollbackNotification(
  rollback: LoggedRollback,
  phase: "initiated" | "completed",
  now: Date,
): Notification {
  const { unit, log, request } = rollback;
  const rollout = rolloutId(unit, log);
  const type = `rollcall.rollout.rollback_${phase}` as const;
  const nodes = request.pins.filter(({ from }) => from !== null).length;
  const progress =
    phase === "completed" ? { state: "rolled_back", succeeded: nodes } : { state: "running", succeeded: 0 };
  const { run_id, actor, seq } = request;

  return {
    id: `${rollout}/${seq}/${type}`,
    type,
    subject: rollout,
    time: now.toISOString(),
    data: { rollout, unit, run_id, actor, reason: describeRoleRollback(rollback), nodes, failed: 0, ...progress },
  };
}
