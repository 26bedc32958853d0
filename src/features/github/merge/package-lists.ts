import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import type { PackageList } from "../../../plan/stages/package-list.ts";

/** The lists share a comment with other text, so they get only a part of its limit. */
const ROOM = 20_000;

/** Renders the package lists of a patch parcel, and counts the entries that do not fit. */
export function packageListsMarkdown(lists: readonly PackageList[] = []): readonly string[] {
  const lines: string[] = [];
  let room = ROOM;
  let left = 0;
  for (const { title, entries } of lists) {
    const shown: string[] = [];
    for (const entry of entries) {
      room -= entry.length + 4;
      if (room >= 0) shown.push(markdownCode(entry));
    }
    room -= title.length;
    left += entries.length - shown.length;
    if (shown.length > 0) lines.push(`- ${markdownText(title)}: ${shown.join(", ")}`);
    else if (entries.length === 0) lines.push(`- ${markdownText(title)}`);
  }
  return left === 0 ? lines : [...lines, `- and ${left} more, which \`rollcall board\` lists`];
}
