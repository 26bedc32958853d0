import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { markdownText } from "../../../output/markdown/markdown-text.ts";
import { SUMMARY_LIMIT } from "../../../ports/workflow-run.ts";
import type { PlanCommentContext } from "../../plans/comment/frame.ts";
import { planComment } from "../../plans/comment/plan-comment.ts";

/** The maximum number of UTF-8 bytes for one UTF-16 code unit. */
const MAX_BYTES = 3;

/** Renders the plan for the job summary, which has more room than a comment. `trouble` lists warnings to show first. */
export function planSummary(document: PlanDocument, frame: PlanCommentContext, warnings: readonly string[]): string {
  const lines = warnings.map((sentence) => `> ${markdownText(sentence.slice(0, 2000))}`);
  const warning = lines.length === 0 ? "" : `> [!WARNING]\n${lines.join("\n>\n")}\n\n`;
  const room = Math.floor((SUMMARY_LIMIT - warning.length * MAX_BYTES) / MAX_BYTES);
  return `${warning}${planComment(document, { ...frame, mark: null }, room)}`;
}
