import { abbreviateList, plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlanDocument, PlanFinding, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { PlanPart } from "../../../model/document/plan-statement.ts";
import { formatStep } from "../../../model/next-step.ts";
import { plannedContainers } from "../../../model/node/planned-container.ts";
import { describeFreeze } from "../../../observed/freeze.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { foldWarnings } from "../../../output/text/diagnostics.ts";
import { fitText } from "../../../output/text/fit-lines.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { phrase, phraseText } from "../../../output/text/phrase.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { shortUnitName, toSentence } from "../../../output/text/sentences.ts";
import { changedNodes } from "../overview/clauses.ts";
import { checkSentences } from "../overview/course.ts";
import { dangersOf } from "../overview/dangers.ts";
import { distinct, effectsOf, itemLabel, itemsOfWork } from "../overview/effects.ts";
import { groupNotices } from "../overview/notices.ts";
import { nameRoleChanges } from "../overview/other-changes.ts";
import { type PlanOverview, planOverview } from "../overview/plan-overview.ts";
import { hasPlainRollback } from "../overview/plan-words.ts";
import { scheduleDanger } from "../overview/schedules.ts";
import { narrowUnits, type ShownUnit } from "../overview/shown-units.ts";
import { formatTrustChange } from "../overview/trust-words.ts";
import { changesNode } from "../parts/performed-work.ts";
import { draftLines } from "./draft-lines.ts";
import { diffLines } from "./item-lines.ts";
import { type PlanView, scheduleLines } from "./render-plan.ts";
import { changesNodes, dangerLine, dueDetails, unitBlock } from "./unit-block.ts";

/** Renders a plan as one block for each unit, followed by what concerns them all. It leaves out nothing that needs a decision. */
export function renderBriefPlan(document: PlanDocument, paint: Paint, view: PlanView): string {
  const { blocks, warnings, freeze, schedules = [] } = document;
  const overview = planOverview(document, {
    start: phrase`Next run`,
    promote: promotionOf(document.units),
    release: "start",
  });
  const { headline, units, carried, causes, released, backlog } = overview;
  const isBlocked = blocks.length > 0;
  // A hold decides what the blocks mean, whereas a warning about promotion needs them first.
  const isHeld = units.some(({ held }) => held !== undefined);
  const earlier = carried.map(phraseText);
  const blocksOf = (part: PlanPart): readonly string[] =>
    units.flatMap((unit) => unitBlock(unit, part, document, view, paint));
  const own = blocksOf("this-change");

  const lines = [
    ...(changedNodes(narrowUnits(units, ({ part }) => part === "this-change")).length === 0 &&
    !isIdleUnitShown(units) &&
    !isBlocked
      ? [paint.bold(phraseText(headline.action))]
      : []),
    ...(freeze === undefined ? [] : [`${paint.yellow("Freeze")}: ${escapeUnprintable(describeFreeze(freeze))}`]),
    ...[...units.flatMap(describeRollbacks), ...(isHeld ? earlier : [])].map(paint.yellow),
    ...causes.values.map(phraseText),
    ...own,
    ...draftLines(document, paint),
    ...inPlaceLines(document, view, paint),
    ...(released === null ? [] : [paint.yellow("This merge releases earlier work:")]),
    ...blocksOf("released").map((line) => `  ${line}`),
    ...overview.due.map((text) => `Due anyway: ${phraseText(text)}`),
    ...units.flatMap((unit) => dueDetails(unit, document, view, paint)),
    ...schedules.flatMap((schedule) => scheduleLines(schedule, paint)),
    ...[...schedules.map(scheduleDanger), ...dangersOf(document, [])].map((danger) => dangerLine(danger, paint)),
    ...trustLines(overview, view, paint),
    ...(isBlocked ? [] : courseLines(document, overview)),
    ...(isHeld ? [] : earlier).map(paint.yellow),
    ...backlog.map((text) => `Not now: ${phraseText(text)}`),
    ...foldWarnings(warnings).map((warning) => findingLine(warning, paint.yellow("warning"))),
    ...blocks.map((block) => findingLine(block, paint.red("error"))),
    ...(isBlocked ? [paint.red(`Blocked by ${plural(blocks.length, "problem")}, to be fixed before the merge.`)] : []),
    ...(isBlocked || !view.next ? [] : [paint.bold(`next: ${escapeUnprintable(view.next)}`)]),
  ];
  return fitText(lines, paint);
}

/** Returns whether a block of this change says why no node changes, so that the headline need not. */
function isIdleUnitShown(units: readonly ShownUnit[]): boolean {
  return units.some(
    ({ works, rechecked }) =>
      works.length === 0 ||
      works.some(({ part, when }) => part === "this-change" && (when === "held" || rechecked !== undefined)),
  );
}

/** Names what the change does to main although no node needs it, unless some other node does. */
function inPlaceLines({ parts = [] }: PlanDocument, { diff }: PlanView, paint: Paint): readonly string[] {
  const items = parts.filter(({ part }) => part === "this-change").flatMap(itemsOfWork);
  const needed = new Set(items.flatMap(({ when, item }) => (when === "in-place" ? [] : item.resource)));
  const inPlace = items.filter(
    ({ item }) => changesNode(item) && item.kind !== "restart" && !needed.has(item.resource),
  );
  if (inPlace.length === 0) return [];

  const names = abbreviateList(distinct(inPlace.map(({ item }) => itemLabel(item))));
  return [
    escapeUnprintable(`Nodes already have this change of ${names}`),
    ...(diff ? diffLines(inPlace, () => "", paint).map((line) => `  ${line}`) : []),
  ];
}

function promotionOf(units: readonly PlannedUnit[]): string {
  const [only, ...others] = units;
  return formatStep({ do: "promote", unit: only === undefined || others.length > 0 ? "UNIT" : only.unit });
}

function describeRollbacks({ held, brings_back = [] }: PlannedUnit): readonly string[] {
  return [
    ...brings_back.map(
      ({ changes, reason }) => phrase`Brings back ${nameRoleChanges(changes)}, which was rolled back (${reason}).`,
    ),
    ...(held === undefined ? [] : [phrase`Held by the rollback of ${nameRoleChanges(held.changes)} (${held.reason}).`]),
  ].map(phraseText);
}

function trustLines({ trust }: PlanOverview, { diff }: PlanView, paint: Paint): readonly string[] {
  const changes = [
    ...[...trust.changes, ...(diff ? trust.identities : [])].map(formatTrustChange),
    ...(trust.newNodes === null || diff ? [] : [`${phraseText(trust.newNodes)} (--diff shows each address and key)`]),
  ];
  if (changes.length === 0) return [];
  return [paint.yellow("Access and trust:"), ...changes.map((text) => `  ${text.replaceAll("\n", "\n    ")}`)];
}

/** Says in which order the nodes change, if there is any, and what happens if one fails. */
function courseLines({ nodes }: PlanDocument, { units, stages, commands, headline }: PlanOverview): readonly string[] {
  const hasOrder = units.some(
    (unit) => affectedNodes(unit).length > 1 || unit.works.some(({ when }) => when === "later" || when === "down"),
  );
  const silent = nodes.filter((node) => node.silent && node.basis !== "never").map(({ node }) => node);
  const installsStack = units
    .flatMap((unit) => effectsOf(unit))
    .some(({ item }) => item.verb === "install" && plannedContainers(item).length > 0);

  const sentences = [
    ...(headline.assurances.length === 0 ? [] : [toSentence(headline.assurances.join(", "))]),
    ...checkSentences(units, commands).map(phraseText),
    ...describePlainRollbacks(units),
  ];
  return [
    ...(installsStack ? ["A stack that already runs is taken over, and keeps its unchanged containers."] : []),
    ...(hasOrder ? stages.map(({ when, what }) => phraseText(phrase`${when}: ${what}`)) : []),
    ...groupNotices(units).map(({ label, text }) => `${label}: ${phraseText(text)}`),
    ...(silent.length === 0 ? [] : [`${formatNodeNames(silent)} did not answer lately, so this plan may be outdated.`]),
    ...(sentences.length === 0 ? [] : [sentences.join(" ")]),
  ];
}

function describePlainRollbacks(units: readonly ShownUnit[]): readonly string[] {
  const changing = units.filter(changesNodes);
  const plain = distinct(changing.filter(hasPlainRollback).map(({ unit }) => shortUnitName(unit)));
  if (plain.length === 0) return [];
  return [`A failed change${plain.length < changing.length ? ` of ${plain.join(", ")}` : ""} is rolled back.`];
}

function findingLine({ code, file, line, message, hint }: PlanFinding, severity: string): string {
  const place = file === null ? "" : `${file}${line === null ? "" : `:${line}`}: `;
  return `${severity} ${escapeUnprintable(`${code}: ${place}${message}. ${hint}`.trimEnd())}`;
}
