import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { NodeResources } from "../service-contract.ts";
import { isFreeOfSecrets } from "../validate-key.ts";

/** Returns the `validate` commands that any role declares for a unit, apart from those with a secret. */
export function validationsOfUnit({ name, user }: UnitName, resources: NodeResources): readonly string[] {
  const commands = resources.flatMap((resource) => {
    const { spec } = resource.shown ?? resource;
    if (spec.type !== "systemd_unit" || !("name" in spec) || spec.name !== name) return [];
    const owner = "user" in spec ? (spec.user ?? null) : null;
    return owner === user && "validate" in spec && typeof spec.validate === "string" ? spec.validate : [];
  });
  return [...new Set(commands)].filter(isFreeOfSecrets).sort();
}

/** Returns the validations of the running servers that systemd restarts together with a unit. */
export function validationsOfDependents(
  unit: UnitName,
  resources: NodeResources,
  { units }: NodeFacts,
): readonly string[] {
  return (units.get(unitKey(unit))?.dependents ?? [])
    .map((name) => ({ ...unit, name }))
    .filter((dependent) => units.get(unitKey(dependent))?.server)
    .flatMap((dependent) => validationsOfUnit(dependent, resources));
}
