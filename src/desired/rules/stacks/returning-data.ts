import { isWithin } from "../../../kit/paths.ts";
import { backupSettingsOf } from "../../../resources/backup/backup-spec.ts";
import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { storageOf } from "../../../resources/data/data-set.ts";
import type { NodeDeclarations, StackProblem } from "./placed-service.ts";

/** Checks what `rollback_data` needs of the rest of the node. */
export function findUnreturnableData({ resources, services }: NodeDeclarations): readonly StackProblem[] {
  const returning = resources.flatMap((at) => {
    const stack = presentStack(at.declared);
    return stack?.rollback_data ? { at, stack } : [];
  });

  const hasRepository = resources.some(({ declared: { spec } }) => {
    const settings = backupSettingsOf(spec);
    return settings && !("external" in settings);
  });

  return returning.flatMap(({ at, stack }) => {
    const refuse = (why: string, way: string): StackProblem => ({
      at,
      code: "rollback-data",
      message: `the data of ${stack.name} cannot go back, because ${why}`,
      hint: `${way}, or remove rollback_data.`,
      isErrorIfNew: true,
    });

    const own = storageOf(modelOf(stack), "covered").flatMap(({ source }) => source ?? []);
    const sharing = services.find(
      (other) =>
        other.stack !== stack && other.model.storage.some(({ source }) => own.some((path) => isWithin(source, path))),
    );

    // A rollback is all or nothing, and none follows once a stack has opened.
    const first = returning.find((other) => other.at.role === at.role)?.stack ?? stack;
    return [
      ...(hasRepository ? [] : [refuse("no backup has a repository", "Give the node a role with a backup")]),
      ...(sharing ? [refuse(`${sharing.label} writes to it too`, "Move that service into the stack")] : []),
      ...(first === stack ? [] : [refuse(`${first.name} of the same role opens first`, "Give it a role of its own")]),
    ];
  });
}
