import { formatAdvice, recommendCommand } from "../../../model/next-step.ts";
import { phraseText } from "../../../output/text/phrase.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import type { AgingStatus } from "../../../plan/status/aging-status.ts";
import { auditSections, FULL_DISKS_TITLE } from "./audit-sections.ts";
import type { AuditView } from "./audit-view.ts";

const MAX_CAUSES = 6;
const MAX_CAUSE_LENGTH = 400;

/** Describes for a webhook what needs a person, one cause on each line. Returns null if nothing does. */
export function auditAlert(view: AuditView): { readonly message: string; readonly next: string } | null {
  const { hadObservedState, nothing, recorded } = view;
  const causes = auditSections({ ...view, aging: view.aging.map(withoutOutput) })
    .filter(
      ({ kind, title }) => kind === "problem" || title === FULL_DISKS_TITLE || (kind === "change" && !hadObservedState),
    )
    .flatMap((section) => section.causes);

  const shown = causes.slice(0, MAX_CAUSES);
  const lines = [
    ...shown.map(({ words, withoutLog = words }) => truncateText(phraseText(withoutLog), MAX_CAUSE_LENGTH)),
    ...(causes.length > shown.length ? [`and ${causes.length - shown.length} more`] : []),
    ...(nothing === null ? [] : [nothing]),
    ...(recorded.ok === false ? [`nothing was recorded [${recorded.code}]`] : []),
  ];
  if (lines.length === 0) return null;

  // A section names a shared step only with its last cause, which may not be shown.
  const steps = causes.map(({ advice }) => escapeUnprintable(formatAdvice(advice))).filter((step) => step !== "");
  const next = view.toMain ?? steps.slice(0, MAX_CAUSES).join("\n");
  return { message: lines.join("\n"), next: next || formatAdvice([recommendCommand("board")]) };
}

/** The error of a dump or a drill can quote the application's data. */
function withoutOutput(fact: AgingStatus): AgingStatus {
  const hasFailed = "failure" in fact.details && fact.details.failure !== null;
  const failure = "its last backup or drill failed, and the board has the error";
  return hasFailed ? { ...fact, details: { ...fact.details, failure } } : fact;
}
