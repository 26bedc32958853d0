// The items of a new machine are predicted from an empty one. But a node gets its stage's version back before a later one
// arrives, and a new host key may belong to the same machine.
import { cached } from "../../../kit/cached.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { plannedContainers, removedServices } from "../../../model/node/planned-container.ts";
import type { PlanItems } from "./plan-items.ts";
import type { NodePrediction } from "./prediction.ts";

/** Replaces the items of the units and nodes for which there is a prediction. */
export function withPredictions(base: PlanItems, predictions: ReadonlyMap<string, NodePrediction>): PlanItems {
  const byUnit = new Map([...base].map(([unit, byNode]) => [unit, new Map(byNode)]));
  for (const [node, prediction] of predictions)
    for (const [unit, items] of prediction) cached(byUnit, unit, () => new Map()).set(node, items);
  return byUnit;
}

/** Adds what nodes would lose on their former machines to their items, as possible removals. */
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
