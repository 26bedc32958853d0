import { manifestPathOfUnit } from "../../../desired/layout.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanDecision, PlanDocument, PlanFinding } from "../../../model/document/plan-document.ts";
import { type Annotation, MAX_ANNOTATIONS } from "../../../ports/workflow-run.ts";
import { notableDecisions } from "../../plans/overview/dangers.ts";
import { shownUnits } from "../../plans/overview/shown-units.ts";

/**
 * Converts a plan's blocks into error annotations, and its decisions and warnings into warning annotations. Any beyond
 * GitHub's limit are counted in the last one.
 */
export function planAnnotations(document: PlanDocument): readonly Annotation[] {
  const { blocks, warnings } = document;
  const decisions = notableDecisions(document, shownUnits(document));
  const errors = blocks.map((finding) => ofFinding(finding, "error"));
  const notices = [...decisions.map(ofDecision), ...warnings.map((finding) => ofFinding(finding, "warning"))];
  return [...bounded(errors, "error"), ...bounded(notices, "warning")];
}

function ofFinding({ code, message, hint, file, line }: PlanFinding, level: Annotation["level"]): Annotation {
  return { level, title: `rollcall: ${code}`, text: hint === "" ? message : `${message}\n${hint}`, file, line };
}

/** Builds the annotation for a decision, attached to its unit's manifest. */
function ofDecision({ code, unit, nodes, text }: PlanDecision): Annotation {
  const on = nodes.length === 0 ? "" : ` (${abbreviateList(nodes, 5, " ")})`;
  const file = unit === null ? null : manifestPathOfUnit(unit);
  return {
    level: "warning",
    title: `rollcall, needs a decision: ${code}`,
    text: `${unit ?? ""} ${text}${on}`.trim(),
    file,
  };
}

function bounded(all: readonly Annotation[], level: Annotation["level"]): readonly Annotation[] {
  if (all.length <= MAX_ANNOTATIONS) return all;
  const shown = all.slice(0, MAX_ANNOTATIONS - 1);
  const text = `and ${all.length - shown.length} more; see the job's summary for all`;
  return [...shown, { level, text }];
}
