import { validateServiceCommand } from "../../shell/compose/release/restart-stack.ts";
import { validateDependentsCommand } from "../../shell/services/validate-dependents.ts";
import { type ComposeSpec, modelOf } from "../compose/compose-spec.ts";
import { reloadOf } from "../compose/proxy/reloads.ts";
import type { DeclaredResource } from "../contract.ts";
import { validationsOfUnit } from "../systemd-unit/unit-validations.ts";
import { isFreeOfSecrets } from "../validate-key.ts";

/** Returns the declared commands that must pass before a renewal touches a service. The hook is readable, so none has a secret. */
export function validationsOf(
  name: string,
  user: string | null,
  resources: readonly DeclaredResource[],
  hasOthers = resources.some((one) => isOtherValidatedUnit(one, name)),
): readonly string[] {
  const [stack, service] = name.split("/");
  const spec = resources
    .map((resource) => (resource.shown ?? resource).spec)
    .find((one): one is ComposeSpec => one.type === "compose" && "name" in one && `compose:${one.name}` === stack);
  if (spec !== undefined) return validationsInStack(spec, service).filter(isFreeOfSecrets);
  return [
    ...validationsOfUnit({ name, user }, resources),
    ...(hasOthers && user === null ? [validateDependentsCommand(name)] : []),
  ];
}

function isOtherValidatedUnit({ spec }: DeclaredResource, name: string): boolean {
  return (
    spec.type === "systemd_unit" &&
    "name" in spec &&
    spec.name !== name &&
    "validate" in spec &&
    spec.validate !== undefined
  );
}

/** A service that shares the network of the named one is restarted with it. */
function validationsInStack(spec: ComposeSpec, named: string | undefined): readonly string[] {
  return modelOf(spec).services.flatMap((service) => {
    const isRestarted = named === undefined || service.name === named || service.joins.includes(named);
    const words = isRestarted ? reloadOf(spec, service)?.validate : null;
    return words ? validateServiceCommand(spec.name, service.name, words) : [];
  });
}
