import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";

/** Renders what each draft would do once it is registered. */
export function draftLines({ drafts = [] }: PlanDocument, paint: Paint): readonly string[] {
  return drafts.flatMap(({ unit, title, targets, notes, runs }) => {
    const steps = runs.flatMap(({ step, as, text }) => [
      `${step} as ${as}:`,
      ...text
        .trim()
        .split("\n")
        .map((line) => `│ ${line}`),
    ]);
    const on = targets.length === 0 ? "" : ` · for ${formatNodeNames(targets)}`;
    const lines = [title, ...notes, ...steps].map((line) => `  ${escapeUnprintable(line)}`);
    return ["", `${paint.bold(unit)} · draft${on}`, ...lines];
  });
}
