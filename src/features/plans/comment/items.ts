import { plural } from "../../../kit/text.ts";
import type { PlannedContent, PlannedGroup, PlannedItem, PlannedWork } from "../../../model/document/plan-document.ts";
import { codeBlock, markdownCode } from "../../../output/markdown/markdown-text.ts";
import { describeNonTextComparison } from "../../../output/text/content-diff.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import { changeKey } from "../document/diff-lines.ts";
import { itemLabel } from "../overview/effects.ts";
import { describeWork, formatItemAction, itemKindWord } from "../overview/plan-words.ts";
import type { ShownUnit } from "../overview/shown-units.ts";
import type { DetailLevel } from "./frame.ts";
import { codeCell, describeFactSource, htmlText, type NodesByName, truncatedMarkdown } from "./words.ts";

/** Renders a unit's items in tables by class. Classes with identical items share a block. */
export function groupBlocks({ works }: ShownUnit, nodes: NodesByName, detail: RenderState): readonly string[] {
  if (detail.items === "none") return [];

  const keyOf = (work: PlannedWork): string =>
    `${describeWork(work)} ${detail.merged ? keyWithoutContent(work) : work.same}`;
  const alike = [
    ...Map.groupBy(
      works.filter(({ items }) => items.length > 0),
      keyOf,
    ).values(),
  ];
  if (detail.items === "counts") {
    return alike.flatMap((those) => [
      "",
      `- ${headOf(mergedGroups(those), detail)}: ${kindCounts(those[0]?.items ?? [])}`,
    ]);
  }
  return alike.flatMap((those) => groupBlock(those, nodes, detail));
}

/** Returns a key for a group's items that ignores file content. */
function keyWithoutContent({ items }: PlannedGroup): string {
  const looks = items.map(({ role, resource, kind, verb, params, severity, reasons, basis, why, content, detail }) => {
    const { sha256: _digest, size: _size, ...rest } = params;
    return [role, resource, kind, verb, rest, severity, reasons, basis, why, detail, content?.status ?? null];
  });
  return JSON.stringify(looks);
}

/** A level of detail, plus the keys of the diffs that have already been shown. */
type RenderState = DetailLevel & { readonly told: Set<string> };

function groupBlock(those: readonly PlannedWork[], nodes: NodesByName, detail: RenderState): readonly string[] {
  const items = those[0]?.items ?? [];
  const names = those.flatMap((group) => group.nodes);
  const variants = new Set(those.map(({ same }) => same)).size;
  const bases = new Set(items.map(({ basis }) => basis));

  const known = (item: PlannedItem) => basisWords(item, names, nodes);
  const shared = bases.size === 1 && items[0] !== undefined ? known(items[0]) : undefined;
  const same =
    names.length === 1
      ? plural(items.length, "item")
      : `the same ${plural(items.length, "item")} on ${names.length === 2 ? "both" : `all ${names.length}`}`;

  const differing =
    variants === 1
      ? []
      : [
          `File content differs between nodes (${variants} variants); shown: ${markdownCode(those[0]?.nodes[0] ?? "")}.`,
        ];

  const labels = those.slice(0, 1).flatMap(describeWork);
  return [
    "",
    `On ${headOf(mergedGroups(those), detail)} · ${same}${labels.map((label) => ` · **${label}**`).join("")}`,
    "",
    ...[...(shared === undefined ? [] : [`Known: ${truncatedMarkdown(shared, detail)}.`]), ...differing].flatMap(
      (line) => [line, ""],
    ),
    "| | item | verb | why |",
    "|---|---|---|---|",
    ...items.map((item) => itemRow(item, shared === undefined ? known(item) : "", detail)),
    ...items.flatMap((item) => contentBlock(item, detail)),
  ];
}

/** Merges groups of the same class, so that each class is named once in a block's heading. */
function mergedGroups(those: readonly PlannedGroup[]): readonly PlannedGroup[] {
  return [...Map.groupBy(those, (group) => group.class).values()].flatMap((groups) => {
    const [first] = groups;
    return first === undefined ? [] : [{ ...first, nodes: groups.flatMap(({ nodes }) => nodes).sort() }];
  });
}

function headOf(those: readonly PlannedGroup[], { characters }: DetailLevel): string {
  return those
    .map(
      (group) =>
        `${markdownCode(truncateText(group.class, characters))} ${markdownCode(truncateText(formatNodeNames(group.nodes), Math.max(120, characters)))}`,
    )
    .join(" · ");
}

/** Describes the evidence for a planned item, such as a live check or an earlier audit. */
function basisWords({ basis }: PlannedItem, names: readonly string[], nodes: NodesByName): string {
  const from = describeFactSource(names, nodes);
  switch (basis) {
    case "live":
      return "read now";
    case "audit":
      return from;
    case "desired":
      return `compared with what was last applied${from === "" ? "" : `, ${from}`}`;
    case "unknown":
      return from === "never observed" ? from : `current state unknown${from === "" ? "" : `, ${from}`}`;
  }
}

const MARKS: Readonly<Record<string, string>> = { remove: "**remove**", obstacle: "**cannot**" };

function itemRow(item: PlannedItem, known: string, detail: DetailLevel): string {
  const why = [
    [item.reasons.join(", "), item.why].filter((part) => part !== "").join(": "),
    known === item.why ? "" : known,
  ]
    .filter((part) => part !== "")
    .join(" · ");
  const what = codeCell(truncateText(itemLabel(item), detail.characters));
  const kind = itemKindWord(item);
  return `| ${MARKS[kind] ?? kind} | ${what} | ${verbCell(item, detail)} | ${truncatedMarkdown(why, detail)} |`;
}

/** Renders an item's action, such as `write 0644 root:root` or `upgrade 2.6 → 2.7`. */
function verbCell(item: PlannedItem, detail: DetailLevel): string {
  const { params } = item;
  const text = (key: string) => (typeof params[key] === "string" ? (params[key] as string) : "");
  const owner = text("group") === "" ? text("owner") : `${text("owner")}:${text("group")}`;
  const versions = [text("from"), text("version")].filter((part) => part !== "").join(" → ");
  const change = [text("mode"), owner, versions, item.detail ?? ""].filter((part) => part !== "").join(" ");
  const also = params.enable === true ? ", enable" : params.enable === false ? ", disable" : "";
  const back = params.downgrade === true ? " **(downgrade)**" : "";
  return `${formatItemAction(item)}${also}${change === "" ? "" : ` ${codeCell(truncateText(change, detail.characters))}`}${back}`;
}

function contentBlock({ content, resource }: PlannedItem, detail: RenderState): readonly string[] {
  if (content === null) return [];
  if (content.status !== "text") {
    return [
      "",
      `${markdownCode(truncateText(resource, detail.characters))}: ${truncatedMarkdown(contentWords(content), detail)}`,
    ];
  }
  if (detail.diffLines === 0) return [];

  const key = changeKey(resource, content.diff);
  if (detail.told.has(key)) return [];
  detail.told.add(key);

  const lines = content.diff.replace(/\n$/, "").split("\n");
  const shown = wholeHunks(lines, detail.diffLines).map((line) =>
    truncateText(line.split("\t").map(escapeUnprintable).join("\t"), 2000),
  );
  const more = lines.length - shown.length;
  const rest = more === 0 ? [] : [`${plural(more, "more line")} in the full plan.`];
  return ["", ...codeBlock(shown, "diff"), ...rest];
}

/**
 * Truncates a diff at a hunk boundary, since a partial hunk could look complete. Only an oversized first hunk is cut.
 */
function wholeHunks(lines: readonly string[], max: number): readonly string[] {
  if (lines.length <= max) return lines;
  const next = lines.findLastIndex((line, at) => at <= max && line.startsWith("@@ "));
  const first = lines.findIndex((line) => line.startsWith("@@ "));
  return lines.slice(0, next > first ? next : max);
}

function contentWords(content: Exclude<PlannedContent, { status: "text" }>): string {
  return content.status === "changed" ? content.message : describeNonTextComparison(content);
}

function kindCounts(items: readonly PlannedItem[]): string {
  const kinds = Map.groupBy(items, (item) => `${itemKindWord(item)} ${item.type}`);
  return [...kinds].map(([words, those]) => `${those.length} × ${htmlText(words)}`).join(", ");
}
