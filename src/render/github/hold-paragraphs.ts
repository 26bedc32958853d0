import { describeFreeze, exceptionStep, type Freeze, isExceptedFromFreeze } from "../../observed/freeze.ts";
import { describeHeldChange, type HeldChange } from "../plan/overview/held-changes.ts";
import { phraseMarkdown } from "../plan/overview/phrase.ts";
import { markdownText } from "../text/markdown-text.ts";
import { truncateText } from "../text/truncate-text.ts";
import { markdownAdvice } from "./comment-advice.ts";

const LIMITS = { characters: 200, lines: 8 };

export function heldParagraphs(held: readonly HeldChange[]): readonly string[] {
  return held.slice(0, LIMITS.lines).map((one) => phraseMarkdown(describeHeldChange(one), LIMITS));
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

export function frozenParagraphs(freeze: Freeze | null, units: readonly string[]): readonly string[] {
  if (freeze === null) return [];
  const terms = markdownText(truncateText(describeFreeze(freeze), 600));
  return exceptionAdvice(freeze, units).map((advice) => `**Held:** ${terms}. ${advice}`);
}
