import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import { affectedNodes } from "../../model/document/affected-nodes.ts";
import type { PlanDocument, PlannedUnit } from "../../model/document/plan-document.ts";
import { parseUnit } from "../../model/unit.ts";
import { codeBlock, markdownCode } from "../text/markdown-text.ts";
import { visible } from "../text/printable.ts";
import { bounded, countOf } from "./plan-comment-decisions.ts";
import type { Detail } from "./plan-comment-frame.ts";
import { groupBlocks } from "./plan-comment-items.ts";
import { codeCell, cut, type NodesByName, namesCode, sentence, unitName, unitTitle } from "./plan-comment-words.ts";
import { durationLine, endedWords, nextWords, quietWords, rebootWords, secondCanaryWords } from "./plan-words.ts";

/** Renders the summary table, with one row per unit. */
export function unitTable({ units }: PlanDocument, detail: Detail): readonly string[] {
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

function row(unit: PlannedUnit, detail: Detail): string {
  const { counts, waves, pending, after, rollback, next } = unit;
  const nodes = waves.reduce((sum, wave) => sum + wave.nodes.length, 0);
  const first = waves[0]?.nodes ?? [];
  const name = parseUnit(unit.unit) !== undefined ? unitTitle(unit).replaceAll("|", "\\|") : codeCell(unit.unit);
  const when =
    after.length === 0 ? "" : `, after ${after.slice(0, 2).map(unitName).join(", ")}${after.length > 2 ? " …" : ""}`;
  const begin =
    first.length === 0
      ? sentence(nextWords({ next }), { characters: Math.min(detail.characters, 160) })
      : `${namesCode(first, detail)}${when}`;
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

export function unitSections(units: readonly PlannedUnit[], nodes: NodesByName, detail: Detail): readonly string[] {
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

function routineFold(unit: PlannedUnit, facts: readonly Fact[], detail: Detail): readonly string[] {
  if (facts.length === 0) return [];
  const about = [unit.risk, `strategy ${unit.strategy}`, sentence(nextWords(unit), detail)];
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

function unitSection(unit: PlannedUnit, unusual: readonly Fact[], detail: Detail): readonly string[] {
  const facts = [...unusual];
  if (unit.waves.length === 0) facts.push(["Status", sentence(nextWords(unit), detail)]);
  for (const { node, reason, detail: why } of unit.left_out.slice(0, 20))
    facts.push(["Skipped", `${markdownCode(node)}: ${sentence(reasonWords(reason, why), detail)}`]);
  if (unit.left_out.length > 20) facts.push(["Skipped", `and ${unit.left_out.length - 20} more`]);
  for (const line of pendingLines(unit, detail)) facts.push(["Stays pending", line]);
  if (unit.supersedes.length > 0)
    facts.push([
      "Ends",
      unit.supersedes
        .slice(0, 10)
        .map(({ id, state }) => `${markdownCode(id)} (${sentence(endedWords(state), detail)})`)
        .join(", "),
    ]);
  if (unit.next.hint !== "") facts.push(["Next", markdownCode(cut(unit.next.hint, detail.characters))]);
  return [
    "",
    `#### ${unitTitle(unit)}${unit.title === "" ? "" : ` · ${sentence(unit.title, detail)}`}`,
    ...facts.map(factLine),
    ...conflictLines(unit, detail),
  ];
}

/** The maximum number of notes per unit, enough for one per architecture plus the author's. */
const MAX_NOTES = 6;

function waveFacts(unit: PlannedUnit, detail: Detail): readonly Fact[] {
  const { waves, reasons, after } = unit;
  const hasNoCanary = waves.length === 1 && unit.blast_radius.nodes.length > 1;
  const facts: Fact[] = [["Waves", wavesLine(unit, detail), hasNoCanary]];
  if (reasons !== null && reasons.canary !== "") facts.push(["Canary", `${sentence(reasons.canary, detail)}.`]);
  if (reasons !== null && reasons.second_canary.why !== "" && waves.length > 1)
    facts.push(["Second canary", `${sentence(secondCanaryWords(reasons), detail)}.`]);
  if (after.length > 0) facts.push(["After", after.slice(0, 12).map(unitName).join(", ")]);
  const restarts = restartsLine(unit, detail);
  if (restarts !== "") facts.push(["Restarts", restarts]);
  facts.push(["Blast radius", radiusLine(unit, detail), unit.blast_radius.reboots]);
  return [...facts, ...changeFacts(unit, detail), ["Duration", durationLine(unit.duration)]];
}

/** Returns the facts of a change that is waiting for its stage. It has no waves yet, but this is its only review. */
function laterFacts(unit: PlannedUnit, detail: Detail): readonly Fact[] {
  return affectedNodes(unit).length === 0 ? [] : changeFacts(unit, detail).map(([label, text]) => [label, text, true]);
}

function changeFacts(unit: PlannedUnit, detail: Detail): readonly Fact[] {
  const { rollback } = unit;
  const facts: Fact[] = [];
  facts.push([
    "Rollback",
    `${rollback.tier === "none" ? "none: " : ""}${commandCode(cut(rollback.how, detail.characters))}`,
    rollback.tier === "none",
  ]);
  const mayLockOut = unit.groups.some(({ items }) => items.some(({ guarded }) => guarded));
  facts.push(["If it fails", `${sentence(rollback.on_failure, detail)}.`, rollback.automatic !== true || mayLockOut]);
  for (const note of unit.notes.slice(0, MAX_NOTES)) facts.push(["Note", `${sentence(note, detail)}.`, true]);
  return facts;
}

/**
 * Renders a command as code. A multi-line command needs a code block, because joining its lines would change its
 * meaning.
 */
function commandCode(command: string): string {
  const lines = command.trimEnd().split("\n");
  if (lines.length === 1) return markdownCode(command.trimEnd());
  return codeBlock(lines.map(visible), "sh")
    .map((line) => `\n  ${line}`)
    .join("");
}

/** Renders the sequence of waves, such as `web-01 (canary) → web-02 … web-09 (8 nodes)`. */
function wavesLine({ waves, reasons, strategy }: PlannedUnit, detail: Detail): string {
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
    return `${namesCode(nodes, detail)}${notes.length === 0 ? "" : ` (${notes.join(", ")})`}`;
  });
  const more = waves.length - shown.length;
  return [...shown, ...(more > 0 ? [plural(more, "more wave")] : [])].join(" → ");
}

/** Lists the services that restart in each wave, or once if all waves are the same. */
function restartsLine({ waves }: PlannedUnit, detail: Detail): string {
  const told = waves.map(({ restarts, nodes }) =>
    restarts
      .slice(0, 12)
      .map(({ unit, how, nodes: on }) => {
        const where = on.length === nodes.length ? "" : ` on ${namesCode(on, detail)}`;
        return `${how === "reload" ? "reload of " : ""}${markdownCode(cut(unit, detail.characters))}${where}`;
      })
      .join(", "),
  );
  if (told.every((text) => text === "")) return "";
  if (new Set(told).size === 1) return `${told[0]}${waves.length === 1 ? "" : " on every node, wave by wave"}`;
  return told
    .flatMap((text, index) => (text === "" ? [] : [`wave ${index + 1}: ${text}`]))
    .slice(0, 12)
    .join(" → ");
}

function radiusLine(unit: PlannedUnit, detail: Detail): string {
  const { nodes, last_healthy } = unit.blast_radius;
  const restarts = unit.waves[0]?.restarts ?? [];
  const units = restarts.slice(0, 12).map(({ unit, how }) => `${markdownCode(cut(unit, detail.characters))} ${how}s`);
  const what = units.length === 0 ? quietWords(unit) : [units.join(", ")];
  const last = last_healthy
    .slice(0, 12)
    .map(
      ({ class: name, wave, nodes: on }) =>
        `**${markdownCode(cut(name, detail.characters))} has no other healthy node during wave ${wave + 1}** (${namesCode(on, detail)})`,
    );
  return `${plural(nodes.length, "node")} before the first gate; ${[...what, ...rebootWords(unit), ...last].join("; ")}.`;
}

/** Lists the nodes that stay pending, grouped by reason. */
function pendingLines({ pending }: PlannedUnit, detail: Detail): readonly string[] {
  const alike = groupBy(pending, ({ reason, detail: why }) => reasonWords(reason, why));
  const lines = [...alike].map(([words, those]) => {
    const names = those.map(({ node }) => node);
    return `${namesCode(names, detail)}${names.length > 3 ? ` (${names.length} nodes)` : ""}: ${sentence(words, detail)}`;
  });
  return lines.length <= 20 ? lines : [...lines.slice(0, 20), `and ${lines.length - 20} more reasons`];
}

function reasonWords(reason: string, why: string): string {
  return why === "" ? reason : `${reason}, ${why}`;
}

function conflictLines({ conflicts }: PlannedUnit, detail: Detail): readonly string[] {
  return bounded(
    conflicts,
    { lines: Math.min(20, detail.lines) },
    ({ with: other, why }) => `- **Conflict** with ${sentence(other, detail)}: ${sentence(why, detail)}`,
    countOf("conflict"),
  );
}
