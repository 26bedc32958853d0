import { stableJson } from "../../../kit/stable-json.ts";
import { composeMap } from "../project/compose-value.ts";
import { objectsUsedBy, type Project, variablesNamedBy } from "../project/service-inputs.ts";
import type { ServiceModel } from "../project/stack-model.ts";

/** Describes the interpolated definitions of services. Unlike their inputs, it has only the variables that they name. */
export function describeDefinitions(services: readonly ServiceModel[], project: Project): string {
  const described = services.map(({ name, image, build }) => {
    const definition = composeMap(composeMap(project.value.services)[name]);
    const named = [...variablesNamedBy(definition, project)].map((variable) => project.variables.get(variable) ?? null);
    return { name, image, build, definition, named, objects: objectsUsedBy(definition, project) };
  });
  return stableJson(described);
}
