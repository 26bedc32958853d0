import { plural } from "../../../kit/text.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { commandSections } from "../../plans/comment/commands.ts";
import { commandsOf, needsReview } from "../../plans/overview/commands.ts";
import { shownUnits } from "../../plans/overview/shown-units.ts";
import { trustSection } from "../../plans/overview/trust-words.ts";

/** Blocks a plan whose trust changes or commands do not fit in the comment, because they would be merged unseen. */
export function withReviewLimit(document: PlanDocument): PlanDocument {
  const trust = trustSection(document.trust).left;
  const commands = commandSections(commandsOf(document, shownUnits(document)).filter(needsReview)).left;
  const what = [
    ...(trust === 0 ? [] : [plural(trust, "trust change")]),
    ...(commands === 0 ? [] : [plural(commands, "command")]),
  ];
  if (what.length === 0) return document;

  const finding = {
    code: "too-much-to-review",
    message: `there is no room in the plan comment for ${what.join(" and ")}`,
    hint: "split this change into several pull requests, or ship a long script as a file",
    file: null,
    line: null,
  };
  return { ...document, blocks: [...document.blocks, finding] };
}
