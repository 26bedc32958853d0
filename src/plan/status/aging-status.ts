import { compareText } from "../../kit/compare-text.ts";
import { AGING_KINDS, type Aging, readAgingLists } from "../../model/aging/aging-facts.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";

export type AgingStatus = Aging<{
  readonly node: string;
  readonly unit: string;
  readonly name: string;
  /** Whether the node should have renewed it by now. */
  readonly overdue: boolean;
}>;

/** Lists the aging facts in these reports, the earliest first. */
export function agingStatuses(reports: Iterable<NodeReport>, now: Date): readonly AgingStatus[] {
  const timeOf = ({ kind, details }: AgingStatus): string => AGING_KINDS[kind].time(details);
  return [...reports]
    .flatMap((report) =>
      readAgingLists(report).map(({ kind, unit, name, details, overdue_at }) => ({
        kind,
        node: report.node,
        unit,
        name,
        details,
        overdue: Date.parse(overdue_at) <= now.getTime(),
      })),
    )
    .sort((a, b) => compareText(timeOf(a), timeOf(b)) || compareText(a.node, b.node));
}
