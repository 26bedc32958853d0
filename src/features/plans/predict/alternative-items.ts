// The items of a new machine are predicted from an empty one. But a new host key may belong to the same machine, and a
// node gets its stage's version back before a later one arrives. What a change does in those states is possible too.
import { cached } from "../../../kit/cached.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { plannedContainers, removedServices } from "../../../model/node/planned-container.ts";
import type { PlanItems } from "./plan-items.ts";
import type { NodePrediction } from "./prediction.ts";

/** Keys predictions by unit and then by node. For the same unit and node, the later prediction counts. */
export function alternativeItems(...predictions: readonly ReadonlyMap<string, NodePrediction>[]): PlanItems {
  const byUnit = new Map<string, Map<string, readonly PlannedItem[]>>();
  for (const [node, prediction] of predictions.flatMap((byNode) => [...byNode]))
    for (const [unit, items] of prediction) cached(byUnit, unit, () => new Map()).set(node, items);
  return byUnit;
}

/** Adds what nodes would lose in their other state to their items, as possible removals. */
export function withAlternativeRemovals(items: PlanItems, alternatives: PlanItems): PlanItems {
  const completed = new Map(items);
  for (const [unit, byNode] of alternatives) {
    const own = new Map(items.get(unit));
    for (const [node, listed] of own) own.set(node, withRemovals(listed, byNode.get(node) ?? []));
    completed.set(unit, own);
  }
  return completed;
}

function withRemovals(listed: readonly PlannedItem[], possible: readonly PlannedItem[]): readonly PlannedItem[] {
  const removals = possible
    .filter(({ kind, resource }) => kind === "remove" && !listed.some((item) => item.resource === resource))
    .map((item): PlannedItem => ({ ...item, basis: "unknown" }));
  const items = [...listed.map((item) => withRemovedServices(item, possible)), ...removals];
  // Nodes of one kind share their list, so one that gains nothing keeps it.
  return items.every((item, index) => item === listed[index]) ? listed : items;
}

function withRemovedServices(item: PlannedItem, possible: readonly PlannedItem[]): PlannedItem {
  const counterpart = possible.find(({ resource }) => resource === item.resource);
  if (counterpart === undefined) return item;

  const services = removedServices(counterpart).filter((service) => !removedServices(item).includes(service));
  const removed = plannedContainers(counterpart).filter(({ service }) => services.includes(service));
  if (removed.length === 0) return item;

  const containers = [...plannedContainers(item), ...removed];
  return { ...item, basis: "unknown", params: { ...item.params, containers } };
}
