import type { PlanDecision, PlanDocument, PlanFinding } from "../../../model/document/plan-document.ts";
import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { phraseMarkdown } from "../../../output/text/phrase.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import type { Danger } from "../overview/dangers.ts";
import { groupAlike } from "../overview/effects.ts";
import type { DetailLevel, PlanCommentContext } from "./frame.ts";
import { truncatedMarkdown } from "./words.ts";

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
    blocks.every(({ code }) => code === "behind-main")
      ? "> This plan is out of date, and a merge would do something else."
      : "> A merge will be refused, and no node is changed.",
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

/** Lists warnings below their title. */
export function warningLines(
  warnings: readonly PlanFinding[],
  frame: PlanCommentContext,
  detail: DetailLevel,
): readonly string[] {
  return truncatedLines(warnings, detail, (finding) => findingLine(finding, frame, detail), pluralizer("warning"));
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

/** Renders the dangers, most serious first. A shortened comment counts those that it leaves out of each kind. */
export function dangerLines(
  dangers: readonly Danger[],
  { previous }: PlanCommentContext,
  detail: DetailLevel,
): readonly string[] {
  const isNew = (decision: PlanDecision): boolean =>
    previous.kind === "moved" && !previous.seen.has(decisionKey(decision));
  const lines = groupAlike(dangers, ({ label }) => label).flatMap((those) =>
    truncatedLines(
      those,
      detail,
      ({ label, text, decisions }) => {
        const mark = decisions.some(isNew) ? " *(new since the last plan)*" : "";
        return `- **${label}**${mark} ${phraseMarkdown(text, detail)}`;
      },
      () => `of this kind (**${those[0].label}**)`,
    ),
  );
  return lines.length === 0 ? [] : ["", "**To decide**", ...lines];
}

export function pluralizer(word: string): (count: number) => string {
  return (count) => (count === 1 ? word : `${word}s`);
}

/** Renders at most `lines` entries, followed by a count of those omitted. */
export function truncatedLines<One>(
  all: readonly One[],
  { lines }: Pick<DetailLevel, "lines">,
  line: (item: One) => string,
  /** Returns the singular or plural noun for a count. */
  word: (count: number) => string,
): readonly string[] {
  const shown = all.slice(0, lines);
  const more = all.length - shown.length;
  const rest = more === 0 ? [] : [`- … and **${more} more** ${word(more)}; see the full plan`];
  return [...shown.map(line), ...rest];
}
