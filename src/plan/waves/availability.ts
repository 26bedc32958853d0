import type { DesiredState, Node, Role } from "../../desired/desired-state.ts";
import { selectorMatchesNode } from "../../desired/selectors.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { cached } from "../../kit/cached.ts";
import { ownerOf, parseUnit, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Unit } from "../../units/contract.ts";
import { isMarkedDown } from "../status/down-verdict.ts";
import { isAlreadyRunning } from "./already-running.ts";
import { drainsNode, preferStage } from "./drain-hosts.ts";
import { type DrainRecord, readDrainRecords } from "./drain-record.ts";
import { hasLiveRestore, interruptedStacks, mayRestartEngine } from "./engine-restarts.ts";
import { mayInterrupt } from "./may-interrupt.ts";
import { hasRules, RoleVersions } from "./role-versions.ts";

/** A node that a run has taken out of service and not put back everywhere. */
export interface DrainedNode extends DrainRecord {
  readonly node: string;
  /** The role that the node serves now. It differs from `role` after a rename. */
  readonly servedRole: string;
  /** The recorded load balancers that are marked down or disabled. They send no requests, and run `in` later. */
  readonly idleHosts: readonly string[];
}

/** A node that is marked down, and still in these load balancers. */
export interface BalancedDownNode {
  readonly node: Node;
  readonly role: Role;
  readonly hosts: readonly string[];
  readonly hasSubstitute: boolean;
}

interface Capacity {
  readonly members: number;
  readonly live: readonly string[];
}

/** Determines which roles a change interrupts on a node, and which nodes of those roles are out of service. */
export class Availability {
  readonly versions: RoleVersions;
  readonly #state: DesiredState;
  readonly #observedState: ObservedState;
  readonly #now: Date;
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #interrupts = new Map<string, boolean>();
  readonly #outdated = new Map<string, boolean>();
  readonly #hosts = new Map<string, readonly string[]>();
  readonly #capacities = new Map<string, Capacity>();
  readonly #stages = new Map<string, number>();
  #drainedNodes: readonly DrainedNode[] | undefined;

  constructor(state: DesiredState, observedState: ObservedState, now: Date) {
    this.versions = new RoleVersions(state, observedState);
    this.#state = state;
    this.#observedState = observedState;
    this.#now = now;
    this.#nodes = new Map(this.versions.names.length === 0 ? [] : state.nodes.map((node) => [node.name, node]));
  }

  /**
   * Returns the roles with `drain` or `max_unavailable` that this unit may interrupt on a node, each in the version that
   * the node runs or is getting. A first install interrupts nothing.
   */
  disturbed(unit: Unit, name: string): readonly Role[] {
    const node = this.#nodes.get(name);
    if (node === undefined) return [];

    return this.versions.names.flatMap((roleName) => {
      const role = this.#serves(roleName, node) ? this.#versionInForce(unit, roleName, node) : undefined;
      if (role?.mode !== "enforce" || !hasRules(role)) return [];
      const key = `${unit.id} ${role.name} ${role.digest}`;
      if (cached(this.#interrupts, key, () => mayInterrupt(unit, role, this.#state))) return role;
      const restartsStack = (): boolean =>
        interruptedStacks(role, false).length > 0 && mayRestartEngine(unit, this.#state);
      if (!cached(this.#interrupts, `${key} engine`, restartsStack)) return [];
      return interruptedStacks(role, hasLiveRestore(node, this.#state, this.#observedState)).length > 0 ? role : [];
    });
  }

  drained(unit: Unit, node: string): readonly Role[] {
    const isSpared = (role: Role): boolean => isBalanced(role) && this.isLastLive(role.name, node);
    return this.disturbed(unit, node).filter((role) => this.#drains(role, node) && !isSpared(role));
  }

  /** Returns whether a role has other nodes in this node's stage, or behind its load balancers, and only this one serves. */
  isLastLive(role: string, node: string): boolean {
    return [this.#capacity(role, node), this.#balancedCapacity(role, node)].some(
      ({ members, live }) => members > 1 && live.length === 1 && live[0] === node,
    );
  }

  /** Returns whether a role is drained on other nodes, behind which it has only this one. */
  isOnlyBackend(role: Role, node: string): boolean {
    const isBalancedElsewhere = this.hosts(role, node).some((host) => host !== node);
    return isBalancedElsewhere && this.#balancedCapacity(role.name, node).members === 1;
  }

  /** Lists the roles for which nodes that are marked down are still in their load balancers, as long as another node serves. */
  listUndrainedDownNodes(): readonly BalancedDownNode[] {
    return this.listBalancedDownNodes().filter(({ hasSubstitute }) => hasSubstitute);
  }

  /** The same, whether or not another node serves. */
  listBalancedDownNodes(): readonly BalancedDownNode[] {
    const down = [...this.#nodes.values()].filter((node) => node.inactive === undefined && this.#isDown(node));

    return down.flatMap((node) =>
      this.versions.names.flatMap((name) => {
        const role = this.versions.isInstalled(name, node) ? this.versions.running(name, node.name) : undefined;
        if (role?.mode !== "enforce" || !isBalanced(role) || this.versions.isUnreadable(name, node.name)) return [];

        const isOut = this.drainsOf(node).some((drain) => drain.servedRole === name && drain.isOut);
        const hosts = isOut ? [] : this.hosts(role, node.name);
        // A node of an earlier stage may serve another site behind the same load balancer.
        const { live } = this.#balancedCapacity(name, node.name);
        const hasSubstitute = live.some((other) => this.#stageOf(other) >= this.#stageOf(node.name));
        return hosts.length > 0 ? { node, role, hosts, hasSubstitute } : [];
      }),
    );
  }

  /** The drains of the nodes that are marked down. */
  get drainedDownNodes(): readonly DrainedNode[] {
    return [...this.#nodes.values()].filter((node) => this.#isDown(node)).flatMap((node) => this.drainsOf(node));
  }

  /**
   * Returns the version whose commands a load balancer runs for a node. A balancer of a later stage has approved only the
   * version that the role's nodes run there.
   */
  approvedOn(host: string, role: Role, node: string): Role {
    const stage = this.#stageOf(host);
    if (stage <= this.#stageOf(node)) return role;

    const [near] = this.#capacity(role.name, host).live.concat(this.pool(role.name, host));
    return (near === undefined ? undefined : this.versions.verified(role.name, near)) ?? role;
  }

  #capacity(role: string, node: string): Capacity {
    const stage = this.#stageOf(node);
    return cached(this.#capacities, `${role} ${stage}`, () =>
      this.#countCapacity(role, (other) => this.#stageOf(other) === stage),
    );
  }

  /** Counts the nodes of all stages that are drained on a load balancer of this node. */
  #balancedCapacity(name: string, node: string): Capacity {
    const role = this.versions.running(name, node);
    if (role === undefined || !isBalanced(role)) return { members: 0, live: [] };

    const hosts = this.hosts(role, node);
    return cached(this.#capacities, `${name} ${role.digest} ${hosts}`, () =>
      this.#countCapacity(name, (other) => this.hosts(role, other).some((host) => hosts.includes(host))),
    );
  }

  #countCapacity(role: string, isMember: (node: string) => boolean): Capacity {
    const members = [...this.#nodes.values()].filter(
      (node) => node.inactive === undefined && this.#serves(role, node) && isMember(node.name),
    );
    const isOut = (name: string): boolean =>
      this.drainedNodes.some((drain) => drain.node === name && drain.servedRole === role && drain.isOut);
    const live = members.filter((node) => !this.#isDown(node) && !this.isFailing(role, node.name) && !isOut(node.name));
    return { members: members.length, live: live.map(({ name }) => name) };
  }

  /** Returns all nodes that share a `max_unavailable` budget or a load balancer with the given nodes. */
  peers(unit: Unit, nodes: readonly string[]): readonly string[] {
    const roles = [...new Set(nodes.flatMap((node) => this.disturbed(unit, node)))].filter(
      (role) => role.rollout.maxUnavailable !== undefined || isBalanced(role),
    );
    return [...this.#nodes.values()]
      .filter((node) => roles.some((role) => this.#serves(role.name, node)) && !this.#isDown(node))
      .map(({ name }) => name);
  }

  /** Returns the nodes that run a role's drain commands for this node, preferring those in the same stage. */
  hosts(role: Role, node: string): readonly string[] {
    if (role.drain?.only !== undefined && !this.#drains(role, node)) return [];
    if ((role.drain?.on ?? []).length === 0) return [node];
    return cached(this.#hosts, `${role.name} ${role.digest} ${this.#stageOf(node)}`, () => {
      // Main may have renamed what the selectors of an earlier version refer to.
      const candidates = [role, this.#state.roles.get(role.name)].map((role) => role?.drain?.on ?? []);
      const on = candidates.find((selectors) => this.#select(selectors).length > 0) ?? [];
      // A balancer that is not installed yet sends no requests.
      const isWorking = (host: Node): boolean =>
        !this.#isIdle(host) && on.every((selector) => !this.#awaitsInstall(selector, host));
      return preferStage(this.#select(on), this.#stageOf(node), this.#state)
        .filter((host) => isWorking(host) && this.approvedOn(host.name, role, node).drain !== undefined)
        .map((host) => host.name);
    });
  }

  /** Returns the nodes that serve a role in the stage of `node`. The operator has accepted the loss of idle ones. */
  pool(role: string, node: string): readonly string[] {
    const stage = this.#stageOf(node);
    return [...this.#nodes.values()]
      .filter((other) => this.#stageOf(other.name) === stage && this.#serves(role, other) && !this.#isIdle(other))
      .map(({ name }) => name);
  }

  /** Returns whether a node is unreachable, or fails a health check of the role. */
  isFailing(role: string, node: string): boolean {
    const isUnreachable = (this.#observedState.heartbeats.get(node)?.failing_since ?? null) !== null;
    return isUnreachable || unhealthyRoles(this.#observedState, node).includes(role);
  }

  /** The drains that are recorded for the nodes of the roster, except those that are marked down or disabled. */
  get drainedNodes(): readonly DrainedNode[] {
    if (this.#drainedNodes !== undefined) return this.#drainedNodes;
    const recorded = [...this.#observedState.states].filter(([, { markers }]) =>
      markers.some(({ drained }) => drained),
    );
    const names = new Set(recorded.map(([name]) => name));
    const nodes =
      names.size === 0 ? [] : this.#state.nodes.filter((node) => names.has(node.name) && !this.#isIdle(node));
    this.#drainedNodes = nodes.flatMap((node) => this.drainsOf(node));
    return this.#drainedNodes;
  }

  drainsOf(node: Node): readonly DrainedNode[] {
    const markers = this.#observedState.states.get(node.name)?.markers ?? [];
    return readDrainRecords(markers).map((record) => {
      const hosts = this.#state.nodes.filter(({ name }) => record.hosts.includes(name));
      const idleHosts = hosts.filter((host) => this.#isIdle(host)).map(({ name }) => name);
      return {
        ...record,
        node: node.name,
        servedRole: this.versions.successor(record.role, node) ?? record.role,
        hosts: hosts.map(({ name }) => name),
        idleHosts,
        isOut: record.isOut || idleHosts.length < hosts.length,
      };
    });
  }

  /**
   * Returns the nodes of a role that are out of service in the stage of `node` or in an earlier one. A later stage does
   * not count, because a correction has to pass the earlier ones to reach it.
   */
  outOfService(role: string, node: string): readonly string[] {
    return this.drainedNodes
      .filter((node) => node.isOut && !node.wasDown && (node.role === role || node.servedRole === role))
      .filter((drainedNode) => this.#stageOf(drainedNode.node) <= this.#stageOf(node))
      .map((drainedNode) => drainedNode.node);
  }

  #drains(role: Role, name: string): boolean {
    const node = this.#nodes.get(name);
    if (node === undefined) return false;
    if (drainsNode(role.drain, node, this.#state)) return true;

    // Main may have renamed what the selectors of an earlier version refer to.
    const isOutdated = cached(this.#outdated, `${role.name} ${role.digest}`, () =>
      (role.drain?.only ?? []).some((selector) => this.#select([selector]).length === 0),
    );
    return isOutdated && drainsNode(this.#state.roles.get(role.name)?.drain, node, this.#state);
  }

  #versionInForce({ id, digest }: Unit, name: string, node: Node): Role | undefined {
    const { versions } = this;
    if (id !== unitOfOwner(name)) return versions.running(name, node.name);
    const isRepair = versions.markerOf(name, node.name)?.proved?.unit_digest === digest;
    if (isRepair || versions.isAssigned(name, node)) return versions.version(name, digest);
    // A node that releases a role stays drained, which must not happen to a service that keeps running.
    const keepsServing = versions.isOnlyForgotten(name, node.name) || versions.awaitsSuccessor(name, node);
    return keepsServing ? undefined : versions.running(name, node.name);
  }

  #serves(name: string, node: Node): boolean {
    return this.versions.isInstalled(name, node) || isAlreadyRunning(name, node, this.#state, this.#observedState);
  }

  /** A load balancer still has its role while the removal or renaming of that role waits. */
  #select(selectors: readonly string[]): readonly Node[] {
    const fits = (selector: string, host: Node): boolean =>
      selectorMatchesNode(selector, host, this.#state.roles) ||
      (parseUnit(selector)?.kind === "role" &&
        !this.#state.roles.has(ownerOf(selector)) &&
        this.versions.markerOf(ownerOf(selector), host.name) !== undefined);
    return selectors.length === 0
      ? []
      : this.#state.nodes.filter((host) => selectors.every((selector) => fits(selector, host)));
  }

  #awaitsInstall(selector: string, host: Node): boolean {
    const role = this.#state.roles.get(ownerOf(selector));
    return (
      selector.includes(":") &&
      role?.mode === "enforce" &&
      !this.#serves(role.name, host) &&
      !host.claims.some(({ unit }) => unit === selector)
    );
  }

  #isIdle(node: Node): boolean {
    return node.inactive !== undefined || this.#isDown(node);
  }

  #isDown(node: Node): boolean {
    return isMarkedDown(node, this.#observedState, this.#now);
  }

  #stageOf(name: string): number {
    return cached(this.#stages, name, () => {
      const node = this.#nodes.get(name);
      return node === undefined ? 0 : stageOf(node, this.#state.fleet.stages, this.#state.roles);
    });
  }
}

function isBalanced({ drain }: Role): boolean {
  return (drain?.on ?? []).length > 0;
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
