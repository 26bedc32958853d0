import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { plural } from "../../../kit/text.ts";
import type { PlanDocument, PlannedNode } from "../../../model/document/plan-document.ts";
import type { PlanPart } from "../../../model/document/plan-statement.ts";
import { freezeAlert } from "../../../output/markdown/freeze-alert.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { code, joinPhrases, phrase, phraseMarkdown } from "../../../output/text/phrase.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import { firstRunEscalations } from "../../../plan/document/escalation.ts";
import type { PlanDifference, TrustDifference } from "../document/plan-diff.ts";
import { GAP_CODES } from "../document/service-gaps.ts";
import { needsReview } from "../overview/commands.ts";
import type { Triggers } from "../overview/course.ts";
import { type PlanOverview, planOverview } from "../overview/plan-overview.ts";
import { formatGeneration, formatTotals } from "../overview/plan-words.ts";
import { trustSection } from "../overview/trust-words.ts";
import { commandSection } from "./commands.ts";
import { blockLines, dangerLines, pluralizer, truncatedLines, warningLines } from "./decisions.ts";
import { draftLines } from "./drafts.ts";
import { DETAIL_LEVELS, type DetailLevel, type PlanCommentContext, type PreviousPlan } from "./frame.ts";
import { partSections } from "./parts.ts";
import { type OtherUnits, otherUnitsLines, planMarkLines } from "./plan-mark.ts";
import { NO_REHEARSAL_SECTION, type RehearsalSection, rehearsalSection } from "./rehearsal-comment.ts";
import { unitSections } from "./units.ts";
import { htmlCode, htmlText, nodeNamesCode, nodesByName, truncatedMarkdown, unitName } from "./words.ts";

/**
 * Renders the plan as a pull request comment of at most `limit` characters, using the most detailed of the {@link
 * DETAIL_LEVELS} that fits. The output is deterministic.
 */
export function planComment(document: PlanDocument, frame: PlanCommentContext, limit: number): string {
  const overview = planOverview(document, triggersOf(document, frame), frame.earlier);
  const render = (detail: DetailLevel, rehearsal = NO_REHEARSAL_SECTION): string =>
    withDetail(document, overview, frame, detail, rehearsal);
  const { detail, text } = mostDetailedWithin(limit, render);
  if (frame.rehearsal === undefined) return text;
  // A rehearsal gets only the room that is left, so that a forged result cannot displace any part of the plan.
  const sections = [frame.rehearsal, { ...frame.rehearsal, lines: [] }].map(rehearsalSection);
  return sections.map((section) => render(detail, section)).find(({ length }) => length <= limit) ?? text;
}

function mostDetailedWithin(
  limit: number,
  render: (detail: DetailLevel) => string,
): { readonly detail: DetailLevel; readonly text: string } {
  const [all, ...less] = DETAIL_LEVELS.map((detail) => () => ({ detail, text: render(detail) }));
  const whole = all?.();
  if (whole !== undefined && whole.text.length <= limit) return whole;

  // A binary search is used because each level is shorter than the one before, and rendering a large plan is slow.
  let fitting: typeof whole;
  for (let [from, to] = [0, less.length - 1]; from <= to;) {
    const middle = Math.floor((from + to) / 2);
    const rendered = less[middle]?.();
    if (rendered === undefined || rendered.text.length > limit) from = middle + 1;
    else [fitting, to] = [rendered, middle - 1];
  }

  if (fitting === undefined) throw new Error(`no stage of the plan comment fits into ${limit} characters`);
  return fitting;
}

function triggersOf(document: PlanDocument, { isMerged }: PlanCommentContext): Triggers {
  const accept = code("/rollcall accept");
  const isFirstHeld = document.observed.commit === null && firstRunEscalations(document).length > 0;
  const onMerge = isFirstHeld
    ? phrase`After the merge and ${accept}, which a first run needs to remove or restart anything`
    : phrase`On merge`;
  return {
    start: isMerged ? phrase`After ${accept}` : onMerge,
    promote: "/rollcall promote",
    release: "/rollcall start",
  };
}

function withDetail(
  document: PlanDocument,
  overview: PlanOverview,
  frame: PlanCommentContext,
  detail: DetailLevel,
  rehearsal: RehearsalSection,
): string {
  const parts = partSections(overview, detail);
  const trust = trustLines(document, overview, detail);
  const warnings = warningSections(document, frame, detail);
  const carried = overview.carried.map((sentence) => phraseMarkdown(sentence, detail)).join(" ");
  return [
    ...(frame.mark === null ? [] : [...planMarkLines(frame.mark), ...otherUnitsLines(otherUnitsOf(overview))]),
    `### ${headline(overview, detail)}`,
    ...freezeAlert(
      document.freeze,
      overview.units.flatMap(({ unit, unrelated }) => (unrelated ? [] : unit)),
    ).flatMap((alert) => ["", alert]),
    ...blockLines(document, frame, detail),
    ...draftLines(document, detail),
    ...(carried === "" ? [] : ["", "> [!WARNING]", `> ${carried}`]),
    ...trust.shown,
    ...warnings.gaps,
    ...dangerLines(overview.dangers, frame, detail),
    ...parts.changes,
    ...rehearsal.line,
    ...courseLines(overview, detail),
    ...parts.others,
    ...warnings.shown,
    ...previousPlanLines(frame.previous, detail),
    ...trust.folded,
    ...warnings.folded,
    ...rehearsal.details,
    ...detailLines(document, overview, detail, parts.shownDiffs),
    ...footer(document, overview, frame, detail),
    ...rehearsal.mark,
    "",
  ].join("\n");
}

function otherUnitsOf({ units }: PlanOverview): OtherUnits {
  const unitsIn = (wanted: PlanPart): readonly string[] =>
    units.filter(({ groups }) => groups.some(({ part }) => part === wanted)).map(({ unit }) => unit);
  const released = unitsIn("released");
  return { released, due: unitsIn("due-anyway").filter((unit) => !released.includes(unit)) };
}

function headline({ headline: { action, alarms, assurances } }: PlanOverview, detail: DetailLevel): string {
  const dangers = alarms.length === 0 ? [] : [`⚠️ ${phraseMarkdown(joinPhrases(alarms, ", "), detail)}`];
  const safe = assurances.length === 0 ? [] : [assurances.join(", ")];
  return [phraseMarkdown(action, detail), ...dangers, ...safe].join(" · ");
}

/** No level of detail shortens trust changes. Only the addresses and keys behind the line for many new nodes are folded. */
function trustLines(
  document: PlanDocument,
  { trust: { changes, newNodes, identities } }: PlanOverview,
  detail: DetailLevel,
): { readonly shown: readonly string[]; readonly folded: readonly string[] } {
  if (newNodes === null) return { shown: trustSection(changes).lines, folded: [] };
  const [blank = "", title = "**Trust**", ...others] = trustSection(changes).lines;
  const shown = [blank, title, ...others, `- ${phraseMarkdown(newNodes, detail)}`];
  if (trustSection(document.trust).left > 0)
    return { shown: [...shown, "- … and **their addresses and host keys, which nobody can review here**"], folded: [] };
  return { shown, folded: fold("Addresses and host keys of the new nodes", trustSection(identities).lines) };
}

/** A gap comes before the changes. Warnings that main has already are no matter for this review. */
function warningSections(
  { warnings }: PlanDocument,
  frame: PlanCommentContext,
  detail: DetailLevel,
): Readonly<Record<"gaps" | "shown" | "folded", readonly string[]>> {
  const gaps = warnings.filter(({ code, older }) => !older && GAP_CODES.includes(code));
  const own = warnings.filter((warning) => !warning.older && !gaps.includes(warning));
  const others = warnings.filter(({ older }) => older);
  return {
    gaps: gaps.length === 0 ? [] : ["", "**Interruption**", ...warningLines(gaps, frame, detail)],
    shown: own.length === 0 ? [] : ["", `**${plural(own.length, "warning")}**`, ...warningLines(own, frame, detail)],
    folded:
      others.length === 0
        ? []
        : fold(plural(others.length, "older warning"), ["", ...warningLines(others, frame, detail)]),
  };
}

function courseLines({ stages, failure, notices }: PlanOverview, detail: DetailLevel): readonly string[] {
  const steps = stages.slice(0, Math.max(1, detail.lines)).map(({ when, what }, index) => {
    const line = `**${phraseMarkdown(when, detail)}:** ${phraseMarkdown(what, detail)}.`;
    return stages.length === 1 ? line : `${index + 1}. ${line}`;
  });
  const sentences = failure.map((sentence) => phraseMarkdown(sentence, detail)).join(" ");

  const noted = truncatedLines(
    notices,
    detail,
    ({ label, text }) => `- **${label}:** ${phraseMarkdown(text, detail)}`,
    pluralizer("note"),
  );

  // A blocked plan has no stages, and then nothing else separates the notes from the list above.
  const title = steps.length === 0 && noted.length > 0 ? ["**Notes**"] : [];
  return [steps, sentences === "" ? [] : [sentences], [...title, ...noted]].flatMap((lines) =>
    lines.length === 0 ? [] : ["", ...lines],
  );
}

function fold(summary: string, lines: readonly string[]): readonly string[] {
  return ["", `<details><summary>${summary}</summary>`, ...lines, "", "</details>"];
}

function detailLines(
  document: PlanDocument,
  { units, commands }: PlanOverview,
  detail: DetailLevel,
  shownDiffs: ReadonlySet<string>,
): readonly string[] {
  if (units.length === 0) return document.blocks.length > 0 ? [] : factLines(document, detail);

  const routine = detail.items === "full" ? commandSection(commands.filter((command) => !needsReview(command))) : null;
  const lines = [
    ...unitSections(units, nodesByName(document), detail, shownDiffs),
    ...(routine?.left === 0 ? routine.lines : []),
    ...factLines(document, detail),
  ];
  return fold(`Details: ${formatTotals(document, units)}`, lines);
}

/** Renders the "Based on" line, which groups nodes by when they were last checked. */
function factLines({ nodes, observed, live }: PlanDocument, detail: DetailLevel): readonly string[] {
  const record =
    observed.commit === null
      ? "nothing is recorded yet"
      : `observed state ${markdownCode(observed.commit.slice(0, 7))}`;

  const stories = [...Map.groupBy(nodes, describeBasis)].sort(([, a], [, b]) => b.length - a.length);
  const parts = stories.slice(0, 8).map(([story, those]) => {
    const names = those.map(({ node }) => node);
    return `${those.length > 3 ? `${those.length} nodes` : nodeNamesCode(names, detail)} ${truncatedMarkdown(story, detail)}`;
  });

  const more = stories.length - parts.length;
  const rest = more > 0 ? [`and ${more} more groups of nodes in the full plan`] : [];
  return [
    "",
    `Based on: ${[...(live ? ["read now from nodes that answered"] : []), record, ...parts, ...rest].join(" · ")}`,
  ];
}

function describeBasis({ basis, observed_at, silent, down }: PlannedNode): string {
  const read =
    basis === "live"
      ? "live"
      : observed_at === null
        ? "never observed"
        : `from the audit of ${formatTimestamp(observed_at)}`;
  const since = down === null ? [] : [`down since ${formatTimestamp(down.since)}: ${down.reason}`];
  return [read, ...(silent ? ["no answer since"] : []), ...since].join(", ");
}

function previousPlanLines(previous: PreviousPlan, detail: DetailLevel): readonly string[] {
  switch (previous.kind) {
    case "first":
      return [];
    case "same":
      return ["", `No changes since the last plan (${short(previous.head)}).`];
    case "gone":
      return [
        "",
        `**Since the last plan (${short(previous.head)}):** comparison not possible, ${truncatedMarkdown(previous.why, detail)}. Review the whole plan.`,
      ];
    case "moved": {
      const { head, base, observed, moved, trust = [] } = previous;
      const why = [
        ...(head.from === head.to ? [] : [`change ${short(head.from)} → ${short(head.to)}`]),
        ...(base.from === base.to ? [] : [`base ${short(base.from)} → ${short(base.to)}`]),
        ...(observed.from === observed.to ? [] : [`observed state ${short(observed.from)} → ${short(observed.to)}`]),
      ].join(", ");

      const lines = truncatedLines(
        movedTogether(moved),
        { lines: Math.min(40, detail.lines) },
        (move) => movedLine(move, detail),
        pluralizer("move"),
      );

      const limit = { lines: Math.min(40, detail.lines) };
      const trusted = truncatedLines(
        trust,
        limit,
        (difference) => movedTrustLine(difference, detail),
        pluralizer("trust change"),
      );
      const title = `**Changed since the last plan** (${why})`;
      return [
        "",
        trusted.length + lines.length === 0 ? `${title}: nothing that nodes do now.` : title,
        ...trusted,
        ...lines,
      ];
    }
  }
}

function short(commit: string | null): string {
  return commit === null ? "nothing" : markdownCode(commit.slice(0, 7));
}

interface MovedOn extends Omit<PlanDifference, "node"> {
  readonly nodes: readonly string[];
}

function movedTogether(moved: readonly PlanDifference[]): readonly MovedOn[] {
  const alike = Map.groupBy(moved, ({ code, unit, subject, text }) => JSON.stringify([code, unit, subject, text]));
  return [...alike.values()].flatMap((those) => {
    const [first] = those;
    return first === undefined ? [] : [{ ...first, nodes: those.map(({ node }) => node) }];
  });
}

const MOVES: Readonly<Record<PlanDifference["code"], string>> = { new: "New", gone: "No longer", changed: "Changed" };

function movedLine({ code, unit, subject, text, nodes }: MovedOn, detail: DetailLevel): string {
  const count = nodes.length > 3 ? `${nodes.length} nodes, ` : "";
  return `- **${MOVES[code]}** ${markdownCode(truncateText(subject, detail.characters))} on ${nodeNamesCode(nodes, detail)} (${count}${unitName(unit)}): ${truncatedMarkdown(text, detail)}`;
}

function movedTrustLine({ code, subject, nodes }: TrustDifference, detail: DetailLevel): string {
  const on = nodes.length === 0 ? "" : ` on ${nodeNamesCode(nodes, detail)}`;
  return `- **${MOVES[code]}** trust change: ${markdownCode(truncateText(subject, detail.characters))}${on}`;
}

function footer(
  document: PlanDocument,
  { units }: PlanOverview,
  { notes, run, mark, isMerged }: PlanCommentContext,
  { left }: DetailLevel,
): readonly string[] {
  const where = run === null ? "the plan's document" : `[the artifact \`rollcall-plan\`](${run})`;
  const cutShort = left === "" ? [] : ["", "> [!NOTE]", `> Shortened to fit: ${left}. The full plan is in ${where}.`];
  const base = mark?.base == null ? "no base" : htmlCode(mark.base.slice(0, 7));

  const first = units.find(({ waves }) => waves.length > 0)?.waves[0]?.nodes[0];
  const parts = [
    `rollcall · ${formatGeneration(document)}`,
    ...(mark === null ? [] : [`planned from ${htmlCode(mark.head.slice(0, 7))} on ${base}`]),
    ...(run === null || left !== "" ? [] : [`[full plan](${run})`]),
    ...(first === undefined || isMerged ? [] : [`try ${htmlCode(`rollcall plan --simulate "${first} fails"`)}`]),
    ...notes.map(htmlText),
  ];
  return [...cutShort, "", `<sub>${parts.join(" · ")}</sub>`];
}
