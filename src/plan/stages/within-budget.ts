import type { Role } from "../../desired/desired-state.ts";
import { abbreviateList } from "../../kit/text.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { Unit } from "../../units/contract.ts";
import type { NextUnitAction } from "../fleet/fleet-plan.ts";
import type { Availability } from "./availability.ts";

/**
 * Splits the waves of one stage so that none exceeds a role's `max_unavailable` or changes a load balancer together
 * with a node that it drains. A run replans after each wave, which accounts for nodes that did not recover.
 */
export function splitWavesByAvailability(next: NextUnitAction, unit: Unit, availability: Availability): NextUnitAction {
  if (next.kind !== "start") return next;
  const nodes = next.waves.flat();
  const roles = new Set(nodes.flatMap((node) => availability.disturbed(unit, node)));
  if (roles.size === 0) return next;
  const out = new Map([...roles].map((role) => [role, new Set(availability.unavailable(role, nodes[0] ?? ""))]));
  const isOut = (node: string): boolean => [...out.values()].some((set) => set.has(node));
  let queue = [...nodes.filter(isOut), ...nodes.filter((node) => !isOut(node))];
  const waves: string[][] = [];
  let limit = 0;
  for (const planned of next.waves) {
    limit += planned.length;
    for (;;) {
      const wave = fill(queue, limit, { unit, availability, out });
      if (wave.length === 0) break;
      waves.push(wave);
      limit -= wave.length;
      queue = queue.filter((node) => !wave.includes(node));
      for (const set of out.values()) for (const node of wave) set.delete(node);
    }
  }
  if (waves.length > 0) return { ...next, waves, targets: next.targets.filter(({ node }) => !queue.includes(node)) };
  const on = [...out].flatMap(([{ name }, set]) =>
    set.size === 0 ? [] : `${abbreviateList([...set])} to recover (max_unavailable of ${unitOfOwner(name)})`,
  );
  return { kind: "waiting", on, nodes };
}

interface Budget {
  readonly unit: Unit;
  readonly availability: Availability;
  readonly out: ReadonlyMap<Role, ReadonlySet<string>>;
}

function fill(queue: readonly string[], limit: number, { unit, availability, out }: Budget): string[] {
  const wave: string[] = [];
  const used = new Map([...out].map(([role, nodes]) => [role, nodes.size]));
  const balancers = new Set<string>();
  for (const node of queue) {
    if (wave.length >= limit) break;
    const charged = availability.disturbed(unit, node).filter((role) => !out.get(role)?.has(node));
    if (charged.some((role) => (used.get(role) ?? 0) >= (role.rollout.maxUnavailable ?? Infinity))) continue;
    const hosts = availability.drained(unit, node).flatMap((role) => availability.hosts(role, node));
    if (balancers.has(node) || hosts.some((host) => wave.includes(host))) continue;
    wave.push(node);
    for (const role of charged) used.set(role, (used.get(role) ?? 0) + 1);
    for (const host of hosts) balancers.add(host);
  }
  return wave;
}
