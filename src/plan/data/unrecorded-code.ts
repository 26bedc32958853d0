import { abbreviateList } from "../../kit/text.ts";
import { resourceType } from "../../resources/index.ts";
import type { Assignment } from "../../units/contract.ts";
import { dataOf } from "../../units/node-data.ts";
import { pairResources } from "../rollback/changed-resources.ts";

/** Names the data that a rollback leaves to older code without asking, because no record lists that code. */
export function describeUnrecordedCode(earlier: Assignment, later: Assignment): readonly string[] {
  if (dataOf([later]).length === 0) return [];

  const changed = pairResources(earlier, later).flatMap((pair) => (pair.isChanged && pair.later ? [pair.later] : []));
  return dataOf([later]).flatMap(({ resource, set }) => {
    const before = dataOf([earlier]).find((data) => data.set.name === set.name)?.resource;
    const { data } = resourceType(resource.spec.type);
    const names = (before && data?.listUnrecordedCode(resource, before, changed, later.resources)) ?? [];
    return names.length === 0
      ? []
      : [`the data of ${set.name}, which the later ${abbreviateList(names)} may have converted`];
  });
}
