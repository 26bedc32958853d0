import { type CarriedChange, describeCarried, describeRevert } from "../plan/overview/other-changes.ts";
import { code, type Phrase, phrase, phraseMarkdown } from "../plan/overview/phrase.ts";

const LIMITS = { characters: 200, lines: 8 };

/** Warns, after a merge, that its promotion includes earlier changes. The revert then is the newest version to promote. */
export function carriedParagraph(carried: readonly CarriedChange[], isPromoted = false): string {
  const stop: Phrase = isPromoted ? phrase`stop the rollout now with ${code("/rollcall pause")}, ` : [];
  const warning = phrase`${isPromoted ? "This promotion" : "Promoting this"} ${describeCarried(carried)}.`;
  const advice = phrase`To ship this change alone, ${stop}${describeRevert(carried)}. Then ${isPromoted ? phrase`${code("/rollcall resume")} and ` : []}promote there.`;
  return `**${phraseMarkdown(warning, LIMITS)}** ${phraseMarkdown(advice, LIMITS)}`;
}

/** Returns the start of the reply to `promote`, which is empty unless earlier changes are released too. */
export function carriedReply(carried: readonly CarriedChange[], isPromoted: boolean): string {
  return carried.length === 0 ? "" : `${carriedParagraph(carried, isPromoted)}\n\n`;
}
