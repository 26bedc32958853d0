import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import { affectedNodes } from "../../model/document/affected-nodes.ts";
import type { PlanDocument, PlannedUnit } from "../../model/document/plan-document.ts";
import { parseUnit } from "../../model/unit.ts";
import { codeBlock, markdownCode } from "../text/markdown-text.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { pluralizer, truncatedLines } from "./plan-comment-decisions.ts";
import type { DetailLevel } from "./plan-comment-frame.ts";
import { groupBlocks } from "./plan-comment-items.ts";
import {
  codeCell,
  type NodesByName,
  nodeNamesCode,
  truncatedMarkdown,
  truncateText,
  unitName,
  unitTitle,
} from "./plan-comment-words.ts";
import {
  describeNextAction,
  describeReboots,
  describeRestartRisk,
  describeSecondCanary,
  describeSupersededState,
  durationLine,
} from "./plan-words.ts";

/** Renders the summary table, with one row per unit. */
export function unitTable({ units }: PlanDocument, detail: DetailLevel): readonly string[] {
  const shown = units.slice(0, detail.rows);
  const more = units.length - shown.length;
  if (units.length === 0) return [];
  const rest = more === 0 ? [] : ["", `… and **${plural(more, "more unit")}**; see the full plan.`];
  if (shown.length === 0) return rest;
  return [
    "",
    "| unit | nodes | create | change | unknown | remove | restart | first node | stays pending | rollback |",
    "|---|--:|--:|--:|--:|--:|--:|---|--:|---|",
    ...shown.map((unit) => row(unit, detail)),
    ...rest,
  ];
}

function row(unit: PlannedUnit, detail: DetailLevel): string {
  const { counts, waves, pending, after, rollback, next } = unit;
  const nodes = waves.reduce((sum, wave) => sum + wave.nodes.length, 0);
  const first = waves[0]?.nodes ?? [];
  const name = parseUnit(unit.unit) !== undefined ? unitTitle(unit).replaceAll("|", "\\|") : codeCell(unit.unit);
  const when =
    after.length === 0 ? "" : `, after ${after.slice(0, 2).map(unitName).join(", ")}${after.length > 2 ? " …" : ""}`;
  const begin =
    first.length === 0
      ? truncatedMarkdown(describeNextAction({ next }), { characters: Math.min(detail.characters, 160) })
      : `${nodeNamesCode(first, detail)}${when}`;
  const remove = counts.remove > 0 ? `**${counts.remove}**` : "0";
  const cells = [
    name,
    nodes,
    counts.create,
    counts.change,
    counts.unknown,
    remove,
    counts.restart,
    begin,
    pending.length,
    nodes === 0 ? "" : rollbackCell(rollback),
  ];
  return `| ${cells.join(" | ")} |`;
}

function rollbackCell({ automatic, tier }: PlannedUnit["rollback"]): string {
  if (automatic === true) return "automatic";
  return tier === "none" ? "**none**" : "**manual**";
}

/** A labelled fact about a unit. Unusual facts are shown above the diffs, and routine ones are collapsed below. */
type Fact = readonly [label: string, text: string, isUnusual?: boolean];

function factLine([label, text]: Fact): string {
  return `- **${label}** ${text}`;
}

export function unitSections(
  units: readonly PlannedUnit[],
  nodes: NodesByName,
  detail: DetailLevel,
): readonly string[] {
  const shown = units.slice(0, detail.sections);
  return shown.flatMap((unit) => {
    const facts = unit.waves.length === 0 ? laterFacts(unit, detail) : waveFacts(unit, detail);
    return [
      ...unitSection(
        unit,
        facts.filter(([, , isUnusual]) => isUnusual),
        detail,
      ),
      ...groupBlocks(unit.groups, nodes, detail),
      ...routineFold(
        unit,
        facts.filter(([, , isUnusual]) => !isUnusual),
        detail,
      ),
    ];
  });
}

function routineFold(unit: PlannedUnit, facts: readonly Fact[], detail: DetailLevel): readonly string[] {
  if (facts.length === 0) return [];
  const about = [unit.risk, `strategy ${unit.strategy}`, truncatedMarkdown(describeNextAction(unit), detail)];
  return [
    "",
    `<details><summary>Rollout in ${plural(unit.waves.length, "wave")}</summary>`,
    "",
    about.join(" · "),
    "",
    ...facts.map(factLine),
    "",
    "</details>",
  ];
}

function unitSection(unit: PlannedUnit, unusual: readonly Fact[], detail: DetailLevel): readonly string[] {
  const facts = [...unusual];
  if (unit.waves.length === 0) facts.push(["Status", truncatedMarkdown(describeNextAction(unit), detail)]);
  for (const { node, reason, detail: why } of unit.left_out.slice(0, 20))
    facts.push(["Skipped", `${markdownCode(node)}: ${truncatedMarkdown(reasonWords(reason, why), detail)}`]);
  if (unit.left_out.length > 20) facts.push(["Skipped", `and ${unit.left_out.length - 20} more`]);
  for (const line of pendingLines(unit, detail)) facts.push(["Stays pending", line]);
  if (unit.supersedes.length > 0)
    facts.push([
      "Ends",
      unit.supersedes
        .slice(0, 10)
        .map(({ id, state }) => `${markdownCode(id)} (${truncatedMarkdown(describeSupersededState(state), detail)})`)
        .join(", "),
    ]);
  if (unit.next.hint !== "") facts.push(["Next", markdownCode(truncateText(unit.next.hint, detail.characters))]);
  return [
    "",
    `#### ${unitTitle(unit)}${unit.title === "" ? "" : ` · ${truncatedMarkdown(unit.title, detail)}`}`,
    ...facts.map(factLine),
    ...conflictLines(unit, detail),
  ];
}

/** The maximum number of notes per unit, enough for one per architecture plus the author's. */
const MAX_NOTES = 6;

function waveFacts(unit: PlannedUnit, detail: DetailLevel): readonly Fact[] {
  const { waves, reasons, after } = unit;
  const hasNoCanary = waves.length === 1 && unit.blast_radius.nodes.length > 1;
  const facts: Fact[] = [["Waves", wavesLine(unit, detail), hasNoCanary]];
  if (reasons !== null && reasons.canary !== "")
    facts.push(["Canary", `${truncatedMarkdown(reasons.canary, detail)}.`]);
  if (reasons !== null && reasons.second_canary.why !== "" && waves.length > 1)
    facts.push(["Second canary", `${truncatedMarkdown(describeSecondCanary(reasons), detail)}.`]);
  if (after.length > 0) facts.push(["After", after.slice(0, 12).map(unitName).join(", ")]);
  const restarts = restartsLine(unit, detail);
  if (restarts !== "") facts.push(["Restarts", restarts]);
  facts.push(["Blast radius", radiusLine(unit, detail), unit.blast_radius.reboots]);
  return [...facts, ...changeFacts(unit, detail), ["Duration", durationLine(unit.duration)]];
}

/** Returns the facts of a change that is waiting for its stage. It has no waves yet, but this is its only review. */
function laterFacts(unit: PlannedUnit, detail: DetailLevel): readonly Fact[] {
  return affectedNodes(unit).length === 0 ? [] : changeFacts(unit, detail).map(([label, text]) => [label, text, true]);
}

function changeFacts(unit: PlannedUnit, detail: DetailLevel): readonly Fact[] {
  const { rollback } = unit;
  const facts: Fact[] = [];
  facts.push([
    "Rollback",
    `${rollback.tier === "none" ? "none: " : ""}${commandCode(truncateText(rollback.how, detail.characters))}`,
    rollback.tier === "none",
  ]);
  const mayLockOut = unit.groups.some(({ items }) => items.some(({ guarded }) => guarded));
  facts.push([
    "If it fails",
    `${truncatedMarkdown(rollback.on_failure, detail)}.`,
    rollback.automatic !== true || mayLockOut,
  ]);
  for (const note of unit.notes.slice(0, MAX_NOTES)) facts.push(["Note", `${truncatedMarkdown(note, detail)}.`, true]);
  return facts;
}

/**
 * Renders a command as code. A multi-line command needs a code block, because joining its lines would change its
 * meaning.
 */
function commandCode(command: string): string {
  const lines = command.trimEnd().split("\n");
  if (lines.length === 1) return markdownCode(command.trimEnd());
  return codeBlock(lines.map(escapeUnprintable), "sh")
    .map((line) => `\n  ${line}`)
    .join("");
}

/** Renders the sequence of waves, such as `web-01 (canary) → web-02 … web-09 (8 nodes)`. */
function wavesLine({ waves, reasons, strategy }: PlannedUnit, detail: DetailLevel): string {
  const isStaged = strategy === "waves" && reasons !== null;
  const shown = waves.slice(0, 12).map(({ nodes }, index) => {
    const role =
      !isStaged || waves.length < 2
        ? ""
        : index === 0
          ? "canary"
          : index === 1 && !reasons.second_canary.missing
            ? "second canary"
            : "";
    const notes = [role, ...(nodes.length > 3 ? [`${nodes.length} nodes`] : [])].filter((part) => part !== "");
    return `${nodeNamesCode(nodes, detail)}${notes.length === 0 ? "" : ` (${notes.join(", ")})`}`;
  });
  const more = waves.length - shown.length;
  return [...shown, ...(more > 0 ? [plural(more, "more wave")] : [])].join(" → ");
}

/** Lists the services that restart in each wave, or once if all waves are the same. */
function restartsLine({ waves }: PlannedUnit, detail: DetailLevel): string {
  const perWave = waves.map(({ restarts, nodes }) =>
    restarts
      .slice(0, 12)
      .map(({ unit, how, nodes: on }) => {
        const where = on.length === nodes.length ? "" : ` on ${nodeNamesCode(on, detail)}`;
        return `${how === "reload" ? "reload of " : ""}${markdownCode(truncateText(unit, detail.characters))}${where}`;
      })
      .join(", "),
  );
  if (perWave.every((text) => text === "")) return "";
  if (new Set(perWave).size === 1) return `${perWave[0]}${waves.length === 1 ? "" : " on every node, wave by wave"}`;
  return perWave
    .flatMap((text, index) => (text === "" ? [] : [`wave ${index + 1}: ${text}`]))
    .slice(0, 12)
    .join(" → ");
}

function radiusLine(unit: PlannedUnit, detail: DetailLevel): string {
  const { nodes, last_healthy } = unit.blast_radius;
  const restarts = unit.waves[0]?.restarts ?? [];
  const units = restarts
    .slice(0, 12)
    .map(({ unit, how }) => `${markdownCode(truncateText(unit, detail.characters))} ${how}s`);
  const what = units.length === 0 ? describeRestartRisk(unit) : [units.join(", ")];
  const last = last_healthy
    .slice(0, 12)
    .map(
      ({ class: name, wave, nodes: on }) =>
        `**${markdownCode(truncateText(name, detail.characters))} has no other healthy node during wave ${wave + 1}** (${nodeNamesCode(on, detail)})`,
    );
  return `${plural(nodes.length, "node")} before the first gate; ${[...what, ...describeReboots(unit), ...last].join("; ")}.`;
}

/** Lists the nodes that stay pending, grouped by reason. */
function pendingLines({ pending }: PlannedUnit, detail: DetailLevel): readonly string[] {
  const alike = groupBy(pending, ({ reason, detail: why }) => reasonWords(reason, why));
  const lines = [...alike].map(([words, those]) => {
    const names = those.map(({ node }) => node);
    return `${nodeNamesCode(names, detail)}${names.length > 3 ? ` (${names.length} nodes)` : ""}: ${truncatedMarkdown(words, detail)}`;
  });
  return lines.length <= 20 ? lines : [...lines.slice(0, 20), `and ${lines.length - 20} more reasons`];
}

function reasonWords(reason: string, why: string): string {
  return why === "" ? reason : `${reason}, ${why}`;
}

function conflictLines({ conflicts }: PlannedUnit, detail: DetailLevel): readonly string[] {
  return truncatedLines(
    conflicts,
    { lines: Math.min(20, detail.lines) },
    ({ with: other, why }) =>
      `- **Conflict** with ${truncatedMarkdown(other, detail)}: ${truncatedMarkdown(why, detail)}`,
    pluralizer("conflict"),
  );
}
