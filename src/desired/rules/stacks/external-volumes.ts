import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { externalVolumesOf } from "../../../resources/compose/project/stack-model.ts";
import { findCreatingCommands, type NodeDeclarations, type StackProblem } from "./placed-service.ts";

/** Finds the external volumes that nothing on the node creates. */
export function findMissingVolumes({ resources, services }: NodeDeclarations): readonly StackProblem[] {
  const stacks = [...new Map(services.map((service) => [service.at, service])).values()];
  const objects = stacks.flatMap(({ stack }) => modelOf(stack).objects);
  const defined = new Set(objects.filter(({ kind }) => kind === "volume").map(({ name }) => name));

  return stacks.flatMap(({ at, stack }) => {
    const missing = externalVolumesOf(modelOf(stack)).filter(
      (name) =>
        /^\w[\w.-]*$/.test(name) && !defined.has(name) && findCreatingCommands("volume", name, resources).length === 0,
    );
    if (missing.length === 0) return [];

    const run = missing.map((name) => `docker volume create ${name}`).join(" && ");
    const entry = `{ type: command, id: ${stack.name}-volumes, run: "${run}", unless: "docker volume inspect ${missing.join(" ")} >/dev/null" }`;
    return {
      at,
      code: "mount-missing",
      message: `${stack.name} mounts the external volume ${missing.join(" and ")}, which nothing creates`,
      hint: `The stack fails on a node that lacks it. To create it empty there, declare above the stack: ${entry}`,
    };
  });
}
