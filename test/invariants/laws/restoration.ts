import { effectOf, secretOf } from "./world/declared.ts";
import { drainKey, isHealthy, secretOn } from "./world/programs.ts";
import type { World } from "./world/world.ts";

/** What a healthy node had before it got a change that the plan promises to roll back. */
interface Owed {
  readonly change: string;
  /** Null after an interrupted change, since the rollback may then go back to any state that was healthy. */
  readonly before: string | null;
}

/** The versions that fail without running a command that has no `undo`. */
const REVERSIBLE = ["sick", "skips", "dies", "wrecks", "stops"];

/**
 * Checks the restoration law: a node on which such a change fails has its files and its place in the load balancer
 * back, at the latest after the next run that nothing disturbs.
 */
export class Restoration {
  /** The rollbacks that are still owed, keyed by `node role`. */
  #owed: ReadonlyMap<string, Owed> = new Map();

  clone(): Restoration {
    const copy = new Restoration();
    copy.#owed = this.#owed;
    return copy;
  }

  /** Notes that steps of a role are about to reach a node. */
  sent(world: World, node: string, role: string): void {
    const [key, machine] = [`${node} ${role}`, world.nodes.get(node)];
    const version = effectOf(world.declared.roles[role]?.text ?? "-");
    const isWrong = version === "good" && secretOf(world).startsWith("wrong");
    if (!(REVERSIBLE.includes(version) || isWrong) || this.#owed.get(key)?.change === changeOf(world, role)) return;
    if (
      machine === undefined ||
      !isHealthy(machine, role) ||
      (world.changed.has(key) && world.text(node, role) === null)
    )
      return;
    const before = machine.undo.get(`role:${role}`)?.length ? null : stateOf(world, node, role);
    this.#owed = new Map([...this.#owed, [key, { change: changeOf(world, role), before }]]);
  }

  /** A person has changed the node, or its rollback is broken, so nothing is owed any more. */
  forget(node: string): void {
    this.#owed = new Map([...this.#owed].filter(([key]) => !key.startsWith(`${node} `)));
  }

  /** Returns the violations after a reconcile that nothing has disturbed. */
  settle(world: World): string[] {
    const breaches: string[] = [];
    const left = new Map<string, Owed>();
    for (const [key, owed] of this.#owed) {
      const [node, role] = key.split(" ");
      const isBack =
        owed.before === null ? isHealthy(world.nodes.get(node), role) : stateOf(world, node, role) === owed.before;
      if (isBack || owed.change !== changeOf(world, role)) continue;
      if (isOutOfReach(world, node, role)) left.set(key, owed);
      else breaches.push(`${role} failed on ${node}, and was not rolled back`);
    }
    this.#owed = left;
    return [...breaches, ...leftOutOfService(world)];
  }

  toJSON(): unknown {
    return [...this.#owed];
  }
}

function changeOf(world: World, role: string): string {
  return `${world.declared.roles[role]?.text} ${secretOf(world)}`;
}

function stateOf(world: World, node: string, role: string): string {
  const machine = world.nodes.get(node);
  return `${world.text(node, role)} ${machine && secretOn(machine, role)}`;
}

/** Returns whether the roster or a fault keeps runs from changing the role on this node. A hold does not. */
function isOutOfReach(world: World, node: string, role: string): boolean {
  const wish = world.declared.nodes[node];
  const machine = world.nodes.get(node);
  const isWanted = wish?.joined && wish.roles.includes(role) && !wish.declines.includes(role) && !wish.claims[role];
  const isBroken = machine.undoFails || machine.delayMs > 0 || machine.readOnly.size > 0;
  return !isWanted || !isUp(world, node) || isBroken || !world.secret.isGiven;
}

function isUp(world: World, node: string): boolean {
  const wish = world.declared.nodes[node];
  return wish?.joined === true && wish.down === null && !world.off.has(node) && !world.isCutOff(node);
}

/** Lists each node that a load balancer has taken out, together with that load balancer. */
function drained({ nodes }: World): { readonly node: string; readonly host: string }[] {
  return [...nodes].flatMap(([host, { values }]) =>
    [...nodes.keys()].flatMap((node) => (values.has(drainKey(node)) ? { node, host } : [])),
  );
}

/** A node that has released its roles rightly stays out, and a real load balancer then drops it from its list. */
export function forgetRetiredBackends(world: World): void {
  for (const { node, host } of drained(world)) {
    const markers = world.observedState.states.get(node)?.markers ?? [];
    if (markers.every(({ result }) => result === "released")) world.nodes.get(host).values.delete(drainKey(node));
  }
}

function leftOutOfService(world: World): string[] {
  return drained(world).flatMap(({ node, host }) => {
    const isFine = Object.keys(world.declared.roles).every((role) => isHealthy(world.nodes.get(node), role));
    // A service that a restart has left down rightly keeps its node out.
    const service = world.nodes.get(node).runtime.get("app.service");
    const isRunning = !world.declared.options.includes("restarted") || service?.activeState === "active";
    // So does a command that fails, until its correction has reached the node.
    const isStuck = world.history.some(({ roles }) =>
      Object.values(roles).some((role) => role?.putBack?.startsWith("fails")),
    );
    return isFine && isRunning && !isStuck && isUp(world, node) && isUp(world, host)
      ? `${node} is healthy, and still out of service on ${host}`
      : [];
  });
}

/** Lists the nodes that are out of service although the board does not say so. This must hold at every moment. */
export function hiddenDrains(world: World): string[] {
  return drained(world).flatMap(({ node, host }) => {
    const markers = world.observedState.states.get(node)?.markers ?? [];
    const isShown = markers.some((marker) => marker.drained !== undefined) || !world.declared.nodes[node]?.joined;
    return isShown ? [] : `${node} is out of service on ${host}, and nothing says so`;
  });
}
