import type { PlannedGroup, PlannedItem, PlannedUnit } from "../../model/document/plan-document.ts";
import { resourceType } from "../../resources/index.ts";
import { restartsInsteadOfReloading } from "../drift/lockout.ts";

type Wave = PlannedUnit["waves"][number];

/** The healthy nodes of each class, in the fleet and in single stages. They answered recently and are not marked as down. */
export type HealthyByClass = ReadonlyMap<string, readonly ReadonlySet<string>[]>;

/** Annotates each wave with the services that restart in it. */
export function wavesWithRestarts(waves: readonly (readonly string[])[], groups: readonly PlannedGroup[]): Wave[] {
  return waves.map((nodes) => ({ nodes: [...nodes], restarts: restartsIn(new Set(nodes), groups) }));
}

/**
 * Describes what a change can break before any result is known: the first wave's nodes, and classes that lose all
 * healthy nodes in one wave.
 */
export function blastRadius(
  waves: readonly Wave[],
  groups: readonly PlannedGroup[],
  healthy: HealthyByClass,
  reboots: boolean,
): PlannedUnit["blast_radius"] {
  const interrupting = groups.filter(({ items }) => reboots || items.some(isInterrupting));
  const [first] = waves;
  return {
    nodes: [...(first?.nodes ?? [])].sort(),
    restarts: (first?.restarts ?? []).map(({ unit }) => unit),
    last_healthy: waves.flatMap((wave, index) => lastHealthy(wave, index, interrupting, healthy)),
    reboots,
  };
}

function restartsIn(nodes: ReadonlySet<string>, groups: readonly PlannedGroup[]): Wave["restarts"] {
  const found = new Map<string, Wave["restarts"][number]>();
  for (const group of groups) {
    const here = group.nodes.filter((node) => nodes.has(node));
    if (here.length === 0) continue;

    for (const item of group.items) {
      const how = restartKindOf(item);
      if (how === null) continue;
      const unit = serviceNameOfItem(item);
      const key = `${how} ${unit}`;
      const known = found.get(key)?.nodes ?? [];
      found.set(key, { unit, how, nodes: [...new Set([...known, ...here])].sort() });
    }
  }
  return [...found.values()].sort((a, b) => (`${a.unit} ${a.how}` < `${b.unit} ${b.how}` ? -1 : 1));
}

/** Finds the classes whose healthy nodes are all interrupted in this one wave. */
function lastHealthy(
  wave: Wave,
  index: number,
  groups: readonly PlannedGroup[],
  healthy: HealthyByClass,
): PlannedUnit["blast_radius"]["last_healthy"] {
  const interrupted = new Map<string, string[]>();
  const own = new Set(wave.nodes);
  for (const group of groups) {
    const here = group.nodes.filter((node) => own.has(node));
    if (here.length > 0) interrupted.set(group.class, [...(interrupted.get(group.class) ?? []), ...here]);
  }

  return [...interrupted].flatMap(([name, nodes]) => {
    const unavailable = new Set(nodes);
    const isLast = healthy.get(name)?.some((all) => all.size > 0 && [...all].every((node) => unavailable.has(node)));
    return isLast ? [{ class: name, wave: index, nodes: [...unavailable].sort() }] : [];
  });
}

/** Returns whether a planned item may interrupt a running service. A service keeps running while it reloads. */
function isInterrupting(item: PlannedItem): boolean {
  const how = resourceType(item.type).disruption?.interrupts?.(item) ?? null;
  return how !== null && how !== "reload" && (how !== "stop" || item.basis !== "unknown");
}

export function restartKindOf(item: PlannedItem): "restart" | "reload" | null {
  const how = resourceType(item.type).disruption?.interrupts?.(item) ?? null;
  if (how === "reload" && restartsInsteadOfReloading(serviceNameOfItem(item))) return "restart";
  return how === "stop" ? null : how;
}

export function serviceNameOfItem({ resource, type, params }: PlannedItem): string {
  return typeof params.service === "string" ? params.service : resource.replace(`${type}:`, "");
}
