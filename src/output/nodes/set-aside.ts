import { shortTimestamp } from "../../kit/format-timestamp.ts";
import type { ContentDiff } from "../../model/node/content-diff.ts";
import { unitId } from "../../model/unit.ts";
import type { ExcludedFinding, NodeFinding } from "../../plan/status/excluded-findings.ts";
import type { Paint } from "../text/colour.ts";
import { alignColumns } from "../text/columns.ts";
import { renderContentComparison } from "../text/content-diff.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { reasonList } from "../text/reason-list.ts";

/** Lists differences that do not count as drift, each with the reason and any content diff. */
export function excludedFindingLines(
  aside: readonly ExcludedFinding[],
  paint: Paint,
  diffs: readonly ContentDiff[] = [],
): readonly string[] {
  if (aside.length === 0) return [];

  const rows = alignColumns(
    aside.map((finding) => [...findingCells(finding), `${finding.why}: ${escapeUnprintable(finding.detail)}`]),
    "  ",
  );

  const lines = aside.flatMap(({ node, unit, item }, index) => {
    const diff = diffs.find(
      (diff) => diff.node === node && unitId("role", diff.role) === unit && diff.resource === item.resource.id,
    );
    const below = diff === undefined ? [] : renderContentComparison(diff, paint).map((line) => `    ${line}`);
    return [rows[index] ?? "", ...below];
  });
  return [`${paint.dim("set aside, not counted")} (${aside.length})`, ...lines];
}

function findingCells({ node, unit, item }: NodeFinding): string[] {
  const { action_to_apply: action, resource, discovered_at: since } = item;
  const reasons = reasonList(item).join(", ");
  return [
    node,
    unit,
    action.verb,
    escapeUnprintable(resource.id),
    escapeUnprintable(reasons),
    since === undefined ? "" : `since ${shortTimestamp(since)}`,
  ];
}
