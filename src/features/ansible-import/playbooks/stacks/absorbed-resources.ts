import type { ImportedResourceFields } from "../modules/module.ts";
import type { ShippedSource } from "../shipped-files.ts";
import type { TaskTranslation } from "../translate-step.ts";

function isKept({ obstacle, omission }: TaskTranslation): boolean {
  return (obstacle ?? omission) === null;
}

/** Returns the resources of a task that no translated stack of the role replaces. */
export function ownResources(
  { resources }: TaskTranslation,
  all: readonly TaskTranslation[],
): ImportedResourceFields[] {
  return resources.filter(
    (fields) => !all.some((translation) => translation.absorbed.has(fields) && isKept(translation)),
  );
}

/** Returns the tasks whose resources a task's stack replaces. */
export function absorbedTasks({ absorbed }: TaskTranslation, all: readonly TaskTranslation[]): TaskTranslation[] {
  return absorbed.size === 0 ? [] : all.filter(({ resources }) => resources.some((fields) => absorbed.has(fields)));
}

/** Returns the files that a role ships. Those that have moved into a stack's source are not shipped twice. */
export function shippedFilesOf(translations: readonly TaskTranslation[]): ReadonlyMap<string, ShippedSource> {
  return new Map(
    translations.filter(isKept).flatMap((translation) => {
      const own = ownResources(translation, translations);
      const isSourceOf = (name: string) => (fields: ImportedResourceFields) =>
        `${name}/`.startsWith(`${String(fields.source)}/`);
      return [...translation.files].filter(
        ([name]) => own.some(isSourceOf(name)) || !translation.resources.some(isSourceOf(name)),
      );
    }),
  );
}
