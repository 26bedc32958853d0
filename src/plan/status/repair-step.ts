import { discarding, type NextStep, type VisitCommand } from "../../model/next-step.ts";
import { hasReason, type RecordedItem } from "../../observed/recorded-items.ts";

export function isManualEdit(item: RecordedItem): boolean {
  return hasReason(item, "content") || hasReason(item, "vars");
}

/** Returns the step that repairs this drift. It says what it discards, unless it only brings back what is missing. */
export function repairStep(apply: VisitCommand, items: readonly RecordedItem[]): NextStep {
  const hasParameter = (name: string): boolean =>
    items.some(({ action_to_apply }) => action_to_apply.params?.[name] === true);
  const effects = [
    ...(items.some(isManualEdit) ? ["overwrites the edit"] : []),
    ...(hasParameter("replaces_image") ? ["puts the earlier image back"] : []),
    ...(hasParameter("replaces_program") ? ["puts the declared program back"] : []),
  ];
  return effects.length === 0 ? apply : { ...apply, ...discarding(effects.join(", and ")) };
}
