import type { PlanPart } from "../../../model/document/plan-statement.ts";
import { type Phrase, phraseMarkdown } from "../../../output/text/phrase.ts";
import { needsReview } from "../overview/commands.ts";
import type { PlanOverview } from "../overview/plan-overview.ts";
import { causeSection } from "./causes.ts";
import { commandSections } from "./commands.ts";
import { pluralizer, truncatedLines } from "./decisions.ts";
import type { DetailLevel } from "./frame.ts";
import { libraryCommandLines, libraryLines, manualLines } from "./unit-summaries.ts";

/** The four parts of a plan as Markdown. */
export interface PartSections {
  /** What the merge causes: this change, and the earlier work that it releases. */
  readonly changes: readonly string[];
  /** What happens or waits without it. */
  readonly others: readonly string[];
  /** The keys of the diffs that are shown completely. */
  readonly shownDiffs: ReadonlySet<string>;
}

/** Renders the parts that are not empty. "This change" needs its title only beside other work. */
export function partSections(overview: PlanOverview, detail: DetailLevel): PartSections {
  const { released, due, backlog, units } = overview;
  const commands = commandSections(overview.commands.filter(needsReview));
  const commandsOf = (part: PlanPart): readonly string[] => [
    ...(commands.lines.get(part) ?? []),
    ...libraryCommandLines(
      overview.commands.filter((command) => command.part === part),
      detail,
    ),
  ];

  const own = causeSection(overview.causes, detail);
  const earlier = released === null ? null : causeSection(released.causes, detail);
  const ownLines = [
    ...commandsOf("this-change"),
    ...own.lines,
    ...libraryLines(units, detail),
    ...manualLines(units, detail),
  ];

  const needsTitle = ownLines.length > 0 && (released !== null || due.length > 0);
  const releasedTitle =
    released === null ? [] : ["", `#### This merge releases ${phraseMarkdown(released.summary, detail)}`];

  return {
    changes: [
      ...(needsTitle ? ["", "#### This change"] : []),
      ...ownLines,
      ...releasedTitle,
      ...commandsOf("released"),
      ...(earlier?.lines ?? []),
      ...(released === null || overview.stages.length === 0 ? [] : ["", "#### Rollout"]),
    ],
    others: [
      ...briefLines("Due anyway", due, detail),
      ...commandsOf("due-anyway"),
      ...briefLines("Not now", backlog, detail),
    ],
    shownDiffs: new Set([...own.shownDiffs, ...(earlier?.shownDiffs ?? [])]),
  };
}

/** The most lines of a part that only names its work. */
const MAX_LINES = 12;

function briefLines(title: string, entries: readonly Phrase[], detail: DetailLevel): readonly string[] {
  const [first] = entries;
  if (first === undefined) return [];
  if (entries.length === 1) return ["", `**${title}:** ${phraseMarkdown(first, detail)}.`];

  const limit = { lines: Math.min(MAX_LINES, detail.lines) };
  const lines = truncatedLines(entries, limit, (entry) => `- ${phraseMarkdown(entry, detail)}`, pluralizer("line"));
  return ["", `**${title}**`, ...lines];
}
