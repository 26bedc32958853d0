import { isTaggedNever } from "./keywords.ts";
import type { PlayStep } from "./steps.ts";
import type { TaskTranslation } from "./translate-step.ts";

/**
 * Returns the tasks whose result `reader` may find under a name, in their order. A task that its condition skips still
 * registers a result, but one in a skipped dynamic include does not, so an earlier result can survive it.
 */
export function registeringTasks(
  name: string,
  reader: PlayStep,
  earlier: readonly TaskTranslation[],
): readonly TaskTranslation[] {
  const all = earlier.filter(({ task, step }) => task.written.register === name && !isTaggedNever(step.keywords));
  const isReached = ({ step }: TaskTranslation): boolean =>
    step.when.every(
      ({ text, testedIn }) => testedIn === undefined || reader.when.some((condition) => condition.text === text),
    );
  return all.slice(Math.max(0, all.findLastIndex(isReached)));
}
