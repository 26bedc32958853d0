// A database keeps its password when the variable changes. The plan warns of that, and the node tries the login.

import { abbreviateList } from "../../../kit/text.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import { withoutRevision } from "../../../model/secret/managed-secret.ts";
import { checkPassword } from "../../../shell/compose/data/check-password.ts";
import { insertSecrets } from "../../../templates/jinja/functions/index.ts";
import { secretReferences } from "../../../templates/jinja/secret-marks.ts";
import type { Action, BoundResource, SecretUser } from "../../contract.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { SETS_PASSWORD_ONCE } from "../project/database-passwords.ts";
import type { DatabasePassword, ServiceModel } from "../project/stack-model.ts";
import { isCreating, isRotated, secretsHash } from "../release/service-changes.ts";
import { stackOnNode } from "../release/stack-state.ts";

type Stack = BoundResource<ComposeSpec>;

const ADVICE = "change it in the database first, or add a job that does (rollcall manual guides/compose)";

/** A database that gets new containers, with those of its secrets that nothing in its role is going to set. */
interface Database {
  readonly service: ServiceModel;
  readonly unset: readonly string[];
  /** Whether one of its secrets has another value. The record does not say which. */
  readonly isRotated: boolean;
}

function listDatabases(resource: Stack, planned: readonly PlannedContainer[], facts: NodeFacts): readonly Database[] {
  const { spec, role, returning } = resource;
  const { record } = stackOnNode(spec.name, facts);

  // A rollback runs no job.
  const isSet = (reference: string): boolean =>
    usersOf(resource, reference).some((user) => user.role === role && user.sets && !(returning && user.isJob));

  return modelOf(spec).services.flatMap((service) => {
    const change = planned.find((container) => container.service === service.name);
    const deployed = record?.services.get(service.name);
    const keepsPassword = service.isDatabase && service.storage.length > 0 && SETS_PASSWORD_ONCE.test(service.image);
    if (!keepsPassword || service.isJob || change === undefined || !isCreating(change) || !deployed) return [];

    const hasNewRevision = change.reason === "definition" && deployed.releaseDigest === service.releaseDigest;
    return {
      service,
      unset: service.secrets.map(({ secret_ref }) => secret_ref).filter((reference) => !isSet(reference)),
      isRotated: hasNewRevision || isRotated(secretsHash(resource, service, facts), deployed.secrets),
    };
  });
}

function usersOf({ usersOfSecret }: Stack, reference: string): readonly SecretUser[] {
  return usersOfSecret?.(reference) ?? [];
}

/** Returns the plan's warnings. The result repeats those about secrets that no check on the node covers. */
export function describeIgnoredPasswords(
  resource: Stack,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
): { readonly checked: readonly string[]; readonly unchecked: readonly string[] } {
  const rotated = listDatabases(resource, planned, facts).filter((database) => database.isRotated);
  const warn = (isChecked: boolean): readonly string[] =>
    rotated.flatMap(({ service, unset }) => {
      const inVariables = service.passwords.flatMap(({ value }) => secretReferences(value));
      const secrets = unset.filter((reference) => inVariables.includes(reference) === isChecked);
      if (secrets.length === 0) return [];

      const condition = service.secrets.length === 1 ? "" : ` if ${secrets.map(withoutRevision).join(" or ")} is new`;
      return describeKeptPassword(service, condition);
    });
  return { checked: warn(true), unchecked: warn(false) };
}

function describeKeptPassword({ name }: ServiceModel, detail: string): string {
  return `${name} keeps its old password${detail}, because its image reads one only into an empty volume: ${ADVICE}`;
}

/** Plans a login with each password that may be new. It comes before every other step. */
export function planPasswordChecks(
  resource: Stack,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
): readonly Action[] {
  return listDatabases(resource, planned, facts).flatMap((database) =>
    database.service.passwords
      .filter(({ value }) => secretReferences(value).some((reference) => database.unset.includes(reference)))
      .flatMap((password) => planCheck(resource, database, password, facts) ?? []),
  );
}

function planCheck(resource: Stack, database: Database, password: DatabasePassword, facts: NodeFacts): Action | null {
  const { spec, secrets } = resource;
  const { service } = database;
  const { variable, value, login } = password;

  // A service that had no secret before may still get another password from one.
  const hadSecrets = stackOnNode(spec.name, facts).record?.services.get(service.name)?.secrets !== "-";
  const refusal = describeRefusal(resource, database, password, facts);
  if (!database.isRotated && (hadSecrets || refusal === null)) return null;

  const fill = (text: string): string =>
    insertSecrets(text, (reference) => secrets?.valueOf(reference) ?? "", secrets?.maskAlso);
  const check = checkPassword({
    stack: spec.name,
    service: service.name,
    variable,
    login: login && { client: login.client, user: fill(login.user) },
    password: fill(value),
    isRequired: refusal !== null,
  });

  const warning = describeKeptPassword(service, service.passwords.length === 1 ? "" : ` in ${variable}`);
  return {
    name: `try ${service.name} ${variable}`,
    operations: [check],
    timeoutMs: null,
    undo: [],
    isPreparation: true,
    ...(database.isRotated && { warning }),
    ...(refusal !== null && { refusal: { code: "password-ignored", message: refusal } }),
  };
}

/** Returns why a rejected password must stop the change, or null if it neither locks anything out nor defeats a rotation. */
function describeRefusal(
  resource: Stack,
  { service, isRotated }: Database,
  { value, login }: DatabasePassword,
  facts: NodeFacts,
): string | null {
  const references = secretReferences(value);
  const users = references.flatMap((reference) => usersOf(resource, reference));
  const isHarmless = users.length === 0 && !isRotated;
  if (login === null || resource.returning || isHarmless || users.some(({ sets }) => sets)) return null;

  // New storage takes the new password.
  const mounted = stackOnNode(resource.spec.name, facts)
    .containers.filter((container) => container.service === service.name)
    .flatMap(({ writableMounts }) => writableMounts.map(({ source }) => source));
  if (!service.storage.every(({ source }) => mounted.includes(source))) return null;

  const names = abbreviateList([...new Set(users.map(({ name }) => name))]);
  const effect = users.length === 0 ? "so the old one would still work" : `which would lock out ${names}`;
  return `${service.name} rejects the new value of ${references.map(withoutRevision).join(" and ")}, ${effect}; ${ADVICE}`;
}
