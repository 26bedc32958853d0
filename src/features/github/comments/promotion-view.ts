import { REASON_FLAG } from "../../../model/next-step.ts";
import { code, type Phrase, phrase, phraseMarkdown } from "../../../output/text/phrase.ts";
import { unitNames } from "../../plans/overview/effects.ts";
import {
  type CarriedChange,
  describeCarried,
  describeRest,
  describeRevert,
  describeRevertRisk,
  isRevert,
  nameChanges,
} from "../../plans/overview/other-changes.ts";
import type { PromotionChoice, PromotionView } from "../../rollouts/signals/promotion-scope.ts";

const LIMITS = { characters: 200, lines: 8 };

const markdown = (text: Phrase): string => phraseMarkdown(text, LIMITS);

/** Warns, after a merge, that its promotion includes other changes. The revert then is the newest version to promote. */
export function carriedParagraph(carried: readonly CarriedChange[], isPromoted = false): string {
  const warning = markdown(phrase`${isPromoted ? "This promotion" : "Promoting this"} ${describeCarried(carried)}.`);
  const rest = describeRest(carried).map(markdown);
  if (isRevert(carried)) return [warning, ...rest].join(" ");
  const stop: Phrase = isPromoted ? phrase`stop the rollout now with ${code("/rollcall pause")}, ` : [];
  const advice = phrase`To ship this change alone, ${stop}${describeRevert(carried)}. Then ${isPromoted ? phrase`${code("/rollcall resume")} and ` : []}promote there.`;
  return [`**${warning}**`, ...rest, markdown(advice), ...describeRevertRisk(carried).map(markdown)].join(" ");
}

/**
 * Returns the forms of `/rollcall promote` that work now, as Markdown. `options` is what follows the command, and with it
 * units that are not ready can be promoted too.
 */
export function promotionCommands(
  { asked, choices }: PromotionView,
  needsReason: boolean,
  named: readonly string[] = [],
): readonly string[] {
  const options = [...named, ...(needsReason ? [REASON_FLAG] : [])].map((word) => ` ${word}`).join("");
  const works = ({ units, unready }: PromotionChoice): boolean =>
    units.length > 0 && (needsReason || unready.length === 0);
  if (choices === null) return works(asked) ? [markdown(code(`/rollcall promote${options}`))] : [];

  return Object.entries(choices).flatMap(([flag, choice]) => {
    const command = code(`/rollcall promote --${flag}${options}`);
    return works(choice)
      ? markdown(phrase`${command} for ${flag === "all" ? "" : "only "}${unitNames(choice.units)}`)
      : [];
  });
}

/** Says why no form of `/rollcall promote` works without a reason. */
export function describeUnready({ asked, choices }: PromotionView): string {
  return markdown(phrase`The approval has to wait for ${unitNames((choices?.all ?? asked).unready)}.`);
}

/** Says where the release of a unit is promoted that a merge only gave to new nodes. */
export function describeForeignRelease({ unit, changes }: CarriedChange): string {
  return markdown(
    phrase`The change of ${unitNames([unit])} that waits is from ${nameChanges(changes)}. Promote it there, or with ${code(`/rollcall promote ${unit}`)}.`,
  );
}
