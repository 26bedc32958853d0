import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import { affectedNodes } from "../../model/document/affected-nodes.ts";
import type {
  PlanDecision,
  PlanDocument,
  PlanFinding,
  PlannedGroup,
  PlannedItem,
  PlannedNode,
  PlannedUnit,
} from "../../model/document/plan-document.ts";
import type { TrustChange } from "../../model/document/trust-change.ts";
import type { Paint } from "../text/colour.ts";
import { codePointLength } from "../text/columns.ts";
import { renderContentComparison } from "../text/content-diff.ts";
import { formatTimestamp } from "../text/format-timestamp.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { clipToWidth, fittedColumns, PAGE_WIDTH, wrapWords } from "../text/wrap.ts";
import {
  countUnverifiedRemovals,
  describeNextAction,
  describeReboots,
  describeRestartRisk,
  describeSecondCanary,
  describeSupersededState,
  durationLine,
  formatCounts,
  formatGeneration,
  formatItemAction,
  formatItemReasons,
  formatNames,
  formatRollback,
  formatUnit,
} from "./plan-words.ts";
import { formatTrustChange } from "./trust-words.ts";

export interface PlanView {
  /** True to show changes to file content. */
  readonly diff: boolean;
  /** The next command to suggest, if any. */
  readonly next?: string | null;
}

/** Renders a plan for the terminal: blocking problems, then decisions, then each unit. */
export function renderPlan(document: PlanDocument, paint: Paint, view: PlanView = { diff: false }): string {
  const { blocks, warnings, trust, decisions, units } = document;
  return [
    ...headline(document, paint),
    ...section("Blocks", findingLines(blocks, paint.red, paint), paint),
    ...section("Warnings", findingLines(warnings, paint.yellow, paint), paint),
    ...section("Trust", trust.flatMap(trustLines), paint),
    ...section("To decide", decisionLines(decisions, paint), paint),
    ...units.flatMap((unit) => ["", ...unitLines(unit, view, paint)]),
    "",
    ...ending(document, view, paint),
    "",
  ].join("\n");
}

function headline(document: PlanDocument, paint: Paint): string[] {
  const { counts, units, worst_risk } = document;
  const scope = `${plural(counts.units, "unit")} on ${counts.nodes} of ${plural(counts.of_nodes, "node")}`;
  const isUnknown = document.blocks.length > 0 && units.length === 0;
  const what = isUnknown ? ["blocked"] : [scope, formatCounts(counts, countUnverifiedRemovals(units))];
  const parts = [formatGeneration(document), ...what];
  const risk = worst_risk === "none" ? [] : [`highest risk: ${worst_risk}`];
  const facts = factsLine(document).flatMap((line) => wrapWords(escapeUnprintable(line), PAGE_WIDTH));
  return [...wrapWords([...parts, ...risk].join(" · "), PAGE_WIDTH).map(paint.bold), ...facts.map(paint.dim)];
}

/** Describes what the plan is based on, grouping nodes by when they were last checked. */
function factsLine({ nodes, observed, live }: PlanDocument): string[] {
  if (nodes.length === 0) return [];
  const stories = groupBy(nodes, describeBasis);
  const told = [...stories].map(([story, those]) =>
    those.length === 1 ? `${those[0]?.node} ${story}` : `${those.length} nodes ${story}`,
  );
  const record =
    observed.commit === null ? "nothing is recorded yet" : `based on observed state ${observed.commit.slice(0, 7)}`;
  return [[live ? "based on what nodes answered now" : record, ...told].join(" · ")];
}

function describeBasis({ basis, observed_at, silent, down }: PlannedNode): string {
  const read =
    basis === "live" ? "read now" : observed_at === null ? "never read" : `read ${formatTimestamp(observed_at)}`;
  return [read, ...(silent ? ["no answer since"] : []), ...(down === null ? [] : [`down: ${down.reason}`])].join(", ");
}

function section(title: string, lines: readonly string[], paint: Paint): string[] {
  return lines.length === 0 ? [] : ["", paint.bold(title), ...lines];
}

function findingLines(findings: readonly PlanFinding[], colour: (text: string) => string, paint: Paint): string[] {
  return findings.flatMap(({ code, file, line, message, hint }) => {
    const place = file === null ? "" : `${escapeUnprintable(file)}${line === null ? "" : `:${line}`} `;
    const told = wrapWords(`${place}${code}: ${escapeUnprintable(message)}`, PAGE_WIDTH - 4);
    return [
      ...told.map((text, index) => (index === 0 ? `  ${text.replace(`${code}:`, `${colour(code)}:`)}` : `    ${text}`)),
      paint.dim(`    ${escapeUnprintable(hint)}`),
    ];
  });
}

/** Wraps a trust change across lines without ever truncating it. */
function trustLines(change: TrustChange): string[] {
  return formatTrustChange(change)
    .split("\n")
    .flatMap((line) => wrapWords(line, PAGE_WIDTH - 4))
    .map((line, index) => (index === 0 ? `  ${line}` : `    ${line}`));
}

/** Renders the plan's decisions, merging those that are the same for several units. */
function decisionLines(decisions: readonly PlanDecision[], paint: Paint): string[] {
  const facts = [...groupBy(decisions, (decision) => `${decision.code} ${factOf(decision)}`).values()];
  const rows = facts.map((those) => {
    const [first] = those as [PlanDecision, ...PlanDecision[]];
    const units = [...new Set(those.flatMap(({ unit }) => unit ?? []))];
    const nodes = [...new Set(those.flatMap((decision) => decision.nodes))].sort();
    const text = those.length === 1 ? first.text : factOf(first);
    const told = [
      text,
      ...(units.length > 1 ? [formatNames(units)] : []),
      ...(nodes.length > 0 ? [formatNames(nodes)] : []),
    ];
    return [
      first.code,
      units.length > 1 ? plural(units.length, "unit") : (units[0] ?? ""),
      escapeUnprintable(told.join(" · ")),
    ];
  });
  return fittedColumns(rows, "  ").flatMap((lines, index) => painted(lines, rows[index]?.[0] ?? "", paint.yellow));
}

/** Returns a decision's text without its single node's name, so that similar decisions can be grouped. */
function factOf({ text, nodes }: PlanDecision): string {
  return nodes.length === 1 ? text.replace(` ${nodes[0]}`, "") : text;
}

/** Colours a row's first cell after alignment, because escape codes would distort the column widths. */
function painted(lines: readonly string[], cell: string, colour: (text: string) => string): string[] {
  return lines.map((line, index) => (index === 0 ? line.replace(cell, () => colour(cell)) : line));
}

function unitLines(unit: PlannedUnit, view: PlanView, paint: Paint): string[] {
  const facts = unitFacts(unit).map(([name, text]) => [name, escapeUnprintable(text)]);
  return [
    `${paint.bold(formatUnit(unit))} · ${unit.risk} · ${unit.strategy} · ${escapeUnprintable(describeNextAction(unit))}`,
    ...(unit.title === "" ? [] : [paint.dim(`  ${clipToWidth(escapeUnprintable(unit.title), PAGE_WIDTH - 2)}`)]),
    ...fittedColumns(facts, "  ").flat(),
    ...[...groupBy(unit.groups, ({ same }) => same).values()].flatMap(([first, ...more]) =>
      first === undefined ? [] : groupLines([first, ...more], view, paint),
    ),
  ];
}

type Fact = readonly [name: string, text: string];

function unitFacts(unit: PlannedUnit): Fact[] {
  const { waves, left_out, pending, supersedes, next } = unit;
  return [
    ...(waves.length > 0 ? waveFacts(unit) : changeFacts(unit)),
    ...left_out.map(({ node, reason, detail }): Fact => ["skipped", `${node}: ${reason}${inBrackets(detail)}`]),
    ...pending.map(({ node, reason, detail }): Fact => ["stays pending", `${node}: ${reason}${inBrackets(detail)}`]),
    ...(supersedes.length > 0
      ? [
          [
            "ends",
            supersedes.map(({ id, state }) => `${id} (${describeSupersededState(state)})`).join(", "),
          ] satisfies Fact,
        ]
      : []),
    ...(next.hint === "" ? [] : [["next", next.hint] satisfies Fact]),
  ];
}

function waveFacts(unit: PlannedUnit): Fact[] {
  const { waves, reasons, after, duration } = unit;
  const facts: readonly Fact[] = [
    ["waves", waves.map((wave) => formatNames(wave.nodes)).join(" → ")],
    ["canary", reasons?.canary ?? ""],
    ["second canary", describeSecondCanary(reasons)],
    ["after", after.join(", ")],
    ["blast radius", radiusWords(unit)],
    ...waves.map(({ restarts }, index): Fact => {
      const told = restarts.map(({ unit: name, how, nodes }) => `${name} ${how} on ${formatNames(nodes)}`);
      return [`wave ${index + 1}`, told.join(", ")];
    }),
    ...changeFacts(unit),
    ["duration", durationLine(duration)],
  ];
  return facts.filter(([, text]) => text !== "");
}

/** Returns the rollback facts and notes, which also apply to a change that is waiting for its stage. */
function changeFacts(unit: PlannedUnit): Fact[] {
  if (affectedNodes(unit).length === 0) return [];
  const { rollback } = unit;
  return [
    ["rollback", formatRollback(rollback)],
    ["if it fails", rollback.on_failure],
    ...unit.notes.map((note): Fact => ["note", note]),
  ];
}

function inBrackets(detail: string): string {
  return detail === "" ? "" : ` (${detail})`;
}

function radiusWords(unit: PlannedUnit): string {
  const { nodes, restarts, last_healthy } = unit.blast_radius;
  const what = restarts.length === 0 ? describeRestartRisk(unit) : [`restarts or reloads ${restarts.join(", ")}`];
  const last = last_healthy.map(({ class: name, wave }) => `no healthy ${name} is left in wave ${wave + 1}`);
  return [`${plural(nodes.length, "node")} before the first gate`, ...what, ...describeReboots(unit), ...last].join(
    "; ",
  );
}

/** Renders node groups with identical items together. An explanation that most items share is printed once. */
function groupLines(groups: readonly [PlannedGroup, ...PlannedGroup[]], view: PlanView, paint: Paint): string[] {
  const [{ items }] = groups;
  const count = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const same = count === 1 ? plural(items.length, "item") : `the same ${plural(items.length, "item")} on all ${count}`;
  const shared = sharedExplanation(items);
  const rows = items.map((item) => {
    const explanation = explanationOf(item);
    const why = [formatItemReasons(item), ...(explanation === shared ? [] : [explanation])].filter(
      (part) => part !== "",
    );
    return [
      item.kind,
      formatItemAction(item),
      escapeUnprintable(item.resource),
      escapeUnprintable([item.detail ?? [], why].flat().join(" · ")),
    ];
  });
  const heads = groups.map(({ class: name, nodes }) => escapeUnprintable(`${name} · ${formatNames(nodes)}`)).join("; ");
  const told = [same, ...(shared === null ? [] : [escapeUnprintable(shared)])].join(" · ");
  const oneLine = `${heads}  ${told}`;
  const head =
    codePointLength(oneLine) + 2 <= PAGE_WIDTH
      ? [oneLine]
      : [...wrapWords(heads, PAGE_WIDTH - 2), ...wrapWords(told, PAGE_WIDTH - 2)];
  const fitted = fittedColumns(rows, "    ");
  return [
    ...head.map((line) => `  ${line}`),
    ...items.flatMap((item, index) => [
      ...painted(fitted[index] ?? [], item.kind, kindPaint(item, paint)),
      ...item.runs.flatMap((run) => runLines(run, paint)),
      ...(view.diff ? contentOf(item, paint) : []),
    ]),
  ];
}

/** Prints a command in full, line by line, because joining the lines could hide code behind a shell comment. */
function runLines({ step, text, as }: PlannedItem["runs"][number], paint: Paint): string[] {
  const lines = text.trim().split("\n");
  return [
    `      ${paint.dim(`${step} as ${escapeUnprintable(as)}:`)}`,
    ...lines.map((line) => `      ${paint.dim("│")} ${line.split("\t").map(escapeUnprintable).join("\t")}`),
  ];
}

/** Returns the explanation that more than half of the items share, or null. */
function sharedExplanation(items: readonly PlannedItem[]): string | null {
  const grounds = [...groupBy(items.map(explanationOf), (explanation) => explanation).values()];
  return grounds.find((those) => those.length * 2 > items.length)?.[0] ?? null;
}

function explanationOf({ why }: PlannedItem): string {
  return why;
}

function contentOf({ content }: PlannedItem, paint: Paint): string[] {
  if (content === null) return [];
  const lines =
    content.status === "changed"
      ? [`${paint.dim("│")} ${paint.dim(escapeUnprintable(content.message))}`]
      : renderContentComparison(content, paint);
  return lines.map((line) => `      ${line}`);
}

function kindPaint({ kind }: PlannedItem, paint: Paint): (text: string) => string {
  if (kind === "create") return paint.green;
  return kind === "remove" || kind === "obstacle" ? paint.red : paint.yellow;
}

function ending(document: PlanDocument, { diff, next = null }: PlanView, paint: Paint): string[] {
  const { blocks, counts, trust, units, live } = document;
  if (blocks.length > 0)
    return [paint.red(`blocked by ${plural(blocks.length, "problem")}: to be fixed before the merge`)];
  const then = next === null ? [] : [paint.bold(`next: ${escapeUnprintable(next)}`)];
  if (counts.units === 0) {
    return [
      trust.length === 0 ? "nothing to do" : `no unit changes; ${plural(trust.length, "trust change")}, listed above`,
      ...then,
    ];
  }
  const hidden = !diff && units.some(({ groups }) => groups.some(({ items }) => items.some(({ content }) => content)));
  return [
    `${formatCounts(counts, countUnverifiedRemovals(units))} · nothing runs before the merge`,
    ...(hidden ? [paint.dim("show file changes: rollcall plan --diff")] : []),
    ...(live ? [] : [paint.dim("no node was asked for this plan; to ask them now: rollcall plan --live")]),
    ...then,
  ];
}
