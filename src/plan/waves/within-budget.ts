import type { Role } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { abbreviateList } from "../../kit/text.ts";
import { withdrawStep } from "../../model/next-step.ts";
import { ownerOf, unitOfOwner } from "../../model/unit.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { type Blocker, blocker, distinctBlockers } from "../fleet/blocker.ts";
import type { NextUnitAction, StartAction } from "../fleet/fleet-plan.ts";
import type { Availability } from "./availability.ts";
import { turnSize } from "./wave-concurrency.ts";

/** The nodes of one role in one stage. */
interface Pool {
  readonly size: number;
  /** The nodes that are drained, unhealthy or unreachable. They count against `max_unavailable`. */
  readonly unavailable: Set<string>;
  /** The nodes that have not been put back. While there is one, no other is drained. */
  readonly drained: Set<string>;
}

interface Assumptions {
  /** Whether the nodes that are drained now count as in service. */
  readonly assumesPutBack: boolean;
  /** The nodes whose loss the operator has accepted. */
  readonly without: readonly string[];
  /** Returns whether the last live node of a role may be rebooted. */
  readonly mayRebootLast: (node: string) => boolean;
}

/**
 * Splits the waves of one stage so that none takes more nodes of a role out of service than it allows, or changes a load
 * balancer together with a node that it drains. A run replans after each wave, which accounts for nodes that did not
 * recover.
 */
export function splitWavesByAvailability(
  next: StartAction,
  unit: Unit,
  availability: Availability,
  assumed: Assumptions,
): NextUnitAction {
  const nodes = next.waves.flat();
  if (nodes.every((node) => availability.disturbed(unit, node).length === 0)) return next;

  const budget = new Budget(next, unit, availability, assumed);
  const refusal = budget.refuseConcurrentCanaries();
  if (refusal !== null) return refusal;

  let queue = [...nodes].sort((a, b) => budget.rank(a) - budget.rank(b));
  const waves: string[][] = [];
  let limit = 0;
  for (const planned of next.waves) {
    limit += planned.length;
    for (let wave = budget.fill(queue, limit); wave.size > 0; wave = budget.fill(queue, limit)) {
      waves.push([...wave]);
      limit -= wave.size;
      queue = queue.filter((node) => !wave.has(node));
    }
  }

  if (waves.length === 0) return { kind: "waiting", on: budget.obstacles(nodes), nodes };
  const left = new Set(queue);
  return { ...next, waves, targets: next.targets.filter(({ node }) => !left.has(node)) };
}

class Budget {
  readonly #unit: Unit;
  readonly #availability: Availability;
  readonly #pair: readonly string[];
  readonly #mayRebootLast: Assumptions["mayRebootLast"];
  readonly #roles = new Map<string, readonly Role[]>();
  readonly #pools = new Map<string, Pool>();

  constructor(
    { waves, concurrent = [] }: StartAction,
    unit: Unit,
    availability: Availability,
    { assumesPutBack, without, mayRebootLast }: Assumptions,
  ) {
    this.#unit = unit;
    this.#availability = availability;
    this.#pair = concurrent;
    this.#mayRebootLast = mayRebootLast;

    const counts = (node: string): boolean => !without.includes(node);
    for (const node of waves.flat()) {
      this.#roles.set(node, availability.disturbed(unit, node));
      for (const { name } of this.#rolesOf(node))
        cached(this.#pools, name, () => {
          const members = availability.pool(name, node).filter(counts);
          const drained = new Set(assumesPutBack ? [] : availability.outOfService(name, node).filter(counts));
          const isCatchingUp = (member: string): boolean =>
            availability.drainedNodes.some((drain) => drain.node === member && drain.wasDown);
          const unavailable = members.filter(
            (member) => drained.has(member) || isCatchingUp(member) || availability.isFailing(name, member),
          );
          return { size: members.length, unavailable: new Set(unavailable), drained };
        });
    }
  }

  /** Nodes that are out of service go first, and then the other unavailable ones, since changing them costs nothing. */
  rank(node: string): number {
    if (this.#availability.drainedNodes.some((other) => other.isOut && other.node === node)) return 0;
    return [...this.#pools.values()].some(({ unavailable }) => unavailable.has(node)) ? 1 : 2;
  }

  /** Takes the next wave from the queue, and assumes from then on that its nodes recover. */
  fill(queue: readonly string[], limit: number): ReadonlySet<string> {
    const wave = new Set<string>();
    const taken = new Map<string, string[]>();
    const balancers = new Set<string>();
    for (const node of queue) {
      if (wave.size >= limit) break;
      const roles = this.#rolesOf(node);
      if (!roles.every((role) => this.#admits(role, node, taken.get(role.name) ?? []))) continue;
      const hosts = this.#hostsOf(node);
      if (balancers.has(node) || hosts.some((host) => wave.has(host))) continue;
      wave.add(node);
      for (const { name } of roles) cached(taken, name, () => []).push(node);
      for (const host of hosts) balancers.add(host);
    }

    for (const { unavailable, drained } of this.#pools.values())
      for (const node of wave) {
        unavailable.delete(node);
        drained.delete(node);
      }
    return wave;
  }

  /** Says what these nodes wait for. Each entry starts with a node's name. */
  obstacles(nodes: readonly string[]): readonly Blocker[] {
    const found = nodes.flatMap((node) =>
      this.#rolesOf(node).flatMap((role) => {
        const { unavailable, drained } = this.#poolOf(role);
        const id = unitOfOwner(role.name);
        if (this.#lacksRules(role, node))
          return nodesBlocker(
            [node],
            `get the waiting ${id}, because the drain of its own version is not in main's history`,
          );

        if (role.rollout.maxUnavailable !== undefined && unavailable.size >= role.rollout.maxUnavailable)
          return recoveryBlocker([...unavailable], role.name);
        if (this.#wouldRebootLast(role, node))
          return nodesBlocker([node], `be named in the command, because its reboot would leave no live node of ${id}`);
        return drained.size === 0 ? [] : nodesBlocker([...drained], `be back in service (drain of ${id})`);
      }),
    );
    return distinctBlockers(found);
  }

  /** Two canaries that start one after the other would hide the race that `concurrent` is meant to reveal. */
  refuseConcurrentCanaries(): NextUnitAction | null {
    const [one, other] = this.#pair;
    if (one === undefined || other === undefined) return null;

    const shared = this.#rolesOf(one).filter(({ name }) => this.#rolesOf(other).some((role) => role.name === name));
    const [reason] = [
      ...shared.flatMap((role) => {
        const id = unitOfOwner(role.name);
        if (role.rollout.maxUnavailable === 1) return `${id} has max_unavailable: 1`;
        const isLast = role.rollout.maxUnavailable === undefined && this.#poolOf(role).size <= 2;
        return isLast ? `no node of ${id} would stay in service` : [];
      }),
      ...(this.#hostsOf(one).includes(other) || this.#hostsOf(other).includes(one) ? ["one drains the other"] : []),
    ];
    if (reason === undefined) return null;

    const detail = `concurrent: true starts ${one} and ${other} at the same time, but ${reason}; change one of the two settings`;
    return {
      kind: "stopped",
      state: "paused",
      detail,
      advice: isParcel(this.#unit) ? [withdrawStep(this.#unit.id)] : [],
    };
  }

  #admits(role: Role, node: string, taken: readonly string[]): boolean {
    const { size, unavailable, drained } = this.#poolOf(role);
    if (this.#lacksRules(role, node) || this.#wouldRebootLast(role, node)) return false;
    if (drained.has(node)) return true;
    if (role.drain !== undefined && drained.size > 0) return false;
    const { maxUnavailable } = role.rollout;
    if (maxUnavailable === undefined) return taken.length < Math.max(turnSize(size), this.#pair.includes(node) ? 2 : 1);
    return (
      unavailable.has(node) || unavailable.size + taken.filter((name) => !unavailable.has(name)).length < maxUnavailable
    );
  }

  #wouldRebootLast({ name }: Role, node: string): boolean {
    return this.#unit.reboot !== "never" && this.#availability.isLastLive(name, node) && !this.#mayRebootLast(node);
  }

  /** Without the commit of its version, a node could only be drained with commands that nobody has approved for it. */
  #lacksRules({ name, drain }: Role, node: string): boolean {
    const isOwnChange = ownerOf(this.#unit.id) === name;
    return drain !== undefined && !isOwnChange && this.#availability.versions.isUnreadable(name, node);
  }

  #hostsOf(node: string): readonly string[] {
    return this.#rolesOf(node).flatMap((role) =>
      role.drain === undefined ? [] : this.#availability.hosts(role, node),
    );
  }

  #rolesOf(node: string): readonly Role[] {
    return this.#roles.get(node) ?? [];
  }

  #poolOf({ name }: Role): Pool {
    return this.#pools.get(name) ?? { size: 0, unavailable: new Set(), drained: new Set() };
  }
}

export function recoveryBlocker(nodes: readonly string[], role: string): Blocker {
  return nodesBlocker(nodes, `recover (max_unavailable of ${unitOfOwner(role)})`);
}

function nodesBlocker(nodes: readonly string[], goal: string): Blocker {
  return blocker("node", nodes[0] ?? "", `${abbreviateList(nodes)} to ${goal}`);
}
