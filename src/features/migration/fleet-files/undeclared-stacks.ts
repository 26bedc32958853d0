import type { DesiredState } from "../../../desired/desired-state.ts";
import { listConvertingServices, listUndeclaredServices } from "../../../resources/compose/data/data-policy.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";

/** Names the stacks whose next image is refused. The conversion cannot answer for them. */
export function describeUndeclaredStacks(state: DesiredState): readonly string[] {
  const roles = state.nodes.flatMap((node) => comparedAssignmentsOf(node, state));
  const notes = roles.flatMap(({ unit, resources }) =>
    resources
      .flatMap((resource) => presentStack(resource) ?? [])
      .flatMap((stack) => {
        const names = listUndeclaredServices(stack).map(({ name }) => name);
        if (names.length === 0) return [];

        const all = listConvertingServices(stack).join(", ");
        return `the stack ${stack.name} of ${unit} must say whether a new image of ${names.join(", ")} may convert data. Before its next image, give it holds_data: [${all}], less the services that never do, or rollback_data: true`;
      }),
  );
  return [...new Set(notes)];
}
