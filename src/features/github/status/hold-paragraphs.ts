import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import { describeFreeze, type Freeze } from "../../../observed/freeze.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { exceptionAdvice } from "../../../output/markdown/freeze-alert.ts";
import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { phraseMarkdown } from "../../../output/text/phrase.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import { describeHeldChange, type HeldChange } from "../../plans/overview/held-changes.ts";

const LIMITS = { characters: 200, lines: 8 };

/** A rollback that holds a role. */
export interface RollbackHoldView {
  readonly unit: string;
  readonly changes: readonly RoleChange[];
  readonly reason: string;
  /** The changes of the role that were merged since the release to which it has returned. */
  readonly waiting: readonly RoleChange[];
}

export function rollbackParagraphs(holds: readonly RollbackHoldView[]): readonly string[] {
  return holds.slice(0, LIMITS.lines).map(({ unit, changes, reason, waiting }) => {
    const start = `${markdownAdvice([{ do: "start", unit }])} would release it as main has it, after ${nameChanges(waiting)}.`;
    const why = markdownText(truncateText(reason, LIMITS.characters));
    return `**Held by the rollback of ${nameChanges(changes)}** (${why}). No change of ${markdownCode(unit)} reaches a node until the hold ends, as it does with the revert. ${start}`;
  });
}

export function heldParagraphs(held: readonly HeldChange[]): readonly string[] {
  return held.slice(0, LIMITS.lines).map((change) => phraseMarkdown(describeHeldChange(change), LIMITS));
}

export function frozenParagraphs(freeze: Freeze | null, units: readonly string[]): readonly string[] {
  if (freeze === null) return [];
  const terms = markdownText(truncateText(describeFreeze(freeze), 600));
  return exceptionAdvice(freeze, units).map((advice) => `**Held:** ${terms}. ${advice}`);
}
