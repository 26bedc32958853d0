import { cached, ObjectIdRegistry } from "../../kit/cached.ts";
import { SECRETS_DIRECTORY } from "../../model/secret/managed-secret.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { healthSpec } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { versionOf } from "../counters/version-of.ts";
import type { Role, RoleSettings, UnrenderedRole } from "../desired-state.ts";
import type { ExpandedRole, RenderedRoleFile, RoleVariant } from "../expansion/expanded-role.ts";
import type { RoleFile } from "./read-role.ts";
import { roleDigest } from "./role-digest.ts";
import { withSecretRevisions } from "./secret-revisions.ts";

/** Loads that share the expansion of a role also share the `Role`, and with it the digests for its nodes. */
const cache = new WeakMap<RenderedRoleFile, Map<string, Role>>();
const secretDigests = new WeakMap<DesiredFiles, string>();

/** A role without `rendered` gets only its settings. */
export function assembleRole(file: RoleFile, rendered: RenderedRoleFile | undefined, files: DesiredFiles): Role {
  const version = versionOf(file, files);
  if (rendered === undefined) return settingsOf(file, version);

  const secrets = cached(secretDigests, files, () => digestsOfSecrets(files));
  const known = cached(cache, rendered, () => new Map<string, Role>());
  return cached(known, `${version} ${secrets}`, () => {
    const revised = new Map<DeclaredResource, DeclaredResource>();
    const revise = (resource: DeclaredResource): DeclaredResource =>
      cached(revised, resource, () => withSecretRevisions(resource, files));

    const role = settingsOf(file, version);
    if (rendered.byNode !== undefined) return withVariants(role, rendered.byNode, revise);
    return { ...role, resources: resourcesOf(rendered.common.value).map(revise), loops: rendered.common.value.loops };
  });
}

function settingsOf(file: RoleFile, version: number): RoleSettings {
  return {
    name: file.role,
    version,
    description: file.description ?? "",
    requires: file.requires,
    ...(file.mutually_exclusive.length > 0 && { excludes: file.mutually_exclusive }),
    mode: file.mode,
    risk: file.risk,
    onRelease: file.on_release,
    reboot: file.reboot ?? "never",
    rollout: file.rollout,
    drain: file.drain,
    digest: roleDigest(file),
    ...(file.converted !== undefined && { converted: file.converted }),
  };
}

export function withoutResources(role: Role): UnrenderedRole {
  const { resources: _resources, byNode: _byNode, nodeDigests: _nodeDigests, ...settings } = role;
  return settings;
}

function digestsOfSecrets(files: DesiredFiles): string {
  return files.paths
    .flatMap((path) => (path.startsWith(SECRETS_DIRECTORY) ? `${path} ${files.read(path)?.sha256}` : []))
    .join();
}

const healthCache = new WeakMap<ExpandedRole["health"], readonly DeclaredResource[]>();

function resourcesOf({ role, resources, health }: ExpandedRole): readonly DeclaredResource[] {
  const checks = cached(healthCache, health, () =>
    health.map((check) => ({ role, spec: healthSpec(check), content: null })),
  );
  const declared = resources.map((resource) => resource.declared);
  return [...declared, ...declared.flatMap(ordersOf), ...checks];
}

const orderCache = new WeakMap<DeclaredResource, readonly DeclaredResource[]>();

function ordersOf(resource: DeclaredResource): readonly DeclaredResource[] {
  const spec = resourceType(resource.spec.type).issued?.order(resource.spec) ?? null;
  return spec === null ? [] : cached(orderCache, resource, () => [{ ...resource, spec }]);
}

function withVariants(
  role: RoleSettings,
  variants: ReadonlyMap<string, RoleVariant>,
  revise: (resource: DeclaredResource) => DeclaredResource,
): Role {
  const lists = new Map(
    [...new Set(variants.values())].map((variant) => [variant, resourcesOf(variant.role.value).map(revise)]),
  );
  const uses = new Map<DeclaredResource, number>();
  for (const variant of variants.values())
    for (const resource of lists.get(variant) ?? []) uses.set(resource, (uses.get(resource) ?? 0) + 1);

  const marked = (resource: DeclaredResource): DeclaredResource =>
    uses.get(resource) === 1 ? { ...resource, isOwn: true } : resource;
  const roles = new Map(
    [...lists].map(([variant, resources]): [RoleVariant, Role] => {
      const { rendering } = variant;
      const rendered = { ...role, resources: resources.map(marked), rendering, loops: variant.role.value.loops };
      return [variant, rendering.blockedBy === null ? rendered : withoutResources(rendered)];
    }),
  );

  const identities = new ObjectIdRegistry();
  const distinct = new Map(
    [...uses.keys()].map((resource) => [identities.keyOf([resource.spec, resource.marked?.join()]), resource]),
  );

  return {
    ...role,
    resources: [...distinct.values()],
    byNode: new Map([...variants].map(([node, variant]) => [node, roles.get(variant) ?? role])),
  };
}
