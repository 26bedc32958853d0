import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import type { NodePrediction } from "./prediction.ts";

/** A resource that the run was not allowed to read would look different or broken, so it and what it triggers are taken from the prediction. */
export function withPredictedWithheldItems(
  read: NodePrediction,
  predicted: NodePrediction,
  withheld: readonly DeclaredResource[],
): NodePrediction {
  const names = new Set(withheld.map(({ spec }) => resourceName(spec, spec)));
  const ids = new Set(withheld.map(({ spec }) => spec.id));
  const isWithheld = (id: string): boolean => ids.has(id);
  return new Map(
    [...read].map(([unit, items]) => {
      const known = items.filter((item) => !names.has(item.resource) && !causesOf(item)?.every(isWithheld));
      const shown = new Set(known.map(({ resource }) => resource));
      const others = (predicted.get(unit) ?? []).filter(
        (item) => !shown.has(item.resource) && (names.has(item.resource) || causesOf(item)?.some(isWithheld)),
      );
      return [unit, [...known, ...others]];
    }),
  );
}

/** Returns the ids of the resources that trigger an item, or undefined if the item needs no trigger. */
function causesOf({ kind, verb, params: { because } }: PlannedItem): readonly string[] | undefined {
  const isTriggered = (kind === "restart" || verb === "run") && Array.isArray(because) && because.length > 0;
  return isTriggered ? because.map(String) : undefined;
}
