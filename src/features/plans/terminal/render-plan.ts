import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type {
  PlanDocument,
  PlanFinding,
  PlannedItem,
  PlannedNode,
  PlannedWork,
} from "../../../model/document/plan-document.ts";
import type { PlannedSchedule } from "../../../model/document/planned-schedule.ts";
import { describeFreeze } from "../../../observed/freeze.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { codePointLength } from "../../../output/text/columns.ts";
import { renderContentComparison } from "../../../output/text/content-diff.ts";
import { joinPhrases, type Phrase, phrase, phraseText } from "../../../output/text/phrase.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { clipToWidth, fittedColumns, PAGE_WIDTH, wrapWords } from "../../../output/text/wrap.ts";
import type { Triggers } from "../overview/course.ts";
import { itemLabel } from "../overview/effects.ts";
import type { Notice } from "../overview/notices.ts";
import { type PlanOverview, planOverview } from "../overview/plan-overview.ts";
import {
  describeNextAction,
  describeReach,
  describeReboots,
  describeRestartRisk,
  describeSecondCanary,
  describeSupersededState,
  describeWork,
  durationLine,
  formatGeneration,
  formatItemAction,
  formatItemReasons,
  formatNames,
  formatRollback,
  formatTotals,
  formatUnit,
  hasPlainRollback,
  itemKindWord,
  reachesOneNode,
} from "../overview/plan-words.ts";
import type { ShownUnit } from "../overview/shown-units.ts";
import { formatTrustChange } from "../overview/trust-words.ts";
import { draftLines } from "./draft-lines.ts";

export interface PlanView {
  /** True to show changes to file content. */
  readonly diff: boolean;
  /** The services whose Compose files declare no health check, as in `compose:shop/app`. */
  readonly unchecked?: ReadonlySet<string>;
  /** The next command to suggest, if any. */
  readonly next?: string | null;
}

const TRIGGERS: Triggers = { start: phrase`Next run`, promote: "rollcall rollout promote UNIT", release: "start" };

/** Renders a plan in full: its overview, and then each unit. */
export function renderPlan(document: PlanDocument, paint: Paint, view: PlanView = { diff: false }): string {
  const { blocks, warnings } = document;
  const overview = planOverview(document, TRIGGERS);
  const { carried, trust, dangers, causes, stages, failure, notices, units, released, due, backlog } = overview;
  const trusted = [
    ...trust.changes.map(formatTrustChange),
    ...(trust.newNodes === null ? [] : [phraseText(trust.newNodes)]),
    ...(view.diff ? trust.identities.map(formatTrustChange) : []),
  ];

  const course = [
    ...stages.map(({ when, what }) => phrase`${when}: ${what}`),
    ...(failure.length === 0 ? [] : [joinPhrases(failure, " ")]),
  ];

  return [
    ...headline(document, overview, paint),
    ...section(
      "Freeze",
      document.freeze ? wrappedLines(escapeUnprintable(describeFreeze(document.freeze))) : [],
      paint,
    ),
    ...section("Blocks", findingLines(blocks, paint.red, paint), paint),
    ...section("Earlier changes", phraseLines(carried), paint),
    ...section("Warnings", findingLines(warnings, paint.yellow, paint), paint),
    ...section("Trust", trusted.flatMap(wrappedLines), paint),
    ...section("To decide", labelledLines(dangers, paint.yellow), paint),
    ...section("Values", phraseLines(causes.values), paint),
    ...section("Rollout", [...phraseLines(course), ...labelledLines(notices, paint.dim)], paint),
    ...section("This merge releases", phraseLines(released === null ? [] : [released.summary]), paint),
    ...section("Due anyway", phraseLines(due), paint),
    ...section("Not now", phraseLines(backlog), paint),
    ...(document.schedules ?? []).flatMap((schedule) => ["", ...scheduleLines(schedule, paint)]),
    ...draftLines(document, paint),
    ...units.flatMap((unit) => ["", ...unitLines(unit, view, paint)]),
    ...section("", ending(document, overview, view, paint), paint),
    "",
  ].join("\n");
}

function headline(document: PlanDocument, { headline, units }: PlanOverview, paint: Paint): string[] {
  const flags = [headline.alarms.map(phraseText), headline.assurances].flatMap((words) =>
    words.length === 0 ? [] : words.join(", "),
  );
  const totals = units.length === 0 ? [] : [formatTotals(document, units)];
  const facts = [[formatGeneration(document), ...totals].join(" · "), ...factsLine(document)];
  return [
    ...wrapWords([phraseText(headline.action), ...flags].join(" · "), PAGE_WIDTH).map(paint.bold),
    ...facts.flatMap((line) => wrapWords(escapeUnprintable(line), PAGE_WIDTH)).map(paint.dim),
  ];
}

/** Describes what the plan is based on, grouping nodes by when they were last checked. */
function factsLine({ nodes, observed, live }: PlanDocument): string[] {
  if (nodes.length === 0) return [];
  const stories = Map.groupBy(nodes, describeBasis);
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
  return lines.length === 0 ? [] : ["", ...(title === "" ? [] : [paint.bold(title)]), ...lines];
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

/** Wraps a text across lines without ever truncating it. */
function wrappedLines(text: string): string[] {
  return text
    .split("\n")
    .flatMap((line) => wrapWords(line, PAGE_WIDTH - 4))
    .map((line, index) => (index === 0 ? `  ${line}` : `    ${line}`));
}

function phraseLines(phrases: readonly Phrase[]): string[] {
  return phrases.map(phraseText).flatMap(wrappedLines);
}

function labelledLines(entries: readonly Notice[], colour: (text: string) => string): string[] {
  return entries.flatMap(({ label, text }) => painted(wrappedLines(`${label}: ${phraseText(text)}`), label, colour));
}

/** Colours a row's first cell after alignment, because escape codes would distort the column widths. */
function painted(lines: readonly string[], cell: string, colour: (text: string) => string): string[] {
  return lines.map((line, index) => (index === 0 ? line.replace(cell, () => colour(cell)) : line));
}

/** Lists a recurring parcel's next rounds and its commands. Rounds need no review, so reviewers must see them here. */
export function scheduleLines({ unit, next, runs }: PlannedSchedule, paint: Paint): string[] {
  return [
    `${paint.bold(unit)} · recurring`,
    ...(next.length === 0 ? [] : [`  next rounds  ${next.map((at) => formatTimestamp(at)).join(", ")}`]),
    ...runs.flatMap((run) => runLines(run, paint)),
  ];
}

function unitLines(unit: ShownUnit, view: PlanView, paint: Paint): string[] {
  const facts = unitFacts(unit).map(([name, text]) => [name, escapeUnprintable(text)]);
  return [
    `${paint.bold(formatUnit(unit))} · ${unit.risk} · ${unit.strategy} · ${escapeUnprintable(describeNextAction(unit))}`,
    ...(unit.title === "" ? [] : [paint.dim(`  ${clipToWidth(escapeUnprintable(unit.title), PAGE_WIDTH - 2)}`)]),
    ...fittedColumns(facts, "  ").flat(),
    ...[
      ...Map.groupBy(
        unit.works.filter(({ items }) => items.length > 0),
        (work) => `${describeWork(work)} ${work.same}`,
      ).values(),
    ].flatMap(([first, ...more]) => (first === undefined ? [] : groupLines([first, ...more], view, paint))),
  ];
}

type Fact = readonly [name: string, text: string];

function unitFacts(unit: ShownUnit): Fact[] {
  const { waves, supersedes, next } = unit;
  return [
    ...(waves.length > 0 ? waveFacts(unit) : changeFacts(unit)),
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

function waveFacts(unit: ShownUnit): Fact[] {
  const { waves, reasons, after, duration } = unit;
  const order: readonly Fact[] = [
    ["waves", waves.map((wave) => formatNames(wave.nodes)).join(" → ")],
    ["canary", reasons?.canary ?? ""],
    ["second canary", describeSecondCanary(unit)],
  ];

  const facts: readonly Fact[] = [
    ...(reachesOneNode(unit) ? [] : order),
    ["after", after.join(", ")],
    [reachesOneNode(unit) ? "services" : "blast radius", radiusWords(unit)],
    ...changeFacts(unit),
    ["duration", durationLine(duration)],
  ];
  return facts.filter(([, text]) => text !== "");
}

/** Returns the rollback facts and notes, which also apply to a change that is waiting for its stage. */
function changeFacts(unit: ShownUnit): Fact[] {
  if (affectedNodes(unit).length === 0) return [];
  const { rollback } = unit;
  return [
    ["rollback", formatRollback(rollback)],
    ...(hasPlainRollback(unit) ? [] : [["if it fails", rollback.on_failure] satisfies Fact]),
    ...(unit.routine?.notes ?? []).map((note): Fact => ["note", note]),
  ];
}

function radiusWords(unit: ShownUnit): string {
  const restarts = (unit.waves[0]?.restarts ?? []).map(({ unit: name, how }) => `${name} ${how}s`);
  const what = restarts.length === 0 ? describeRestartRisk(unit) : [restarts.join(", ")];
  return [...describeReach(unit), ...what, ...describeReboots(unit)].join("; ");
}

/** Renders node groups with identical items together. An explanation that most items share is printed once. */
function groupLines(groups: readonly [PlannedWork, ...PlannedWork[]], view: PlanView, paint: Paint): string[] {
  const [{ items }] = groups;
  const count = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const same = count === 1 ? plural(items.length, "item") : `the same ${plural(items.length, "item")} on all ${count}`;
  const shared = sharedExplanation(items);

  // An action is left out where the kind already says it, as for a removal.
  const actions = items.map((item) => (formatItemAction(item) === itemKindWord(item) ? "" : formatItemAction(item)));
  const hasActions = actions.some((action) => action !== "");
  const rows = items.map((item, index) => {
    const explanation = explanationOf(item);
    const why = [formatItemReasons(item), ...(explanation === shared ? [] : [explanation])].filter(
      (part) => part !== "",
    );

    return [
      itemKindWord(item),
      ...(hasActions ? [actions[index] ?? ""] : []),
      escapeUnprintable(itemLabel(item)),
      escapeUnprintable([item.detail ?? [], why].flat().join(" · ")),
    ];
  });

  const heads = groups.map(({ class: name, nodes }) => escapeUnprintable(`${name} · ${formatNames(nodes)}`)).join("; ");
  const told = [same, ...describeWork(groups[0]), ...(shared === null ? [] : [escapeUnprintable(shared)])].join(" · ");
  const oneLine = `${heads}  ${told}`;
  const head =
    codePointLength(oneLine) + 2 <= PAGE_WIDTH
      ? [oneLine]
      : [...wrapWords(heads, PAGE_WIDTH - 2), ...wrapWords(told, PAGE_WIDTH - 2)];

  const fitted = fittedColumns(rows, "    ");
  return [
    ...head.map((line) => `  ${line}`),
    ...items.flatMap((item, index) => [
      ...painted(fitted[index] ?? [], itemKindWord(item), kindPaint(item, paint)),
      ...item.runs.flatMap((run) => runLines(run, paint)),
      ...(view.diff ? contentLines(item, paint).map((line) => `      ${line}`) : []),
    ]),
  ];
}

/** Prints a command in full, line by line, because joining the lines could hide code behind a shell comment. */
function runLines({ step, text, as }: PlannedSchedule["runs"][number], paint: Paint): string[] {
  const lines = text.trim().split("\n");
  return [
    `      ${paint.dim(`${step} as ${escapeUnprintable(as)}:`)}`,
    ...lines.map((line) => `      ${paint.dim("│")} ${line.split("\t").map(escapeUnprintable).join("\t")}`),
  ];
}

/** Returns the explanation that more than half of the items share, or null. */
function sharedExplanation(items: readonly PlannedItem[]): string | null {
  const grounds = [...Map.groupBy(items.map(explanationOf), (explanation) => explanation).values()];
  return grounds.find((those) => those.length * 2 > items.length)?.[0] ?? null;
}

function explanationOf({ why }: PlannedItem): string {
  return why;
}

export function contentLines({ content }: PlannedItem, paint: Paint): readonly string[] {
  if (content === null) return [];
  return content.status === "changed"
    ? [`${paint.dim("│")} ${paint.dim(escapeUnprintable(content.message))}`]
    : renderContentComparison(content, paint);
}

function kindPaint({ kind }: PlannedItem, paint: Paint): (text: string) => string {
  if (kind === "create") return paint.green;
  return kind === "remove" || kind === "obstacle" ? paint.red : paint.yellow;
}

function ending(
  { blocks, live }: PlanDocument,
  { units, trust }: PlanOverview,
  { diff, next = null }: PlanView,
  paint: Paint,
): string[] {
  if (blocks.length > 0)
    return [paint.red(`blocked by ${plural(blocks.length, "problem")}: to be fixed before the merge`)];

  const items = units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  const isActive = units.some((unit) => affectedNodes(unit).length > 0);
  return [
    ...(!diff && items.some(({ content }) => content) ? [paint.dim("show file changes: rollcall plan --diff")] : []),
    ...(!diff && trust.newNodes !== null
      ? [paint.dim("show each new node's address and key: rollcall plan --diff")]
      : []),
    ...(isActive && !live ? [paint.dim("no node was asked for this plan; to ask them now: rollcall plan --live")] : []),
    ...(next === null ? [] : [paint.bold(`next: ${escapeUnprintable(next)}`)]),
  ];
}
