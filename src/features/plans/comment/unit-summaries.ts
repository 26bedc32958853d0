import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { code, list, nodeNames, phrase, phraseMarkdown, strong } from "../../../output/text/phrase.ts";
import type { PlannedCommand } from "../overview/commands.ts";
import { distinct, groupAlike, nodesOf, unitNames } from "../overview/effects.ts";
import type { ShownUnit } from "../overview/shown-units.ts";
import { pluralizer, truncatedLines } from "./decisions.ts";
import type { DetailLevel } from "./frame.ts";
import { nodeNamesCode, truncatedMarkdown, unitName } from "./words.ts";

/** Lists what the fleet passes to the library's roles. */
export function libraryLines(units: readonly ShownUnit[], detail: DetailLevel): readonly string[] {
  const variables = units.flatMap(({ library }) => library?.variables ?? []);
  const lines = truncatedLines(
    variables,
    detail,
    ({ name, value, file }) => `- ${phraseMarkdown(phrase`${code(name)}: ${code(value)} in ${code(file)}`, detail)}`,
    pluralizer("variable"),
  );
  return lines.length === 0 ? [] : ["", "**Variables for the library**", ...lines];
}

/** Names the commands of the library's roles. The details have their text. */
export function libraryCommandLines(commands: readonly PlannedCommand[], detail: DetailLevel): readonly string[] {
  const run = commands.filter(({ isFromLibrary, step }) => isFromLibrary && step === "apply");
  return groupAlike(run, ({ units }) => units).flatMap((those) => {
    const names = distinct(those.map(({ name }) => name)).map((name) =>
      name === null ? phrase`a command` : code(name),
    );
    const line = phrase`${strong("Runs from the library")} on ${nodeNames(nodesOf(those))} (${unitNames(those[0].units)}): ${list(names)}`;
    return ["", phraseMarkdown(line, detail)];
  });
}

/** Says what a person has to do for each parcel that no run can apply, and how to report it. */
export function manualLines(units: readonly ShownUnit[], detail: DetailLevel): readonly string[] {
  const manual = units.filter(({ by_hand }) => by_hand !== undefined);
  return manual.slice(0, detail.lines).flatMap(({ unit, by_hand }) => {
    if (by_hand === undefined) return [];

    const { instruction, nodes } = by_hand;
    const claim = markdownAdvice([{ do: "claim", unit, node: nodes.length === 1 ? nodes.join() : "NODE" }]);
    return [
      "",
      `**Needs a person:** ${unitName(unit)} on ${nodeNamesCode(nodes, detail)}. After the merge, do this by hand:`,
      `> ${truncatedMarkdown(instruction, detail)}`,
      "",
      `**Then:** ${claim}`,
    ];
  });
}
