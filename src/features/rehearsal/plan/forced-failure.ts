import { type DesiredState, isRendered, type Role } from "../../../desired/desired-state.ts";
import type { Parcel } from "../../../desired/parcels/parcel.ts";
import { parseUnit } from "../../../model/unit.ts";
import { resourceType } from "../../../resources/index.ts";
import { roleOnNode } from "../../../units/role.ts";

const FAILING_CHECK = "test -e /run/rollcall-rehearsal-forces-a-rollback";

/** A failing health check would be retried until its timeout. A command that has no effect fails the visit at once. */
const FAILING_COMMAND = { type: "command", id: "forced-failure", run: "true", undo: "true", unless: FAILING_CHECK };

/**
 * Returns the fleet with a check that makes the unit fail on these nodes after all its steps, so that its real rollback
 * runs. Returns null for a unit that declares no rollback.
 */
export function withForcedFailure(state: DesiredState, unit: string, nodes: readonly string[]): DesiredState | null {
  const { kind, name = "" } = parseUnit(unit) ?? {};
  const role = kind === "role" ? state.roles.get(name) : undefined;
  if (role !== undefined)
    return { ...state, roles: new Map([...state.roles, [name, failingRole(role, nodes, state)]]) };
  const parcel = kind === "parcel" ? state.parcels.get(name) : undefined;
  const failing = parcel && failingParcel(parcel);
  return failing ? { ...state, parcels: new Map([...state.parcels, [name, failing]]) } : null;
}

function failingRole(role: Role, failing: readonly string[], state: DesiredState): Role {
  if (!isRendered(role)) return role;

  // Without a drain or a limit, all nodes fail in one wave, before the first failure stops the rollout.
  const { maxUnavailable: _limit, ...declared } = role.rollout;
  const settings = {
    drain: undefined,
    rollout: { ...declared, onFailure: "rollback" },
  } as const;

  const check = { role: role.name, spec: resourceType("command").schema.parse(FAILING_COMMAND), content: null };
  const variants = state.nodes.map((node): [string, Role] => {
    const variant = roleOnNode(role, node);
    if (!failing.includes(node.name) || !isRendered(variant)) return [node.name, variant];
    return [node.name, { ...variant, ...settings, resources: [...variant.resources, check] }];
  });
  return { ...role, ...settings, byNode: new Map(variants) };
}

function failingParcel(parcel: Parcel): Parcel | null {
  const { change } = parcel;
  if (change.kind !== "command" || change.rollback === null) return null;
  return { ...parcel, change: { ...change, verify: FAILING_CHECK, onFailure: "rollback" } };
}
