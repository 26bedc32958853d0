import type { Preview, ResourcePreview } from "../../../model/node/preview.ts";
import { unitId } from "../../../model/unit.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { MergedState } from "../../../workspace/merged-state.ts";

/** Renders what the observed roles of main would change. Nodes with the same answer share one list. */
export function renderPreviews(
  previews: readonly ResourcePreview[],
  { branch, commit }: Pick<MergedState, "branch" | "commit">,
  paint: Paint,
): string {
  const source = `${escapeUnprintable(branch)} at ${commit.slice(0, 7)}`;
  if (previews.length === 0) return `\nno preview: ${source} gives the nodes that answered no observed Ansible role\n`;

  const alike = Map.groupBy(previews, ({ node: _node, ...answer }) => JSON.stringify(answer));
  const lines = [...alike.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const nodes = [first, ...others].map(({ node }) => node).join(", ");
    return [
      `${unitId("role", first.role)} ${escapeUnprintable(first.resource)} on ${nodes}`,
      ...previewLines(first, paint),
    ];
  });
  return ["", `preview of ${source}, in check mode`, ...lines, ""].join("\n");
}

function previewLines({ changes, unknown, failure }: Preview, paint: Paint): readonly string[] {
  const lines = [
    ...changes.map((change) => `  ${paint.yellow("would change")} ${escapeUnprintable(change)}`),
    ...unknown.map((reason) => `  ${paint.dim("unknown:")} ${escapeUnprintable(reason)}`),
    ...(failure === null ? [] : [`  ${paint.red("incomplete:")} ${escapeUnprintable(failure)}`]),
  ];
  return lines.length === 0 ? ["  no task would change"] : lines;
}
