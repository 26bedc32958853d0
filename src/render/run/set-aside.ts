import type { ContentDiff } from "../../model/node/content-diff.ts";
import { unitId } from "../../model/unit.ts";
import type { AsideFinding, NodeFinding } from "../../plan/status/set-aside.ts";
import { shortMoment } from "../board/board-view.ts";
import type { Paint } from "../text/colour.ts";
import { columns } from "../text/columns.ts";
import { contentLines } from "../text/content-diff.ts";
import { visible } from "../text/printable.ts";
import { reasonList } from "../text/reason-list.ts";

/** Lists differences that do not count as drift, each with the reason and any content diff. */
export function asideLines(
  aside: readonly AsideFinding[],
  paint: Paint,
  diffs: readonly ContentDiff[] = [],
): readonly string[] {
  if (aside.length === 0) return [];
  const rows = columns(
    aside.map((one) => [...findingCells(one), `${one.why}: ${visible(one.detail)}`]),
    "  ",
  );
  const lines = aside.flatMap(({ node, unit, item }, index) => {
    const diff = diffs.find(
      (one) => one.node === node && unitId("role", one.role) === unit && one.resource === item.resource.id,
    );
    const below = diff === undefined ? [] : contentLines(diff, paint).map((line) => `    ${line}`);
    return [rows[index] ?? "", ...below];
  });
  return [`${paint.dim("set aside, not counted")} (${aside.length})`, ...lines];
}

export function findingCells({ node, unit, item }: NodeFinding): string[] {
  const { action_to_apply: action, resource, discovered_at: since } = item;
  const reasons = reasonList(item).join(", ");
  return [
    node,
    unit,
    action.verb,
    visible(resource.id),
    visible(reasons),
    since === undefined ? "" : `since ${shortMoment(since)}`,
  ];
}
