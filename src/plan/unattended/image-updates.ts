import { type DesiredState, isRendered, type Role } from "../../desired/desired-state.ts";
import { rolesOf } from "../../desired/roles/roles-of.ts";
import { cached } from "../../kit/cached.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { resourceName } from "../../model/node/resource-name.ts";
import { unitId } from "../../model/unit.ts";
import type { DeclaredImages, ServiceImage } from "../../resources/compose/container-settings.ts";
import { isStack } from "../../resources/compose/find-stack.ts";
import { stackImages } from "../../resources/compose/release/stack-images.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { declarationsOf } from "../../units/index.ts";
import { roleOnNode } from "../../units/role.ts";

/** A service that gets another image. */
export interface ImageUpdate {
  readonly role: string;
  /** The stack and the service, such as `compose:shop/app`. */
  readonly service: string;
  readonly from: string;
  readonly to: ServiceImage;
  readonly isChecked: boolean;
}

/** Lists the services that both revisions have, and whose image differs on some node. `only` limits that to one role. */
export function findImageUpdates(base: DesiredState, head: DesiredState, only?: string): readonly ImageUpdate[] {
  const hasStacks = ({ resources = [] }: Role): boolean => resources.some(isStack);
  const roles = [...head.roles.values()].flatMap((role) =>
    role.name === (only ?? role.name) && hasStacks(role) ? role.name : [],
  );

  return pairRoles(base, head, roles).flatMap(([before, after]) => {
    if (!isRendered(after)) return [];

    const old = servicesOf(before);
    const services = servicesOf(after);
    // Nothing says which service a role's check reaches, unless there is only one.
    const isCheckedByRole = services.size === 1 && after.resources.some(({ spec }) => isHealthCheck(spec));

    return [...services].flatMap(([service, to]) => {
      const from = old.get(service)?.image ?? to.image;
      const isChecked = to.hasHealthCheck || isCheckedByRole;
      return from === to.image ? [] : { role: after.name, service, from, to, isChecked };
    });
  });
}

/** Names the first node, role or resource that differs in more than its images once it is rendered, or returns null. */
export function findOtherDifference(base: DesiredState, head: DesiredState): string | null {
  const roster = ({ nodes }: DesiredState): Entries =>
    nodes.map(({ vars: _vars, ...node }) => [`the node ${node.name}`, stableJson(node)]);
  const otherUnits = (state: DesiredState): Entries =>
    [...declarationsOf(state)].flatMap(([name, { resources }]) =>
      state.roles.has(name) ? [] : entriesOfResources(resources),
    );

  const pairs = [
    [roster(base), roster(head)],
    [otherUnits(base), otherUnits(head)],
    ...pairRoles(base, head, [...head.roles.keys()]).map((pair) => pair.map(entriesOfRole)),
  ];

  for (const [before = [], after = []] of pairs) {
    const changed = after.find(([, value], index) => before[index]?.[1] !== value) ?? before[after.length];
    if (changed !== undefined) return changed[0];
  }
  return null;
}

/**
 * Returns the strongest way in which a role differs on some node: in an active service's definition, in another
 * resource, or only in what a service may never read, such as `env_file: .env`. It is unknown without a node.
 */
export function findRoleEffect(
  base: DesiredState,
  head: DesiredState,
  role: string,
): "service" | "resource" | "indirect" | "none" | "unknown" {
  const pairs = pairRoles(base, head, [role]).filter((pair) => pair.every(isRendered));
  if (pairs.length === 0) return "unknown";

  const differs = (describe: (rendered: Role) => unknown): boolean =>
    pairs.some(([before, after]) => stableJson(describe(before)) !== stableJson(describe(after)));
  const describeServices = ({ resources = [] }: Role): unknown =>
    [...imagesOf(resources).values()].map(({ definitions }) => definitions);
  const describeOthers = ({ resources = [], drain }: Role): unknown => {
    const stacks = [...imagesOf(resources).keys()].map(({ spec }) => resourceName(spec, spec));
    return { drain, resources: entriesOfResources(resources).filter(([name]) => !stacks.includes(name)) };
  };

  if (differs(describeServices)) return "service";
  if (differs(describeOthers)) return "resource";
  return differs(({ resources = [] }) => entriesOfResources(resources)) ? "indirect" : "none";
}

/** Names with the values to compare, in declared order. */
type Entries = readonly (readonly [name: string, value: string])[];

/** Returns each distinct pair of renderings that a node has of one of these roles. */
function pairRoles(
  base: DesiredState,
  head: DesiredState,
  names: readonly string[],
): readonly (readonly [Role, Role])[] {
  if (names.length === 0) return [];

  const earlierNodes = new Map(base.nodes.map((node) => [node.name, node]));
  const pairs = new Map<Role, Set<Role>>();
  for (const node of head.nodes) {
    const earlier = earlierNodes.get(node.name);
    if (earlier === undefined) continue;
    for (const role of rolesOf(node, head).filter(({ name }) => names.includes(name))) {
      const old = rolesOf(earlier, base).find(({ name }) => name === role.name);
      if (old === undefined) continue;
      cached(pairs, roleOnNode(old, earlier), () => new Set<Role>()).add(roleOnNode(role, node));
    }
  }
  return [...pairs].flatMap(([before, later]) => [...later].map((after) => [before, after] as const));
}

const imagesCache = new WeakMap<readonly DeclaredResource[], ReadonlyMap<DeclaredResource, DeclaredImages>>();

function imagesOf(resources: readonly DeclaredResource[]): ReadonlyMap<DeclaredResource, DeclaredImages> {
  return cached(imagesCache, resources, () => {
    return new Map(resources.filter(isStack).map((stack) => [stack, stackImages(stack, resources)]));
  });
}

function servicesOf({ resources = [] }: Role): ReadonlyMap<string, ServiceImage> {
  return new Map(
    [...imagesOf(resources)].flatMap(([{ spec }, { services }]) =>
      services.map((service) => [`${resourceName(spec, spec)}/${service.name}`, service] as const),
    ),
  );
}

function entriesOfRole({
  resources = [],
  rendering,
  byNode: _byNode,
  version: _version,
  digest: _digest,
  converted: _converted,
  ...role
}: Role): Entries {
  const settings = { ...role, nodeDigests: null, facts: rendering?.facts, blockedBy: rendering?.blockedBy };
  return [[unitId("role", role.name), stableJson(settings)], ...entriesOfResources(resources)];
}

function entriesOfResources(resources: readonly DeclaredResource[]): Entries {
  const images = imagesOf(resources);
  const sources = new Set([...images.values()].flatMap((images) => images.sources));
  return resources.map((resource) => {
    const { spec, content, files = [] } = resource;
    // The stack's own entry covers what these files say.
    const declared = sources.has(declaredPath(resource) ?? "")
      ? { ...spec, vars: null }
      : [spec, content?.sha256 ?? null, files.map((file) => [file.name, file.content.sha256])];
    return [resourceName(spec, spec), stableJson(images.get(resource)?.rest ?? declared)];
  });
}
