import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { restartUnitId } from "../../model/restart-unit.ts";
import { CONTINUOUS_UNIT_DEFAULTS } from "../../units/continuous-unit-defaults.ts";
import type { Unit } from "../../units/contract.ts";
import { unitTarget } from "../../units/unit-target.ts";

/**
 * Builds the unit that restarts a role on these nodes, or reboots them if `role` is null. It has a canary even if the role
 * is declared safe, since that describes the role's changes and not an interruption.
 */
export function buildRestartUnit(
  role: string | null,
  digest: string,
  nodes: readonly Node[],
  { fleet, roles }: DesiredState,
): Unit {
  const own = role === null ? undefined : roles.get(role)?.rollout;
  return {
    ...CONTINUOUS_UNIT_DEFAULTS,
    id: restartUnitId(role),
    kind: "role",
    title: role === null ? "Reboot" : `Restart of ${role}`,
    version: null,
    digest,
    spec: digest,
    secrets: [],
    enforced: true,
    risk: "risky",
    strategy: "waves",
    policy: { canary: own?.canary ?? null, concurrent: false, failureThreshold: 0 },
    pace: { parallel: own?.parallel ?? fleet.rollout.parallel, interrupts: true, hours: null },
    confirmWaitMs: fleet.defaults.confirmWaitMs,
    reboot: role === null ? "if-needed" : "never",
    restart: { role },
    targets: nodes.map((node) => unitTarget(node, "converge", digest)),
    requires: [],
  };
}
