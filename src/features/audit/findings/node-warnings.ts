import type { DriftItem } from "../../../model/node/drift-item.ts";
import { itemName } from "../../../model/node/resource-name.ts";
import type { RecordedItem } from "../../../observed/recorded-items.ts";

export interface NodeWarning {
  readonly node: string;
  readonly resource: string;
  readonly detail: string;
}

/** Returns the problems that are not drift but need attention, such as a setting that another file overrides. */
export function nodeWarnings(
  reports: Iterable<{ readonly items: readonly (DriftItem | RecordedItem)[] }>,
): readonly NodeWarning[] {
  return [...reports].flatMap(({ items }) =>
    items.flatMap((item) => {
      const detail = item.action_to_apply.params?.warning;
      return item.severity === "warn" && typeof detail === "string"
        ? { node: item.host, resource: itemName(item), detail }
        : [];
    }),
  );
}
