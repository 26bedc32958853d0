import type { DriftItem } from "../../../model/node/drift-item.ts";
import type { RecordedItem } from "../../../observed/recorded-items.ts";

export interface StaleFacts {
  readonly node: string;
  readonly detail: string;
}

/** Returns the facts declared in the roster that the machines contradicted when they were read. */
export function staleFacts(
  reports: Iterable<{ readonly items: readonly (DriftItem | RecordedItem)[] }>,
): readonly StaleFacts[] {
  const found = [...reports].flatMap(({ items }) =>
    items.flatMap(({ host, action_to_apply: { params } }) =>
      Array.isArray(params?.reasons) && params.reasons.includes("stale-fact")
        ? { node: host, detail: String(params.detail) }
        : [],
    ),
  );
  return [...new Map(found.map((fact) => [`${fact.node} ${fact.detail}`, fact])).values()];
}
