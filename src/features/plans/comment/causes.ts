import { plural } from "../../../kit/text.ts";
import { codeBlock } from "../../../output/markdown/markdown-text.ts";
import { list, type Phrase, phrase, phraseMarkdown } from "../../../output/text/phrase.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import type { Causes, ShownDiff } from "../overview/causes.ts";
import { pluralizer, truncatedLines } from "./decisions.ts";
import type { DetailLevel } from "./frame.ts";

/** The number of lines for the diffs above the fold, about one screen. */
const OPEN_LINES = 24;
/** The height of a diff's title and frame, in lines. */
const FRAME_LINES = 4;
/** The number of changed values and of other lines above the fold. */
const OPEN_ENTRIES = 12;

/** Renders why nodes change. `shownDiffs` has the keys of the diffs that it shows completely. */
export function causeSection(
  { values, diffs, others }: Causes,
  detail: DetailLevel,
): { readonly lines: readonly string[]; readonly shownDiffs: ReadonlySet<string> } {
  const shown = detail.diffLines === 0 ? [] : fittingDiffs(diffs);
  const folded = diffs.slice(shown.length).map(({ title }) => title);
  const rest =
    folded.length === 0 ? [] : [phrase`${shown.length === 0 ? "Changes" : "Also changes"} ${list(folded, 6)}`];

  return {
    lines: [
      ...entryLines("Values", values, detail),
      ...shown.flatMap((diff) => diffLines(diff, detail)),
      ...entryLines("Changes", [...rest, ...others], detail),
    ],
    shownDiffs: new Set(shown.flatMap(({ key, lines }) => (lines.length > OPEN_LINES ? [] : key))),
  };
}

/** The first diff is always shown, if necessary only its beginning. */
function fittingDiffs(diffs: readonly ShownDiff[]): readonly ShownDiff[] {
  let room = OPEN_LINES + FRAME_LINES;
  const end = diffs.findIndex(({ lines }, index) => {
    room -= lines.length + FRAME_LINES;
    return index > 0 && room < 0;
  });
  return end === -1 ? diffs : diffs.slice(0, end);
}

function diffLines({ title, lines }: ShownDiff, detail: DetailLevel): readonly string[] {
  const shown = lines
    .slice(0, OPEN_LINES)
    .map((line) => truncateText(line.split("\t").map(escapeUnprintable).join("\t"), 2000));
  const more = lines.length - shown.length;

  return [
    "",
    phraseMarkdown(title, detail),
    ...codeBlock(shown, "diff"),
    ...(more === 0 ? [] : [`… and **${plural(more, "more line")}** in the details.`]),
  ];
}

/** A single entry is a paragraph, and several are a list. Without a title, Markdown would join it to the list above. */
function entryLines(title: string, entries: readonly Phrase[], detail: DetailLevel): readonly string[] {
  const [first] = entries;
  if (first === undefined) return [];
  if (entries.length === 1) return ["", phraseMarkdown(first, detail)];
  const limit = { lines: Math.min(OPEN_ENTRIES, detail.lines) };
  return [
    "",
    `**${title}**`,
    ...truncatedLines(entries, limit, (entry) => `- ${phraseMarkdown(entry, detail)}`, pluralizer("change")),
  ];
}
