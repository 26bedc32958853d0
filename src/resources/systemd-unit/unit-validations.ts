import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, UnitValidation } from "../../model/node/node-operation.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import { hasKeptValidation } from "../../shell/services/kept-validations.ts";
import type { NodeResources } from "../capabilities/managed-service.ts";
import type { DeclaredResource, ResourceFinding } from "../contract.ts";
import { isFreeOfSecrets } from "../validate-key.ts";
import { asSystemdUnit } from "./unit-spec.ts";

/** Returns the `validate` commands that any role declares for a unit, apart from those with a secret. */
function declaredValidations({ name, user }: UnitName, resources: NodeResources): readonly string[] {
  const commands = resources.flatMap((resource) => {
    const unit = asSystemdUnit((resource.shown ?? resource).spec);
    return unit?.name === name && (unit.user ?? null) === user ? (unit.validate ?? []) : [];
  });
  return [...new Set(commands)].filter(isFreeOfSecrets).sort();
}

/** A unit that git no longer validates still is, as long as the node has kept a command for it. */
export function validationsWithKept(
  unit: UnitName,
  declared: readonly string[],
  facts: NodeFacts,
  role?: string,
): readonly UnitValidation[] {
  const commands = declared.length === 0 && hasKeptValidation(unit, facts, role) ? [":"] : declared;
  return commands.map((run) => ({ unit: unit.name, run, ...(role && { role }) }));
}

/** Returns the validations of the other running servers that systemd stops or restarts together with a unit. */
export function validationsOfDependents(
  unit: UnitName,
  resources: NodeResources,
  facts: NodeFacts,
): readonly UnitValidation[] {
  const { id = unit.name, triggers = [] } = facts.units.get(unitKey(unit)) ?? {};
  // The services of a socket are stopped for its restart.
  const stopping = [id, ...(id.endsWith(".socket") ? triggers : [])];
  const declared = resources.flatMap(({ spec }) => asSystemdUnit(spec)?.name ?? []);

  return [...new Set(declared)].flatMap((name) => {
    const other = facts.units.get(unitKey({ ...unit, name }));
    const isStopped =
      other?.id !== id && [other?.id, ...(other?.stopsWith ?? [])].some((unit) => stopping.includes(unit ?? ""));
    return isStopped ? validationsOfServer({ ...unit, name }, resources, facts) : [];
  });
}

/** Returns a unit's validations if it runs a proxy or web server. */
export function validationsOfServer(
  unit: UnitName,
  resources: NodeResources,
  facts: NodeFacts,
): readonly UnitValidation[] {
  if (!facts.units.get(unitKey(unit))?.server) return [];
  return validationsWithKept(unit, declaredValidations(unit, resources), facts);
}

/**
 * Returns what other roles have kept for a server that this one declares too. One that now declares the `own` command is
 * left out, because both may be changing it.
 */
export function validationsOfOtherRoles(
  unit: UnitName,
  own: { readonly role: string; readonly validate: string | undefined },
  resources: readonly DeclaredResource[],
  facts: NodeFacts,
): readonly UnitValidation[] {
  if (!facts.units.get(unitKey(unit))?.server) return [];
  return [...Map.groupBy(resources, ({ role }) => role)].flatMap(([role, ofRole]) => {
    const [declared] = declaredValidations(unit, ofRole);
    const isDue = declared === undefined ? hasKeptValidation(unit, facts, role) : declared !== own.validate;
    return role !== own.role && isDue ? { unit: unit.name, run: ":", role } : [];
  });
}

/** Adds the parameter `validates` to a finding, unless there is nothing to validate. */
export function withServerValidations(finding: ResourceFinding, validates: readonly UnitValidation[]): ResourceFinding {
  return validates.length === 0 ? finding : { ...finding, params: { ...finding.params, validates } };
}

export function serverValidationsOf({ params }: Pick<ResourceFinding, "params">): readonly UnitValidation[] {
  return (params.validates as readonly UnitValidation[] | undefined) ?? [];
}

/** Returns the operations that validate the servers which would stop together with another unit. */
export function dependentValidations(
  validations: readonly UnitValidation[],
  user: string | null = null,
): readonly NodeOperation[] {
  return validations.map((validation) => ({
    do: "validate-unit",
    ...validation,
    unit: { name: validation.unit, user },
    isDependent: true,
  }));
}
