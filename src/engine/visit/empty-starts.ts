import type { NodeFacts } from "../../model/node/node-facts.ts";
import { modelOf } from "../../resources/compose/compose-spec.ts";
import { describeSource } from "../../resources/compose/data/moved-data.ts";
import { presentStack } from "../../resources/compose/find-stack.ts";
import type { NodeWork } from "../node/node-work.ts";

/**
 * Names the services that hold data and have started without any, on a machine that has no record of their stack
 * although the node had their role before. That is a rebuilt node whose data was not restored. `before` are the facts
 * from before the visit.
 */
export function describeEmptyStarts({ roles, markers = [] }: NodeWork, { stacks }: NodeFacts): string {
  const isEmpty = (source: string): boolean => /^(missing|empty)$/.test(stacks?.storage?.get(source)?.state ?? "");
  const visited = roles.filter(({ unit }) => markers.some((one) => one.unit === unit && one.result !== "released"));
  const fresh = visited
    .flatMap(({ resources }) => resources.flatMap((resource) => presentStack(resource) ?? []))
    .filter(({ name }) => (stacks?.records.get(name) ?? null) === null);
  const remarks = fresh.flatMap((stack) =>
    modelOf(stack).services.flatMap(({ name, holdsData, isJob, storage }) => {
      const sources = storage.map(({ source }) => source);
      if (!holdsData || isJob || sources.length === 0 || !sources.every(isEmpty)) return [];
      return `${stack.name}/${name} started without data, because this machine had none in ${sources.map(describeSource).join(" or ")}`;
    }),
  );
  return remarks.join("; ");
}
