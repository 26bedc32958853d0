import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import type { PlannedItem, PlannedUnit } from "../../model/document/plan-document.ts";
import { codeBlock, markdownCode, markdownText } from "../text/markdown-text.ts";
import { formatNodeNames } from "../text/node-names.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { unitName } from "./plan-comment-words.ts";

/**
 * The maximum number of characters for commands in the plan comment. A change that needs more is blocked as
 * unreviewable.
 */
const ROOM = 14_000;

type Run = PlannedItem["runs"][number] & { readonly unit: string; readonly node: string; readonly label: string };

/** Renders in full every command that will run on nodes. `left` is the number of commands that do not fit. */
export function commandSection(units: readonly PlannedUnit[]): {
  readonly lines: readonly string[];
  readonly left: number;
} {
  const runs = units.flatMap(({ unit, groups }) =>
    groups.flatMap(({ nodes, items }) =>
      items.flatMap((item) =>
        item.runs.flatMap((run) => nodes.map((node): Run => ({ ...run, unit, node, label: labelOf(item, run.step) }))),
      ),
    ),
  );
  const alike = [...groupBy(runs, ({ unit, label, text, as }) => JSON.stringify([unit, label, text, as])).values()];
  if (alike.length === 0) return { lines: [], left: 0 };
  const lines: string[] = [];
  let room = ROOM;
  let shown = 0;
  for (const those of alike) {
    const block = commandBlock(those);
    room -= block.join("\n").length + 1;
    if (room < 0) break;
    lines.push(...block);
    shown += 1;
  }
  const left = alike.length - shown;
  const rest = left === 0 ? [] : [`- … and **${plural(left, "more command")} that nobody can review here**`];
  return { lines: ["", "**Runs on nodes**", ...lines, ...rest], left };
}

/** Labels a command with its step, or with its resource if it is only written to the node, like a cron job. */
function labelOf({ verb, resource }: PlannedItem, step: Run["step"]): string {
  return step === "apply" && verb === "write" ? markdownCode(resource) : step;
}

/** Renders a command inline if it has one line, and as a code block otherwise. */
function commandBlock(those: readonly Run[]): readonly string[] {
  const [first] = those;
  if (first === undefined) return [];
  const { label, text, as, unit } = first;
  const nodes = [...new Set(those.map(({ node }) => node))];
  const on = markdownCode(formatNodeNames(nodes, Number.POSITIVE_INFINITY));
  const head = `- ${unitName(unit)} ${label} as ${markdownText(as)} on ${on}:`;
  const written = text.trim().split("\n");
  if (written.length === 1) return [`${head} ${markdownCode(text.trim())}`];
  return [
    head,
    ...codeBlock(
      written.map((line) => line.split("\t").map(escapeUnprintable).join("\t")),
      "sh",
    ),
  ];
}
