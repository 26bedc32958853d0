import type { FailureLogs } from "../../model/node/failure-logs.ts";
import { NO_QUERIES, unitKey } from "../../model/node/node-query.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import { resourceType } from "../../resources/index.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import type { Assignment } from "../../units/contract.ts";
import { healthCheckIds, healthCheckPasses, isSteady } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/** Lists what the node saves if the visit fails: the logs of the visited units, and of other roles that are in trouble. */
export function planFailureLogs({ work, facts }: ObservedNode): FailureLogs | undefined {
  const { roles, everyRole, followed = [], health, earlierSecrets, node } = work;
  const units = [...roles.map(({ unit }) => unit), ...followed];
  if (units.length === 0 || node.os !== "linux") return undefined;

  const isInTrouble = (role: Assignment): boolean =>
    healthCheckIds([role]).some((id) => health?.passed.has(id) && !healthCheckPasses(id, facts)) ||
    declaredServices(role).some(({ key, state }) => {
      const now = state(facts);
      return health?.running?.has(key) && now !== null && !isSteady(now);
    });

  const involved = everyRole.filter((role) => units.includes(role.unit) || isInTrouble(role));
  const queries = involved.flatMap(({ resources }) =>
    resources.flatMap(({ spec }) => (isLogged(spec) ? resourceType(spec.type).queries(spec) : NO_QUERIES)),
  );
  const services = queries
    .flatMap((queries) => queries.units)
    .flatMap((unit) => {
      const { id, dependents = [], triggers = [] } = facts.units.get(unitKey(unit)) ?? {};
      return [id || unit.name, ...dependents, ...triggers].map((name) => ({ ...unit, name }));
    })
    .filter(({ name }) => /\.(service|mount)$/.test(name));

  const declared = everyRole.flatMap(({ resources }) => resources.flatMap(secretRefsOf)).map(withoutRevision);
  return {
    units,
    services: [...new Map(services.map((unit) => [unitKey(unit), unit])).values()],
    stacks: [...new Set(queries.flatMap(({ stacks = [] }) => stacks))],
    checks: healthCheckIds(everyRole),
    secrets: [...new Set([...declared, ...(earlierSecrets?.unknown.get(node.name)?.references ?? [])])],
  };
}

/** Other resources also ask about units, such as a file about the manager that reads it. */
function isLogged(spec: Assignment["resources"][number]["spec"]): boolean {
  const { service, parcel } = resourceType(spec.type);
  return service !== undefined || parcel !== undefined;
}
