import { abbreviateList } from "../../kit/text.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { modelOf } from "../../resources/compose/compose-spec.ts";
import { describeSource } from "../../resources/compose/data/moved-data.ts";
import { presentStack } from "../../resources/compose/find-stack.ts";
import { storageOf } from "../../resources/data/data-set.ts";
import { dataOf } from "../../units/node-data.ts";
import type { NodeWork } from "../node/node-work.ts";

/** Names the data that a rebuilt node has lost. `before` are the facts from before the visit. */
export function describeEmptyStarts(work: NodeWork, before: NodeFacts): string {
  return [...describeEmptyHolders(work, before), ...describeDataLeftBehind(work, before)].join("; ");
}

/** Without a backup, nothing waits for data, and only the storage of `holds_data` has been read. */
function describeDataLeftBehind({ roles, markers = [] }: NodeWork, { identity, stacks }: NodeFacts): readonly string[] {
  const moved = roles.filter(({ unit }) =>
    markers.some(
      (marker) =>
        marker.unit === unit &&
        marker.result !== "released" &&
        (marker.machine_id ?? identity.machineId) !== identity.machineId,
    ),
  );
  return dataOf(moved).flatMap(({ resource, set }) => {
    const unread = storageOf(set, "covered").filter(({ source }) => !stacks?.storage?.has(source ?? ""));
    if (resource.data !== undefined || set.isStopped || unread.length === 0) return [];
    const keys = abbreviateList(unread.map(({ key }) => key));
    return `${set.name} may have started without data, because this is another machine, and no backup has brought it ${keys}`;
  });
}

/** Names the services that have started without data, on a machine that has no record of their stack although the node had their role. */
function describeEmptyHolders({ roles, markers = [] }: NodeWork, { stacks }: NodeFacts): readonly string[] {
  const isEmpty = (source: string): boolean => /^(missing|empty)$/.test(stacks?.storage?.get(source)?.state ?? "");
  const visited = roles.filter(({ unit }) =>
    markers.some((marker) => marker.unit === unit && marker.result !== "released"),
  );
  const fresh = visited
    .flatMap(({ resources }) => resources.flatMap((resource) => presentStack(resource) ?? []))
    .filter(({ name, state }) => state === "present" && (stacks?.records.get(name) ?? null) === null);

  return fresh.flatMap((stack) =>
    modelOf(stack).services.flatMap(({ name, holdsData, isJob, storage }) => {
      const sources = storage.map(({ source }) => source);
      if (!holdsData || isJob || sources.length === 0 || !sources.every(isEmpty)) return [];
      return `${stack.name}/${name} started without data, because this machine had none in ${sources.map(describeSource).join(" or ")}`;
    }),
  );
}
