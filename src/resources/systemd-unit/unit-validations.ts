import { roleOfValidationFile, unitValidationFile } from "../../model/node/applied-validations.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, UnitValidation } from "../../model/node/node-operation.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import { keptValidationCommand, keptValidations, validationChecksum } from "../../shell/services/kept-validations.ts";
import type { ResourceFinding } from "../contract.ts";
import type { NodeResources } from "../service-contract.ts";
import { isFreeOfSecrets } from "../validate-key.ts";

/** Returns the `validate` that each role declares for a unit, apart from those with a secret. */
function declaredValidations({ name, user }: UnitName, resources: NodeResources): readonly UnitValidation[] {
  return resources.flatMap(({ role, ...resource }) => {
    const { spec } = resource.shown ?? resource;
    if (spec.type !== "systemd_unit" || !("name" in spec) || spec.name !== name) return [];
    const run = "validate" in spec && typeof spec.validate === "string" ? spec.validate : null;
    const owner = "user" in spec ? (spec.user ?? null) : null;
    return owner === user && run !== null && isFreeOfSecrets(run) ? { unit: name, role, run } : [];
  });
}

/** Returns the validations of the other running servers that systemd stops or restarts together with a unit. */
export function validationsOfDependents(
  unit: UnitName,
  resources: NodeResources,
  facts: NodeFacts,
  changing?: string,
): readonly UnitValidation[] {
  const { id = unit.name, triggers = [] } = facts.units.get(unitKey(unit)) ?? {};
  // The services of a socket are stopped for its restart.
  const stopping = [id, ...(id.endsWith(".socket") ? triggers : [])];
  const declared = resources.flatMap(({ spec }) =>
    spec.type === "systemd_unit" && "name" in spec ? String(spec.name) : [],
  );
  return [...new Set(declared)].flatMap((name) => {
    const other = facts.units.get(unitKey({ ...unit, name }));
    const isStopped =
      other?.id !== id && [other?.id, ...(other?.stopsWith ?? [])].some((one) => stopping.includes(one ?? ""));
    return isStopped ? validationsOfServer({ ...unit, name }, resources, facts, changing) : [];
  });
}

/**
 * Returns a unit's validations if it runs a proxy or web server. Except for the role that is `changing`, git may be ahead
 * of the node, so a command that the node has kept takes the place of the declared one.
 */
export function validationsOfServer(
  unit: UnitName,
  resources: NodeResources,
  facts: NodeFacts,
  changing?: string,
): readonly UnitValidation[] {
  if (!facts.units.get(unitKey(unit))?.server) return [];
  const byRole = new Map(declaredValidations(unit, resources).map((one) => [one.role, one]));
  for (const [file, checksum] of keptValidations(facts) ?? []) {
    const role = roleOfValidationFile(file);
    if (role === changing || file !== unitValidationFile(unit, role)) continue;
    if (validationChecksum(byRole.get(role)?.run ?? "") !== checksum)
      byRole.set(role, { unit: unit.name, role, run: keptValidationCommand(file) });
  }
  return [...byRole.values()];
}

/** Adds the parameter `validates` to a finding, unless there is nothing to validate. */
export function withServerValidations(finding: ResourceFinding, validates: readonly UnitValidation[]): ResourceFinding {
  return validates.length === 0 ? finding : { ...finding, params: { ...finding.params, validates } };
}

export function serverValidationsOf({ params }: Pick<ResourceFinding, "params">): readonly UnitValidation[] {
  return (params.validates as readonly UnitValidation[] | undefined) ?? [];
}

/** Returns the operations that validate the servers which would stop together with another unit. */
export function dependentValidations(validations: readonly UnitValidation[]): readonly NodeOperation[] {
  return validations.map(({ unit, run }) => ({ do: "validate-unit", run, dependent: unit }));
}
