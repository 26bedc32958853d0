import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { type ActionName, actionUnitId } from "../../../model/operator-action.ts";
import { CONTINUOUS_UNIT_DEFAULTS } from "../../../units/continuous-unit-defaults.ts";
import type { Unit } from "../../../units/contract.ts";
import { unitTarget } from "../../../units/unit-target.ts";

/**
 * Builds the unit that stands for an action on these nodes. It has a canary even if the role
 * is declared safe, since that describes the role's changes and not an interruption.
 */
export function buildActionUnit(
  { name, role, interrupts }: { readonly name: ActionName; readonly role: string | null; readonly interrupts: boolean },
  digest: string,
  nodes: readonly Node[],
  { fleet, roles }: DesiredState,
): Unit {
  const own = role === null ? undefined : roles.get(role)?.rollout;
  return {
    ...CONTINUOUS_UNIT_DEFAULTS,
    id: actionUnitId(name, role),
    kind: "role",
    title: `${name.charAt(0).toUpperCase()}${name.slice(1)}${role === null ? "" : ` of ${role}`}`,
    version: null,
    digest,
    spec: digest,
    secrets: [],
    enforced: true,
    risk: "risky",
    strategy: "waves",
    policy: { canary: own?.canary ?? null, concurrent: false, failureThreshold: 0 },
    pace: { parallel: own?.parallel ?? fleet.rollout.parallel, interrupts, hours: null },
    confirmWaitMs: fleet.defaults.confirmWaitMs,
    reboot: name === "reboot" ? "if-needed" : "never",
    action: { name, role },
    targets: nodes.map((node) => unitTarget(node, "converge", digest)),
    requires: [],
  };
}
