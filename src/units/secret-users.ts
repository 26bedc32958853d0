import type { DesiredState } from "../desired/desired-state.ts";
import { addToGroup } from "../kit/add-to-group.ts";
import { cached } from "../kit/cached.ts";
import { withoutRevision } from "../model/secret/managed-secret.ts";
import { asCommand } from "../resources/command/command-spec.ts";
import { modelOf } from "../resources/compose/compose-spec.ts";
import { presentStack } from "../resources/compose/find-stack.ts";
import type { DeclaredResource, SecretUser } from "../resources/contract.ts";
import { secretRefsOf } from "../resources/marked-secrets.ts";
import { declaredPath } from "../resources/paths/declared-path.ts";
import { maySetSecret } from "../resources/sets-secret.ts";
import type { Assignment } from "./contract.ts";
import { assignmentsOf } from "./index.ts";

type SecretUse = readonly [reference: string, user: SecretUser];

const indexes = new WeakMap<DesiredState, ReadonlyMap<string, readonly SecretUser[]>>();

/** Lists what uses a secret on any active node, except for databases. The first call reads the whole fleet. */
export function listSecretUsers(reference: string, state: DesiredState): readonly SecretUser[] {
  return cached(indexes, state, () => indexUsers(state)).get(withoutRevision(reference)) ?? [];
}

function indexUsers(state: DesiredState): ReadonlyMap<string, readonly SecretUser[]> {
  const assignments = state.nodes
    .filter(({ inactive }) => inactive === undefined)
    .flatMap((node) => assignmentsOf(node, state));
  const distinct = new Map(assignments.map((assignment) => [`${assignment.unit} ${assignment.digest}`, assignment]));

  const users = new Map<string, SecretUser[]>();
  for (const [reference, user] of [...distinct.values()].flatMap(listUses))
    addToGroup(users, withoutRevision(reference), user);
  return users;
}

/** The files that a stack reads count as the services that get their secrets. */
function listUses({ name: role, unit, resources }: Assignment): readonly SecretUse[] {
  const models = resources.flatMap((resource) => presentStack(resource) ?? []).map(modelOf);
  const stackFiles = new Set<string | null>(
    models.flatMap(({ sources, shipped, services }) => [
      ...sources,
      ...shipped,
      ...services.flatMap(({ mounts }) =>
        mounts.filter(({ isObjectFile }) => isObjectFile).map(({ source }) => source),
      ),
    ]),
  );

  return resources.flatMap((resource): readonly SecretUse[] => {
    const stack = presentStack(resource);
    if (stack !== undefined)
      return modelOf(stack)
        .services.filter(({ isDatabase, isJob, storage }) => isJob || !isDatabase || storage.length === 0)
        .flatMap(({ name, isJob, secrets }) => {
          const user = { role, name: `${stack.name}/${name}`, sets: isJob, isJob };
          return secrets.map(({ secret_ref }) => [secret_ref, user] as const);
        });
    if (stackFiles.has(declaredPath(resource))) return [];

    return secretRefsOf(resource).map((reference) => {
      const sets = maySetSecret(resource, reference) && mayRunAgain(resource);
      return [reference, { role, name: unit, sets, isJob: false }];
    });
  });
}

function mayRunAgain({ spec }: DeclaredResource): boolean {
  const command = asCommand(spec);
  return command?.creates === undefined || command.unless !== undefined || (command.run_on ?? []).length > 0;
}
