import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import type {
  DecisionCode,
  PlanDecision,
  PlanDocument,
  PlanFinding,
  PlannedItem,
} from "../../model/document/plan-document.ts";
import { isPurging } from "../../plan/document/planned-item.ts";
import { markdownCode, markdownText } from "../text/markdown-text.ts";
import type { DetailLevel, PlanCommentContext } from "./plan-comment-frame.ts";
import { isDestructive, nodeNamesCode, truncatedMarkdown, truncateText, unitName } from "./plan-comment-words.ts";

/** Returns a key that identifies the same decision across two plans. */
export function decisionKey({ code, unit, subject, nodes }: PlanDecision): string {
  return JSON.stringify([code, unit, subject, nodes]);
}

/** Renders the problems that block the merge. They are never collapsed. */
export function blockLines(
  { blocks }: PlanDocument,
  frame: PlanCommentContext,
  detail: DetailLevel,
): readonly string[] {
  if (blocks.length === 0) return [];
  return [
    "",
    "> [!CAUTION]",
    `> **Blocked by ${plural(blocks.length, "problem")}.** A merge will be refused; no node is changed.`,
    "",
    ...truncatedLines(blocks, detail, (finding) => findingLine(finding, frame, detail), pluralizer("problem")),
    ...(blocks.some(({ code }) => BUMP_FIXABLE_CODES.includes(code)) ? [BUMP] : []),
    ...(blocks.some(({ code }) => code === "unregistered") ? [REGISTER] : []),
  ];
}

/** The diagnostic codes that `generation bump` fixes. */
export const BUMP_FIXABLE_CODES = ["stale-generation", "role-version"];
const BUMP = "\nTo increment the numbers, comment `/rollcall bump` on the pull request.";
const REGISTER = "\nTo register it without a clone, comment `/rollcall register` on the pull request.";

export function warningLines(
  { warnings }: PlanDocument,
  frame: PlanCommentContext,
  detail: DetailLevel,
): readonly string[] {
  if (warnings.length === 0) return [];
  const lines = truncatedLines(
    warnings,
    detail,
    (finding) => findingLine(finding, frame, detail),
    pluralizer("warning"),
  );
  return ["", `**${plural(warnings.length, "warning")}**`, ...lines];
}

function findingLine(
  { code, message, hint, file, line }: PlanFinding,
  frame: PlanCommentContext,
  detail: DetailLevel,
): string {
  const way = hint === "" ? "" : ` → ${truncatedMarkdown(hint, detail)}`;
  return `- **${markdownText(code)}** ${placeWords(file, line, frame, detail)}${truncatedMarkdown(message, detail)}${way}`;
}

/** Renders a location such as `roster/fleet.yaml:2`, as a link if possible. */
function placeWords(
  file: string | null,
  line: number | null,
  { files }: PlanCommentContext,
  detail: DetailLevel,
): string {
  if (file === null) return "";
  const place = markdownCode(truncateText(`${file}${line === null ? "" : `:${line}`}`, detail.characters));
  if (files === null || file.length > 400) return `${place} `;
  // Lone surrogates are replaced because `encodeURIComponent` would throw on them.
  const whole = file.replace(/[\ud800-\udfff]/gu, "\ufffd");
  const address = whole.split("/").map(encodeURIComponent).join("/").replace(/[()']/g, escaped);
  return `[${place}](${files}/${address}${line === null ? "" : `#L${line}`}) `;
}

function escaped(character: string): string {
  return `%${character.charCodeAt(0).toString(16)}`;
}

const LABELS: Readonly<Record<DecisionCode, string>> = {
  removes: "Removes",
  overwrites: "Overwrites manual changes",
  "last-healthy": "Last healthy node",
  "second-canary-missing": "No second canary",
  "node-leaves": "Node leaves",
  canary: "Canary",
  escape: "Override",
  unprovable: "Not verifiable",
  "unknown-state": "Current state unknown",
  obstacle: "Cannot be applied",
  stopped: "Stopped",
  "no-node": "No node available",
};

/** Renders the plan's decisions, most serious first, truncating each kind with a count of the rest. */
export function decisionLines(
  document: PlanDocument,
  frame: PlanCommentContext,
  detail: DetailLevel,
): readonly string[] {
  const { decisions } = document;
  if (decisions.length === 0) return [];
  const whys = removalsByPlace(document);
  const kinds = [...groupBy(decisions, ({ code }) => code)];
  const isNew = (decision: PlanDecision) =>
    frame.previous.kind === "moved" && !frame.previous.seen.has(decisionKey(decision));
  return [
    "",
    "**To decide**",
    ...kinds.flatMap(([code, those]) =>
      truncatedLines(
        those,
        detail,
        (decision) => {
          const mark = isNew(decision) ? " *(new since the last plan)*" : "";
          return `- **${LABELS[code]}**${mark} ${decisionWords(decision, whys, detail)}`;
        },
        (more) => `${more === 1 ? "decision" : "decisions"} of this kind (**${LABELS[code]}**)`,
      ),
    ),
  ];
}

type ItemsByPlace = ReadonlyMap<string, PlannedItem>;

function removalsByPlace({ units }: PlanDocument): ItemsByPlace {
  return new Map(
    units.flatMap(({ unit, groups }) =>
      groups.flatMap(({ items }) =>
        items
          .filter((item) => item.kind === "remove" || isPurging(item))
          .map((item) => [`${unit} ${item.resource}`, item] as const),
      ),
    ),
  );
}

function decisionWords(decision: PlanDecision, items: ItemsByPlace, detail: DetailLevel): string {
  const { code, unit, subject, nodes, text } = decision;
  const of = unit === null ? [] : [unitName(unit)];
  const where = of.length === 0 ? "" : ` (${of[0]})`;
  const on = nodes.length === 0 ? "" : `${nodeNamesCode(nodes, detail)}${inBrackets([...manyNodes(nodes), ...of])}`;
  const subjectCode = markdownCode(truncateText(subject, detail.characters));
  switch (code) {
    case "removes": {
      const item = items.get(`${unit} ${subject}`);
      if (item !== undefined && isPurging(item)) return `everything undeclared in ${subjectCode} from ${on}`;
      const extent = item?.detail === undefined ? "" : ` (${truncatedMarkdown(item.detail, detail)})`;
      return `${subjectCode}${extent} from ${on}: ${truncatedMarkdown(item?.why ?? text, detail)}`;
    }
    case "overwrites":
      return `${subjectCode} on ${on}: changed on the node since the last run; the manual change is lost`;
    case "obstacle":
      return `${truncatedMarkdown(text, detail)} · on ${on}`;
    case "escape":
      return `${subjectCode}${nodes.length === 0 ? where : ` on ${on}`}: ${truncatedMarkdown(text, detail)}`;
    case "node-leaves":
      return truncatedMarkdown(text, detail);
    case "second-canary-missing":
      return `${of.length === 0 ? "" : `for ${of[0]}`}: ${truncatedMarkdown(text, detail)}`;
    case "last-healthy":
    case "canary":
    case "unprovable":
    case "unknown-state":
    case "stopped":
    case "no-node": {
      const those = nodes.length === 0 ? "" : ` · ${nodeNamesCode(nodes, detail)}${inBrackets(manyNodes(nodes))}`;
      return `${of.length === 0 ? "" : `${of[0]}: `}${truncatedMarkdown(text, detail)}${those}`;
    }
  }
}

/** Returns a node count for longer lists, since their names may be abbreviated as ranges. */
function manyNodes(nodes: readonly string[]): readonly string[] {
  return nodes.length > 3 ? [`${nodes.length} nodes`] : [];
}

function inBrackets(parts: readonly string[]): string {
  return parts.length === 0 ? "" : ` (${parts.join(", ")})`;
}

interface Loss {
  readonly unit: string;
  readonly item: PlannedItem;
  readonly nodes: readonly string[];
}

/** Renders destructive and released items that no decision covers. Similar items on the same nodes share a line. */
export function destructiveItemLines(document: PlanDocument, detail: DetailLevel): readonly string[] {
  const losses = lossesOf(document);
  if (losses.length === 0) return [];
  const alike = groupBy(losses, (loss) => JSON.stringify([loss.unit, lossWord(loss.item), loss.item.why, loss.nodes]));
  const lines = truncatedLines([...alike.values()], detail, (those) => lossLine(those, detail), pluralizer("line"));
  return ["", "**Destructive or no longer managed**", ...lines];
}

function lossLine(losses: readonly Loss[], detail: DetailLevel): string {
  const [first] = losses;
  if (first === undefined) return "";
  const shown = losses.slice(0, Math.min(30, detail.lines)).map(({ item: { resource, params } }) => {
    const versions = params.downgrade === true ? ` ${String(params.from)} → ${String(params.version)}` : "";
    return `${markdownCode(truncateText(resource, detail.characters))}${truncatedMarkdown(versions, detail)}`;
  });
  const more = losses.length - shown.length;
  const what = [...shown, ...(more > 0 ? [`${more} more`] : [])].join(", ");
  const { unit, item, nodes } = first;
  const on = `${nodeNamesCode(nodes, detail)}${inBrackets([...manyNodes(nodes), unitName(unit)])}`;
  return `- **${lossWord(item)}** ${what} on ${on}: ${truncatedMarkdown(item.why, detail)}`;
}

function lossesOf({ decisions, units }: PlanDocument): readonly Loss[] {
  const removes = decisions.filter(({ code }) => code === "removes");
  const decided = new Set(removes.map(({ unit, subject }) => `${unit} ${subject}`));
  const losses = new Map<string, { unit: string; item: PlannedItem; nodes: string[] }>();
  for (const { unit, groups } of units) {
    for (const { nodes, items } of groups) {
      for (const item of items) {
        if (item.kind !== "keep" && (!isDestructive(item) || decided.has(`${unit} ${item.resource}`))) continue;
        const key = `${unit} ${item.kind} ${item.verb} ${item.resource}`;
        const known = losses.get(key);
        if (known === undefined) losses.set(key, { unit, item, nodes: [...nodes] });
        else known.nodes.push(...nodes);
      }
    }
  }
  return [...losses.values()].map((loss) => ({ ...loss, nodes: loss.nodes.toSorted() }));
}

function lossWord({ kind, verb }: PlannedItem): string {
  if (kind === "keep") return "No longer managed:";
  if (kind === "remove") return "Removed:";
  if (verb === "upgrade") return "Downgraded:";
  return verb === "stop" ? "Stopped:" : "Disabled:";
}

export function pluralizer(word: string): (count: number) => string {
  return (count) => (count === 1 ? word : `${word}s`);
}

/** Renders at most `lines` entries, followed by a count of those omitted. */
export function truncatedLines<One>(
  all: readonly One[],
  { lines }: Pick<DetailLevel, "lines">,
  line: (one: One) => string,
  /** Returns the singular or plural noun for a count. */
  word: (count: number) => string,
): readonly string[] {
  const shown = all.slice(0, lines);
  const more = all.length - shown.length;
  const rest = more === 0 ? [] : [`- … and **${more} more** ${word(more)}; see the full plan`];
  return [...shown.map(line), ...rest];
}
