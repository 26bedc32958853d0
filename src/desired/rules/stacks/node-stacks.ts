import { cached } from "../../../kit/cached.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { roleNamesOf } from "../../roles/roles-of.ts";
import type { ResourceView } from "../rule.ts";
import { diagnosticAtEntry, type ResourceRule } from "../rule.ts";
import { findFullAddressPools } from "./address-pools.ts";
import { findContainerNameCollisions, findPortCollisions, findTraefikCollisions } from "./collisions.ts";
import { findEncryptedMounts } from "./encrypted-mounts.ts";
import { findMissingVolumes } from "./external-volumes.ts";
import { findAmbiguousNames, findNetworkProblems } from "./networks.ts";
import { findMissingMounts } from "./outside-mounts.ts";
import type { NodeDeclarations, PlacedResource, PlacedService, StackProblem } from "./placed-service.ts";
import { findUnreturnableData } from "./returning-data.ts";
import { findIncompleteContexts, findSharedFileProblems } from "./shared-files.ts";

const CHECKS: readonly ((node: NodeDeclarations) => readonly StackProblem[])[] = [
  findPortCollisions,
  findContainerNameCollisions,
  findTraefikCollisions,
  findNetworkProblems,
  findAmbiguousNames,
  findFullAddressPools,
  findMissingMounts,
  findMissingVolumes,
  findSharedFileProblems,
  findIncompleteContexts,
  findEncryptedMounts,
  findUnreturnableData,
];

/** Checks the Compose stacks of each node together. Nodes with the same declarations are checked once. */
export const checkNodeStacks: ResourceRule = (draft) => {
  const found = new Map<string, { readonly problem: StackProblem; readonly nodes: string[] }>();
  for (const { resources, nodes } of groupNodesWithStacks(draft)) {
    const declarations = { resources, services: resources.flatMap(servicesOf), roles: draft.roles, files: draft.files };
    for (const problem of CHECKS.flatMap((check) => check(declarations))) {
      const key = `${problem.at.role.stem} ${problem.at.index} ${problem.message}`;
      cached(found, key, () => ({ problem, nodes: [] })).nodes.push(...nodes);
    }
  }
  return [...found.values()].map(({ problem, nodes }) => toDiagnostic(problem, nodes));
};

function toDiagnostic({ at, message, ...problem }: StackProblem, nodes: readonly string[]): Diagnostic {
  return diagnosticAtEntry(at.role, ["resources", at.index], {
    ...problem,
    severity: "warning",
    about: message,
    message: `on ${abbreviateList([...new Set(nodes)].sort())}, ${message}`,
  });
}

function groupNodesWithStacks(
  draft: ResourceView,
): Iterable<{ resources: readonly PlacedResource[]; nodes: string[] }> {
  const byRole = new Map(
    draft.roles.map((role) => [role.stem, role.value.resources.map((resource) => ({ role, ...resource }))]),
  );
  const withStacks = new Set([...byRole].flatMap(([name, resources]) => (resources.some(isStack) ? name : [])));
  if (withStacks.size === 0) return [];

  const groups = new Map<string, { resources: readonly PlacedResource[]; nodes: string[] }>();
  for (const { stem, value } of draft.nodes) {
    const names = roleNamesOf(value, draft.names.roles).toSorted();
    if (!names.some((name) => withStacks.has(name))) continue;

    const group = cached(groups, names.join(" "), () => ({
      resources: names.flatMap((name) => byRole.get(name) ?? []),
      nodes: [],
    }));
    group.nodes.push(stem);
  }
  return groups.values();
}

function isStack({ declared }: PlacedResource): boolean {
  return presentStack(declared) !== undefined;
}

function servicesOf(at: PlacedResource): readonly PlacedService[] {
  const stack = presentStack(at.declared);
  if (stack === undefined) return [];
  const { services, claims } = modelOf(stack);
  const models = new Map(services.map((service) => [service.name, service]));
  return claims.flatMap((own) => {
    const model = models.get(own.service);
    return model === undefined ? [] : { at, stack, model, claims: own, label: `${stack.name}/${model.name}` };
  });
}
