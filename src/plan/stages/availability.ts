import type { DesiredState, Node, Role } from "../../desired/desired-state.ts";
import { selectorMatchesNode } from "../../desired/selectors.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { cached } from "../../kit/cached.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { ownerOf, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { Unit } from "../../units/contract.ts";
import { declarationsOf } from "../../units/index.ts";
import { recordedDrainHosts } from "./drain-record.ts";

/** Determines which roles a change interrupts on a node, and which nodes of those roles are out of service. */
export class Availability {
  readonly #state: DesiredState;
  readonly #observedState: ObservedState;
  readonly #roles: readonly Role[];
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #disturbed = new Map<string, readonly Role[]>();
  readonly #hosts = new Map<string, readonly string[]>();

  constructor(state: DesiredState, observedState: ObservedState) {
    this.#state = state;
    this.#observedState = observedState;
    this.#roles = [...state.roles.values()].filter(
      ({ mode, drain, rollout }) => mode === "enforce" && (drain !== undefined || rollout.maxUnavailable !== undefined),
    );
    this.#nodes = new Map(this.#roles.length === 0 ? [] : state.nodes.map((node) => [node.name, node]));
  }

  /**
   * Returns the roles with `drain` or `max_unavailable` that this unit may interrupt on a node. A first install
   * interrupts nothing.
   */
  disturbed(unit: Unit, node: string): readonly Role[] {
    const roles = cached(this.#disturbed, unit.id, () =>
      this.#roles.filter((role) => mayInterrupt(unit, role, this.#state)),
    );
    return roles.filter(({ name }) => this.#serves(name, node));
  }

  drained(unit: Unit, node: string): readonly Role[] {
    return this.disturbed(unit, node).filter(({ drain }) => drain !== undefined);
  }

  /** Returns all nodes that share a `max_unavailable` budget with the given nodes. */
  peers(unit: Unit, nodes: readonly string[]): readonly string[] {
    const roles = [...new Set(nodes.flatMap((node) => this.disturbed(unit, node)))].filter(
      ({ rollout }) => rollout.maxUnavailable !== undefined,
    );
    return [...this.#nodes.values()]
      .filter(({ name, down }) => down === null && roles.some((role) => this.#serves(role.name, name)))
      .map(({ name }) => name);
  }

  /** Returns the nodes that run a role's drain commands for this node, preferring those in the same stage. */
  hosts({ name, drain }: Role, node: string): readonly string[] {
    const on = drain?.on ?? [];
    if (on.length === 0) return [node];
    return cached(this.#hosts, `${name} ${this.#stageOf(node)}`, () => {
      const fitting = this.#state.nodes.filter((host) =>
        on.every((selector) => selectorMatchesNode(selector, host, this.#state.roles)),
      );
      const near = fitting.filter((host) => this.#stageOf(host.name) === this.#stageOf(node));
      // A balancer that is marked down or not installed yet sends no requests.
      const isWorking = (host: Node): boolean =>
        host.down === null && !host.inactive && on.every((selector) => !this.#awaitsInstall(selector, host));
      return (near.length > 0 ? near : fitting).filter(isWorking).map((host) => host.name);
    });
  }

  /** Returns a role's nodes in the stage of `node` that are drained, unhealthy or unreachable. */
  unavailable({ name }: Role, node: string): readonly string[] {
    const isOut = (other: string): boolean =>
      this.#isDrained(name, other) ||
      unhealthyRoles(this.#observedState, other).includes(name) ||
      this.#isUnreachable(other);
    return [...this.#nodes.keys()].filter(
      (other) => this.#serves(name, other) && this.#stageOf(other) === this.#stageOf(node) && isOut(other),
    );
  }

  /** A node is in service again once only load balancers that send no requests have it drained. */
  #isDrained(role: string, node: string): boolean {
    const markers = this.#observedState.states.get(node)?.markers ?? [];
    const hosts = recordedDrainHosts(markers, role).flatMap((host) => this.#nodes.get(host) ?? []);
    return (
      markers.some(({ drained }) => drained?.includes(role)) ||
      hosts.some(({ down, inactive }) => down === null && !inactive)
    );
  }

  /** A node that is marked as down or disabled does not count, because the operator has accepted the lower capacity. */
  #isUnreachable(name: string): boolean {
    const node = this.#nodes.get(name);
    return (
      node?.down === null &&
      !node.inactive &&
      (this.#observedState.heartbeats.get(name)?.failing_since ?? null) !== null
    );
  }

  #awaitsInstall(selector: string, host: Node): boolean {
    const role = this.#state.roles.get(ownerOf(selector));
    return (
      selector.includes(":") &&
      role?.mode === "enforce" &&
      !this.#serves(role.name, host.name) &&
      !host.claims.some(({ unit }) => unit === selector)
    );
  }

  #serves(role: string, node: string): boolean {
    const marker = this.#markerOf(role, node);
    return marker !== undefined && marker.proved !== null && marker.result !== "released";
  }

  #markerOf(role: string, node: string): Marker | undefined {
    return this.#observedState.states.get(node)?.markers.find(({ unit }) => unit === unitOfOwner(role));
  }

  #stageOf(name: string): number {
    const node = this.#nodes.get(name);
    return node === undefined ? 0 : stageOf(node, this.#state.fleet.stages, this.#state.roles);
  }
}

/**
 * Returns a node's roles with a failing health check. Only checks that passed before count, since a new one may need
 * the change.
 */
export function unhealthyRoles({ reports, states }: ObservedState, node: string): readonly string[] {
  const failing = reports.get(node)?.items.filter(({ resource }) => isHealthCheck(resource)) ?? [];
  return failing.flatMap(({ role, resource }) => {
    const marker = states.get(node)?.markers.find(({ unit }) => unit === unitOfOwner(role));
    return marker?.proved?.resources.some(({ id }) => id === resource.id) ? role : [];
  });
}

export function drainedNodes({ states }: Pick<ObservedState, "states">): ReadonlySet<string> {
  return new Set(
    [...states].flatMap(([node, { markers }]) => (markers.some(({ drained }) => drained !== undefined) ? node : [])),
  );
}

/**
 * Returns whether a unit may interrupt a role. That holds for the role itself, any parcel, anything that may reboot,
 * and a role that restarts its services or writes their files.
 */
export function mayInterrupt(unit: Unit, role: Role, state: DesiredState): boolean {
  const owner = unit.restart?.role ?? ownerOf(unit.id);
  if (owner === role.name || !unit.repeats || unit.reboot !== "never") return true;
  const services = role.resources.flatMap(({ spec }) => resourceType(spec.type).unit?.(spec).name ?? []);
  const isUnitFile = (path: string | null): boolean => services.some((name) => path?.includes(`/${name}`));
  const unitFiles = role.resources
    .flatMap((one) =>
      one.content !== null && isUnitFile(declaredPath(one)) ? new TextDecoder().decode(one.content.bytes()) : [],
    )
    .join("\n");
  return (declarationsOf(state).get(owner)?.resources ?? []).some((resource) => {
    const { spec } = resource;
    const path = declaredPath(resource);
    const named = [...(spec.restarts ?? []), ...(spec.reloads ?? []), resourceType(spec.type).unit?.(spec).name];
    return (
      resourceType(spec.type).hasUnknownEffects === true ||
      services.some((name) => named.includes(name)) ||
      isUnitFile(path) ||
      (path !== null && unitFiles.includes(`${path}\n`))
    );
  });
}
