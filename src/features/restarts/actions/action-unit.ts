import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { type ActionName, actionUnitId } from "../../../model/operator-action.ts";
import type { ActionUnit } from "../../../units/contract.ts";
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
): ActionUnit {
  const own = role === null ? undefined : roles.get(role)?.rollout;
  return {
    id: actionUnitId(name, role),
    kind: "action",
    action: name,
    role,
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
    rollback: null,
    notes: [],
    onFailure: "print",
    confirmWaitMs: fleet.defaults.confirmWaitMs,
    reboot: name === "reboot" ? "if-needed" : "never",
    targets: nodes.map((node) => unitTarget(node, "converge", digest)),
    requires: [],
  };
}
