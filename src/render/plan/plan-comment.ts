import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import type { PlanDocument, PlannedNode } from "../../model/document/plan-document.ts";
import type { PlanDifference } from "../../plan/document/plan-diff.ts";
import { formatTimestamp } from "../text/format-timestamp.ts";
import { markdownCode } from "../text/markdown-text.ts";
import { commandSection } from "./plan-comment-commands.ts";
import {
  blockLines,
  decisionLines,
  destructiveItemLines,
  pluralizer,
  truncatedLines,
  warningLines,
} from "./plan-comment-decisions.ts";
import { DETAIL_LEVELS, type DetailLevel, type PlanCommentContext, type PreviousPlan } from "./plan-comment-frame.ts";
import { unitSections, unitTable } from "./plan-comment-units.ts";
import {
  htmlCode,
  htmlText,
  nodeNamesCode,
  nodesByName,
  truncatedMarkdown,
  truncateText,
  unitName,
} from "./plan-comment-words.ts";
import { planMarkLines } from "./plan-mark.ts";
import { formatCounts, formatGeneration, formatRoundedDuration } from "./plan-words.ts";
import { trustSection } from "./trust-words.ts";

/**
 * Renders the plan as a pull request comment of at most `limit` characters, using the most detailed of the {@link
 * STAGES} that fits. The output is deterministic.
 */
export function planComment(document: PlanDocument, frame: PlanCommentContext, limit: number): string {
  const [all, ...less] = DETAIL_LEVELS.map((detail) => () => withDetail(document, frame, detail));
  const whole = all?.() ?? "";
  if (whole.length <= limit) return whole;
  // A binary search is used because each level is shorter than the one before, and rendering a large plan is slow.
  let fitting: string | null = null;
  for (let [from, to] = [0, less.length - 1]; from <= to; ) {
    const middle = Math.floor((from + to) / 2);
    const text = less[middle]?.() ?? "";
    if (text.length > limit) from = middle + 1;
    else [fitting, to] = [text, middle - 1];
  }
  if (fitting === null) throw new Error(`no stage of the plan comment fits into ${limit} characters`);
  return fitting;
}

function withDetail(document: PlanDocument, frame: PlanCommentContext, detail: DetailLevel): string {
  const nodes = nodesByName(document);
  return [
    ...(frame.mark === null ? [] : planMarkLines(frame.mark)),
    `### rollcall · ${headline(document)}`,
    ...blockLines(document, frame, detail),
    ...trustSection(document.trust).lines,
    ...commandSection(document.units).lines,
    ...decisionLines(document, frame, detail),
    ...destructiveItemLines(document, detail),
    ...warningLines(document, frame, detail),
    ...countLines(document, frame, detail),
    ...unitTable(document, detail),
    ...previousPlanLines(frame.previous, detail),
    ...unitSections(document.units, nodes, detail),
    ...(document.units.length === 0 ? [] : factLines(document, detail)),
    ...footer(document, frame, detail),
    "",
  ].join("\n");
}

function headline(document: PlanDocument): string {
  const { blocks, counts, units, trust } = document;
  const generation = formatGeneration(document);
  if (blocks.length > 0 && units.length === 0) return `${generation} · **blocked**`;
  const nodes = plural(counts.of_nodes, "node");
  const scope =
    counts.units > 0
      ? [`${plural(counts.units, "unit")} on ${counts.nodes} of ${nodes}`]
      : trust.length === 0
        ? [`nothing to do on ${nodes}`]
        : [`no unit changes on ${nodes}`];
  const trusted = trust.length === 0 ? [] : [`**${plural(trust.length, "trust change")}**`];
  return [generation, ...(blocks.length > 0 ? ["**blocked**"] : []), ...trusted, ...scope].join(" · ");
}

function countLines(document: PlanDocument, { run }: PlanCommentContext, detail: DetailLevel): readonly string[] {
  const { counts, worst_risk, units, blocks, trust } = document;
  if (units.length === 0) {
    if (blocks.length > 0) return [];
    const affects =
      trust.length === 0 ? "this change affects none of them" : "this change affects only what is trusted";
    return ["", `All nodes are up to date; ${affects}.`, ...factLines(document, detail)];
  }
  const risk = worst_risk === "none" ? [] : [`highest risk: ${worst_risk}`];
  const full = run === null ? [] : [`[full plan](${run})`];
  const line = [`**${formatCounts(counts)}**`, ...risk, ...durations(document), ...full].join(" · ");
  return ["", line];
}

/** Returns the total expected duration, or nothing if any unit has no estimate. */
function durations({ units }: PlanDocument): readonly string[] {
  const attempted = units.filter(({ waves }) => waves.length > 0);
  const known = attempted.flatMap(({ duration }) => duration.expected_ms ?? []);

  const sum = known.reduce((total, ms) => total + ms, 0);

  if (attempted.length === 0) return [];
  return known.length < attempted.length ? [] : [`about ${formatRoundedDuration(sum)}`];
}

/** Renders the "Based on" line, which groups nodes by when they were last checked. */
function factLines({ nodes, observed, live }: PlanDocument, detail: DetailLevel): readonly string[] {
  const record =
    observed.commit === null
      ? "nothing is recorded yet"
      : `observed state ${markdownCode(observed.commit.slice(0, 7))}`;
  const stories = [...groupBy(nodes, describeBasis)].sort(([, a], [, b]) => b.length - a.length);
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
      const { head, base, observed, moved } = previous;
      const why = [
        ...(head.from === head.to ? [] : [`change ${short(head.from)} → ${short(head.to)}`]),
        ...(base.from === base.to ? [] : [`base ${short(base.from)} → ${short(base.to)}`]),
        ...(observed.from === observed.to ? [] : [`observed state ${short(observed.from)} → ${short(observed.to)}`]),
      ].join(", ");
      const lines = truncatedLines(
        movedTogether(moved),
        { lines: Math.min(40, detail.lines) },
        (one) => movedLine(one, detail),
        pluralizer("move"),
      );
      return ["", `**Changed since the last plan** (${why})`, ...lines];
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
  const alike = groupBy(moved, ({ code, unit, subject, text }) => JSON.stringify([code, unit, subject, text]));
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

function footer(
  { counts, units }: PlanDocument,
  { notes, run, mark }: PlanCommentContext,
  { left }: DetailLevel,
): readonly string[] {
  const where = run === null ? "the plan's document" : `[the artifact \`rollcall-plan\`](${run})`;
  const cutShort = left === "" ? [] : ["", "> [!NOTE]", `> Shortened to fit: ${left}. The full plan is in ${where}.`];
  const first = units.find(({ waves }) => waves.length > 0)?.waves[0]?.nodes[0];
  const trial =
    first === undefined ? "" : ` To simulate a failure: ${htmlCode(`rollcall plan --simulate "${first} fails"`)}.`;
  const merge = counts.units === 0 ? "No node is changed." : `Nothing runs before the merge.${trial}`;
  const from =
    mark === null
      ? []
      : [
          `Planned from ${htmlCode(mark.head.slice(0, 7))} on ${mark.base === null ? "no base" : htmlCode(mark.base.slice(0, 7))}.`,
        ];
  return [...cutShort, "", `<sub>${[merge, ...from, ...notes.map(htmlText)].join(" ")}</sub>`];
}
