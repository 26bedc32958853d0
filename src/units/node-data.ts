import type { DesiredState, Node } from "../desired/desired-state.ts";
import { cached } from "../kit/cached.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import { backupSettingsOf } from "../resources/backup/backup-spec.ts";
import type { DeclaredResource, PlacedResource } from "../resources/contract.ts";
import { type BackupSettings, type DataContext, type DataSet, hasRepository } from "../resources/data/data-set.ts";
import { sparedPathsIn } from "../resources/data/declared-files.ts";
import { FirstStart } from "../resources/data/first-start.ts";
import { providedName, resourceType } from "../resources/index.ts";
import { namedAccounts } from "../resources/named-accounts.ts";
import type { SparedPaths } from "../simulation/backups.ts";
import type { Assignment } from "./contract.ts";

/** One stack's or directory's data, with the role that declares it. */
export interface RoleData {
  readonly role: Assignment;
  readonly resource: PlacedResource;
  readonly set: DataSet;
}

const dataByRole = new WeakMap<Assignment, readonly RoleData[]>();
const backupByRole = new WeakMap<Assignment, BackupSettings | null>();

export function dataOf(roles: readonly Assignment[]): readonly RoleData[] {
  return roles.flatMap((role) =>
    cached(dataByRole, role, () =>
      role.resources.flatMap((resource) => {
        const set = resourceType(resource.spec.type).data?.setOf(resource);
        return set ? { role, resource, set } : [];
      }),
    ),
  );
}

export function firstStartOf({ resource, set }: RoleData, facts: NodeFacts): FirstStart<DeclaredResource> {
  const capability = resourceType(resource.spec.type).data;
  if (capability === undefined) throw new Error(`${resource.spec.id} cannot hold data`);
  return new FirstStart(resource, set, capability, facts);
}

/** Lists the data that must not start on a machine until its repository has been asked. */
export function listUnstartedData(roles: readonly Assignment[], facts: NodeFacts): readonly RoleData[] {
  return dataOf(roles.filter(({ mode }) => mode === "enforce")).filter(
    (data) => !data.set.isStopped && hasRepository(data.resource.data?.backup) && firstStartOf(data, facts).isUndecided,
  );
}

/** Returns what any role enforces in some data. Its declaration lacks most of that, so that no role's change is drift of another. */
export function sparedPathsOf({ storage }: DataSet, roles: readonly Assignment[]): SparedPaths {
  const paths = storage.flatMap(({ source }) => (source?.startsWith("/") ? source : []));
  return sparedPathsIn(
    paths,
    roles.flatMap(({ mode, resources }) => (mode === "observe" ? [] : resources)),
  );
}

/** Returns the users and groups that roles declare, or that they name as the owners of this data. */
export function declaredAccountsOf({ resource }: RoleData, roles: readonly Assignment[]): readonly string[] {
  const specs = roles.flatMap(({ resources }) => resources.map(({ spec }) => spec));
  const declared = specs.flatMap((spec) => {
    const name = providedName(spec, "account") ?? providedName(spec, "group");
    return name === undefined ? [] : [name, namedAccounts(spec).group];
  });
  const { owner, group } = namedAccounts(resource.spec);
  return [...new Set([owner, group, ...declared].filter((name) => name !== undefined))];
}

export function backupOf(roles: readonly Assignment[]): BackupSettings | null {
  const own = (role: Assignment): BackupSettings | null =>
    role.resources.map(({ spec }) => backupSettingsOf(spec)).find(Boolean) ?? null;
  return roles.map((role) => cached(backupByRole, role, () => own(role))).find(Boolean) ?? null;
}

export function repositoryAddressOf(roles: readonly Assignment[]): string | null {
  const specs = roles
    .filter((role) => hasRepository(backupOf([role])))
    .flatMap(({ resources }) => resources.map(({ spec }) => spec));
  const backup = specs.find((spec) => backupSettingsOf(spec));
  return backup && "repository" in backup ? String(backup.repository).replace(/(.)\/$/, "$1") : null;
}

/** Gives the resources of a node what they must know about its data. Without a backup or a data directory, nothing changes. */
export function withDataContext(roles: readonly Assignment[], node: Node, state: DesiredState): readonly Assignment[] {
  const backup = backupOf(roles);
  const all = dataOf(roles);
  if (backup === null && all.length === 0) return roles;

  const data: DataContext | null = backup && {
    backup,
    names: [node.name, ...node.aliases],
    declared: new Map(all.map(({ set }) => [set.name, set])),
    // A branch can be ahead of later merges, whose rollback must not return to the snapshot from before its trial.
    generation: state.mainGeneration === undefined ? state.fleet.generation : state.mainGeneration + 1,
    isRestoring: state.restoring === node.name,
    readsOwnRepository: state.restoring === node.name && state.readsOwnRepository === true,
  };

  return roles.map((role) => {
    const isEarlier = "pinned" in state && role.unitDigest !== state.roles.get(role.name)?.digest;
    const own = data !== null && isEarlier ? { ...data, generation: 0 } : data;
    const isAdmitted = state.admitted?.get(node.name)?.has(role.unit) === true;
    const resources = role.resources.map((resource) => {
      const name = all.find((held) => held.resource === resource)?.set.name;
      const expectedData = name === undefined ? undefined : state.expectedData?.get(node.name)?.get(name);
      const expecting = expectedData === undefined ? resource : { ...resource, expectedData };
      const admitted = isAdmitted && name !== undefined ? { ...expecting, isAdmitted: true as const } : expecting;
      const known = own === null ? admitted : { ...admitted, data: own };
      const completed = resourceType(resource.spec.type).data?.withSiblings?.(known, role.resources) ?? known;
      return data === null && role.mode === "observe" ? { ...completed, isDataUndeclared: true as const } : completed;
    });
    return resources.every((resource, index) => resource === role.resources[index]) ? role : { ...role, resources };
  });
}
