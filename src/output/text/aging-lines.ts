import { AGING_KEYS, AGING_KINDS, type Aging, type AgingKey } from "../../model/aging/aging-facts.ts";
import type { AgingKind } from "../../model/aging/contract.ts";
import { formatNodeNames } from "./node-names.ts";

type Listed = Aging<{ readonly node: string; readonly name: string; readonly overdue: boolean }>;

export interface AgingLine {
  readonly kind: AgingKey;
  readonly overdue: boolean;
  readonly text: string;
}

/** Describes each fact once for the nodes on which it is overdue, and once for the others. */
export function agingLines(facts: readonly Listed[]): readonly AgingLine[] {
  const groups = Map.groupBy(facts, ({ kind, name, overdue, details }) =>
    [kind, overdue, name, AGING_KINDS[kind].variant?.(details)].join(" "),
  );
  return [...groups.values()].flatMap((alike) => {
    const [first, ...others] = alike;
    if (first === undefined) return [];
    const { kind, name, overdue } = first;
    const nodes = formatNodeNames([...new Set(alike.map(({ node }) => node))]);
    const details = [first.details, ...others.map((other) => other.details)] as const;
    return { kind, overdue, text: AGING_KINDS[kind].describe({ name, nodes, overdue, details }) };
  });
}

/** Returns each kind that has overdue facts, together with those. */
export function overdueByKind(
  facts: readonly Listed[],
): readonly { readonly kind: AgingKind<object>; readonly overdue: readonly Listed[] }[] {
  return AGING_KEYS.flatMap((key) => {
    const overdue = facts.filter((fact) => fact.kind === key && fact.overdue);
    return overdue.length === 0 ? [] : { kind: AGING_KINDS[key], overdue };
  });
}
