import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { describeFreezeTerms, exceptionStep, type Freeze, isExceptedFromFreeze } from "../../observed/freeze.ts";
import { truncateText } from "../text/truncate-text.ts";
import { markdownAdvice } from "./comment-advice.ts";
import { markdownText } from "./markdown-text.ts";

/** Returns the Markdown paragraph that announces a freeze, or none if there is no freeze. `units` wait for it. */
export function freezeAlert(freeze: Freeze | null | undefined, units: readonly string[] = []): readonly string[] {
  if (!freeze) return [];

  const terms = markdownText(describeFreezeTerms({ ...freeze, reason: truncateText(freeze.reason, 500) }));
  return [
    [
      "> [!IMPORTANT]",
      `> **The fleet was frozen** by ${markdownText(freeze.by)} at ${formatTimestamp(freeze.at)}${terms}`,
      ">",
      "> Merged changes wait until the freeze ends. `/rollcall unfreeze` or `rollcall unfreeze` ends it.",
      ...exceptionAdvice(freeze, units).map((line) => `> ${line}`),
    ].join("\n"),
  ];
}

/** Says how these units can pass a freeze, or nothing if it does not hold them. */
export function exceptionAdvice(freeze: Freeze, units: readonly string[]): readonly string[] {
  if (units.every((unit) => isExceptedFromFreeze(freeze, unit))) return [];
  return [
    `To let only this change pass, comment ${markdownAdvice([exceptionStep(freeze, units.slice(0, MAX_EXCEPTIONS))])}.`,
  ];
}

/** The advice must leave room for the rest of its comment. */
const MAX_EXCEPTIONS = 50;
