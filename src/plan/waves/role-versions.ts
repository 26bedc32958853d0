import type { DesiredState, Node, Role } from "../../desired/desired-state.ts";
import { roleNamesOf } from "../../desired/roles/roles-of.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { Marker, Proof } from "../../model/observed/marker.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isServiceType } from "../../resources/declared-services.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import { assignmentsOf } from "../../units/index.ts";
import { isExpectedToGo } from "../leftovers/open-leftovers.ts";
import { wholeReleaseOn } from "../record/release-on.ts";

/** The keys of a role that keep it available during a change. They are in no node's digest. */
export type AvailabilityRules = Pick<Role, "drain"> & { readonly rollout: Pick<Role["rollout"], "maxUnavailable"> };

export function hasRules(role: AvailabilityRules | undefined): boolean {
  return role?.drain !== undefined || role?.rollout.maxUnavailable !== undefined;
}

export function haveSameRules(one: AvailabilityRules | undefined, other: AvailabilityRules | undefined): boolean {
  return rulesKey(one) === rulesKey(other);
}

/** Returns a text that is equal for equal rules. */
export function rulesKey(role: AvailabilityRules | null | undefined): string {
  return stableJson([role?.drain ?? 0, role?.rollout.maxUnavailable ?? 0]);
}

/** Returns whether a node was verified with another `drain` or `max_unavailable` than main declares. */
export function hasOtherRules({ earlierRoles }: DesiredState, proof: Proof | null | undefined): boolean {
  return proof != null && earlierRoles?.get(proof.unit_digest) != null;
}

/** Returns the rollout to which a node's unfinished visit belongs, or null if the visit has finished. */
export function attemptedVersion(
  node: string,
  { unit, result, run_id }: Marker,
  { rollouts }: Pick<ObservedState, "rollouts">,
): { readonly digest: string; readonly commit: string | null } | null {
  if (result !== "begun" && result !== "differs") return null;
  for (const [id, events] of rollouts) {
    if (!id.startsWith(`${unit}@`)) continue;
    if (events.some((event) => event.event === "node-started" && event.node === node && event.run_id === run_id))
      return events.findLast((event) => event.event === "created") ?? null;
  }
  return null;
}

/** Finds the version of a role whose rules are in force on a node. It may be one that main has replaced or deleted. */
export class RoleVersions {
  /** The names of the roles that have rules in any version. */
  readonly names: readonly string[];
  readonly #state: DesiredState;
  readonly #observedState: ObservedState;

  constructor(state: DesiredState, observedState: ObservedState) {
    this.#state = state;
    this.#observedState = observedState;
    const all = [...state.roles.values(), ...(state.earlierRoles?.values() ?? [])];
    this.names = [...new Set(all.flatMap((role) => (role?.mode === "enforce" && hasRules(role) ? role.name : [])))];
  }

  /** Returns the version with this digest, or main's if that has the same rules. */
  version(name: string, digest: string | undefined): Role | undefined {
    return this.#state.earlierRoles?.get(digest ?? "") ?? this.#state.roles.get(name);
  }

  /** Returns the version that the node has, also if it has failed and stayed. */
  running(name: string, node: string): Role | undefined {
    const marker = this.markerOf(name, node);
    return this.version(name, marker && wholeReleaseOn(node, marker, this.#observedState)?.unit_digest);
  }

  /** Returns the version that was last verified on the node. */
  verified(name: string, node: string): Role | undefined {
    return this.version(name, this.markerOf(name, node)?.proved?.unit_digest);
  }

  /** Returns the version of an unfinished visit to the node, if there is one. */
  attempted(name: string, node: string): Role | undefined {
    const marker = this.markerOf(name, node);
    const attempt = marker && attemptedVersion(node, marker, this.#observedState);
    return attempt ? this.version(name, attempt.digest) : undefined;
  }

  /** Returns whether the node waits for a change, and the commit of the version that it runs cannot be read. */
  isUnreadable(name: string, node: string): boolean {
    return this.#state.earlierRoles?.get(this.markerOf(name, node)?.proved?.unit_digest ?? "") === null;
  }

  /** Returns whether the role has been verified on the node, and has been neither released nor replaced since. */
  isInstalled(name: string, node: Node): boolean {
    return this.#isVerified(name, node.name) && this.successor(name, node) === null;
  }

  isAssigned(name: string, node: Node): boolean {
    return roleNamesOf(node, this.#state.roles).includes(name);
  }

  /**
   * Returns the role that has taken the place of one which the node is leaving, as after a rename. It runs one of the
   * same services, or leaves the load balancer by the same command.
   */
  successor(name: string, node: Node): string | null {
    if (this.isAssigned(name, node)) return null;
    const services = new Set(this.#servicesOf(name, node.name));
    const out = this.running(name, node.name)?.drain?.out;
    const takesOver = (other: string): boolean =>
      this.#servicesOf(other, node.name).some((id) => services.has(id)) ||
      (out !== undefined && this.running(other, node.name)?.drain?.out === out);
    const installed = roleNamesOf(node, this.#state.roles).filter((other) => this.#isVerified(other, node.name));
    return installed.find(takesOver) ?? null;
  }

  /** Returns whether a role that the node gets before it releases this one will be its successor. */
  awaitsSuccessor(name: string, node: Node): boolean {
    const services = new Set(this.#servicesOf(name, node.name));
    const out = this.running(name, node.name)?.drain?.out;

    return assignmentsOf(node, this.#state).some((other) => {
      const isDeclined = node.declines.some(({ unit }) => unit === other.unit);
      const hasSameDrain = out !== undefined && this.#state.roles.get(other.name)?.drain?.out === out;
      return !isDeclined && (hasSameDrain || other.resources.some(({ spec }) => services.has(spec.id)));
    });
  }

  /** Returns whether main has deleted the role, and its release leaves the node as it is. */
  isOnlyForgotten(name: string, node: string): boolean {
    const resources = this.markerOf(name, node)?.proved?.resources ?? [];
    const state = this.#state;
    const declared = nodeIn(state, node) ?? { leftovers: {} };
    return (
      !state.roles.has(name) &&
      !resources.some((resource) => isExpectedToGo(resource, unitOfOwner(name), declared, state))
    );
  }

  markerOf(name: string, node: string): Marker | undefined {
    const id = unitOfOwner(name);
    return this.#observedState.states.get(node)?.markers.find(({ unit }) => unit === id);
  }

  #isVerified(name: string, node: string): boolean {
    const marker = this.markerOf(name, node);
    return marker !== undefined && marker.proved !== null && marker.result !== "released";
  }

  #servicesOf(name: string, node: string): readonly string[] {
    const resources = this.markerOf(name, node)?.proved?.resources ?? [];
    return resources.filter(({ type }) => isServiceType(type)).map(({ id }) => id);
  }
}
