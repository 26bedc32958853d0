import { cached } from "../../kit/cached.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries, NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import type { DeclaredAccess, OwnedResource } from "../../model/node/owned-resource.ts";
import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource, ResourceSpec } from "../../resources/contract.ts";
import { asFile } from "../../resources/file/file-spec.ts";
import { resourceProvides, resourceType } from "../../resources/index.ts";
import { declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { STACK_DIRECTORIES } from "../../shell/compose/recorded-stacks.ts";
import { belongsToTmuxServer } from "../../units/agents/unmanaged-sessions.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import { accessFileQueries, isAccessFile } from "./access-files.ts";
import { withActivatedServices } from "./activated-services.ts";
import { type DeclaredAssets, declaredAssets } from "./declared-assets.ts";
import { evidenceQueries } from "./file-evidence.ts";
import { triggeredUnitsOf } from "./release-triggers.ts";

/** A validated entry from a node's list of managed resources. */
export interface OwnedEntry {
  readonly owned: OwnedResource;
  /** A declaration of the resource as absent, or null if it cannot be removed. */
  readonly gone: DeclaredResource | null;
  /** Set if the resource's directory has `purge`, which removes it. */
  readonly isPurged?: true;
  /** Set if it is a file that has left the source of a stack, and says what has happened to it on the node. */
  readonly leftSource?: "unchanged" | "edited";
  /** Set if it is a file with grants, of which only lines or attributes are still declared. */
  readonly isPartlyDeclared?: true;
  /** The resource of another kind that takes its path. */
  readonly replacedBy?: DeclaredResource;
  /** The id whose answer also counts for it. */
  readonly answeredAs?: string;
  /** Set if the node does not list it. It must not be added there. */
  readonly isUnlisted?: true;
}

/** A node's managed resources, classified against its current roles. */
export interface OwnedClassification {
  /** The entries that no role of the node declares any more, in stored order. */
  readonly released: readonly OwnedEntry[];
  /** The entries that are still declared, each with the resource that declares it. */
  readonly declared: readonly { readonly entry: OwnedEntry; readonly by: DeclaredResource }[];
  /** The undeclared entries that a declared resource needs, such as the directory of a declared file. */
  readonly needed: readonly OwnedEntry[];
  /** The accounts that are still declared, each with the keys and groups that no role declares any more. */
  readonly narrowed: readonly NarrowedAccount[];
  /** The number of invalid entries. */
  readonly rejected: number;
}

export interface NarrowedAccount {
  readonly owned: OwnedResource;
  readonly gone: DeclaredResource;
  readonly undeclared: DeclaredAccess;
}

/**
 * Classifies a node's managed resources as released, declared or needed. `owned` is untrusted, and `roles` are all of
 * the node's roles. A resource that moved to another role or changed its id is still declared.
 */
export function classifyOwnedResources(
  owned: readonly OwnedResource[],
  roles: readonly ApplicableUnit[],
): OwnedClassification {
  const known = readings.get(roles) ?? { names: namesOf(roles) };
  const reading = known.owned === owned && known.reading ? known.reading : readOwned(owned, known.names);
  readings.set(roles, { names: known.names, owned, reading });
  return reading;
}

/** The resources declared for a node, indexed by asset and by id. */
interface Names {
  readonly assets: DeclaredAssets;
  readonly byId: ReadonlyMap<string, DeclaredResource>;
}

/** Caches the classification, because a visit requests it several times with the same lists. */
const readings = new WeakMap<
  readonly ApplicableUnit[],
  { readonly names: Names; readonly owned?: readonly OwnedResource[]; readonly reading?: OwnedClassification }
>();

function namesOf(roles: readonly ApplicableUnit[]): Names {
  const ids = roles.flatMap((role) =>
    role.resources.flatMap((resource) =>
      [idOf("", resource.spec), idOf(role.name, resource.spec)].map((id) => [id, resource] as const),
    ),
  );
  return { assets: declaredAssets(roles), byId: new Map(ids) };
}

function readOwned(owned: readonly OwnedResource[], { assets, byId }: Names): OwnedClassification {
  const released: OwnedEntry[] = [];
  const declared: { entry: OwnedEntry; by: DeclaredResource }[] = [];
  const needed: OwnedEntry[] = [];

  let rejected = 0;
  for (const resource of owned) {
    const entry = validateEntry(resource);
    const by = entry === null ? undefined : declaredNow(entry, assets, byId);
    if (entry === null) rejected += 1;
    else if (isPartlyDeclared(entry, by, assets)) released.push({ ...entry, isPartlyDeclared: true });
    else if (by !== undefined && isOtherKind(entry, by)) released.push({ ...entry, replacedBy: by });
    else if (by !== undefined) declared.push({ entry, by });
    else if (entry.gone !== null && assets.needs(entry.gone)) needed.push(entry);
    else if (entry.gone !== null && assets.purges(entry.gone)) released.push({ ...entry, isPurged: true });
    else released.push(entry);
  }
  const narrowed = declared.flatMap(({ entry }) => findUndeclaredAccess(entry, assets) ?? []);
  const serving = released.filter((entry) => configuresNeededService(entry, needed));
  return {
    released: withActivatedServices(
      released.filter((entry) => !serving.includes(entry)),
      (service) => {
        const entry = validateEntry(service);
        const isListed = owned.some(({ removal }) => removal?.name === service.removal?.name);
        return entry?.gone && !isListed && assets.declaredBy(entry.gone) === undefined ? entry : null;
      },
    ),
    declared,
    needed: [...needed, ...serving],
    narrowed,
    rejected,
  };
}

function isPartlyDeclared({ gone }: OwnedEntry, by: DeclaredResource | undefined, assets: DeclaredAssets): boolean {
  if (gone === null || isEdit(gone) || !isAccessFile(gone)) return false;

  const declared = assets.atPathOf(gone);
  const isPart = (resource: DeclaredResource): boolean =>
    isEdit(resource) || resourceType(resource.spec.type).removal(resource.spec) === "stays";
  return declared.length > 0 && declared.every(isPart) && (by === undefined || declared.includes(by));
}

/** A file or link that rollcall has added must go before another kind of thing can take its path. */
function isOtherKind({ owned, gone }: OwnedEntry, by: DeclaredResource): boolean {
  if (gone === null || owned.origin !== "added" || owned.type === by.spec.type || isEdit(gone)) return false;
  if (resourceProvides(gone.spec, "directory") || !isDeclaredPresent(by)) return false;

  const own = resourceType(by.spec.type)
    .writes(by)
    .find(({ path }) => path === declaredPath(gone));
  const wasLink = owned.target !== undefined;
  return own !== undefined && (wasLink || own.effect.kind === "link" || own.effect.kind === "directory");
}

function isEdit({ spec }: DeclaredResource): boolean {
  return resourceType(spec.type).edits !== undefined;
}

/** Returns the resource that has taken over a line or block: the whole file, an account's keys, or another edit with the same line. */
function successorOfEdit(
  { removal }: OwnedResource,
  gone: DeclaredResource,
  assets: DeclaredAssets,
): DeclaredResource | undefined {
  if (!isEdit(gone)) return undefined;

  return assets.atPathOf(gone).find((resource) => {
    const { edits, writes, access } = resourceType(resource.spec.type);
    if (access?.login !== undefined) return true;
    if (edits !== undefined) return edits.lines(resource).wanted.some((line) => line === removal?.line);
    return (
      asFile(resource.spec)?.create_only !== true && writes(resource).some(({ effect }) => effect.kind === "content")
    );
  });
}

/** A service that another role still needs, such as the engine of its stack, needs its settings too. */
function configuresNeededService({ owned, gone }: OwnedEntry, needed: readonly OwnedEntry[]): boolean {
  if (gone === null || needed.length === 0) return false;

  const notified = triggeredUnitsOf(gone).flatMap(assetsOf);
  return needed.some(
    (service) =>
      service.owned.role === owned.role &&
      service.gone !== null &&
      assetsOf(service.gone).some((asset) => notified.includes(asset)),
  );
}

/** A declaration that lists all groups or all keys removes the others by itself. */
function findUndeclaredAccess({ owned, gone }: OwnedEntry, assets: DeclaredAssets): NarrowedAccount | null {
  const { access } = owned;
  const login = resourceType(owned.type).access?.login;
  if (access === undefined || login === undefined || gone === null) return null;

  const declarations = assets.everyDeclarationOf(gone).filter(({ spec }) => spec.type === owned.type);
  const undeclared = (kind: keyof DeclaredAccess): readonly string[] =>
    declarations.some(({ role, spec }) => role === owned.role && login.manages(spec)[kind])
      ? []
      : access[kind].filter((grant) => !declarations.some(({ spec }) => login.declared(spec)[kind].includes(grant)));

  const groups = undeclared("groups");
  const keys = undeclared("keys");
  return groups.length + keys.length === 0 ? null : { owned, gone, undeclared: { groups, keys } };
}

/** Returns the queries needed to read the current state of what is no longer declared, or null if there is none. */
export function leftoverQueries({ released, narrowed }: OwnedClassification): NodeQueries | null {
  if (released.length + narrowed.length === 0) return null;

  const removals = [...released, ...narrowed].flatMap(({ gone }) => gone ?? []);
  const resources = removals.flatMap((gone) => [gone, ...triggeredUnitsOf(gone)]);
  const readsSessions = released.some(({ owned }) => belongsToTmuxServer(owned));
  const hasPaths = resources.some((resource) => declaredPath(resource) !== null);
  return mergeQueries([
    ...resources.map(({ spec }) => resourceType(spec.type).queries(spec)),
    ...removals.flatMap((gone) => [evidenceQueries(gone), accessFileQueries(gone)]),
    hasPaths ? { ...NO_QUERIES, probes: [STACK_DIRECTORIES] } : NO_QUERIES,
    readsSessions ? { ...NO_QUERIES, terminals: true } : NO_QUERIES,
  ]);
}

const understood = new WeakMap<OwnedResource, OwnedEntry | null>();

/** Every answer of a node has new objects for the same entries, and most nodes have the entries of others. */
const understoodTexts = new Map<string, OwnedEntry | null>();
const MAX_UNDERSTOOD = 50_000;

/** Returns whether a released systemd unit is still declared under an alias, in which case it must not be stopped. */
export function isDeclaredUnderOtherName(
  gone: DeclaredResource,
  roles: readonly ApplicableUnit[],
  facts: NodeFacts,
): boolean {
  const own = unitIds(gone, facts);
  if (own.length === 0) return false;
  return roles.some((role) =>
    role.resources.some((resource) => unitIds(resource, facts).some((id) => own.includes(id))),
  );
}

function unitIds({ spec }: DeclaredResource, facts: NodeFacts): readonly string[] {
  return resourceType(spec.type)
    .assets(spec)
    .filter((asset) => asset.startsWith("unit:"))
    .flatMap((asset) => {
      const key = asset.slice("unit:".length);
      const id = facts.units.get(key)?.id;
      return id === undefined || id === "" ? [] : [key.slice(0, key.lastIndexOf("//") + 1) + id];
    });
}

/**
 * Validates an untrusted entry from a node. It must pass the type's schema and declare something absent, so that a node
 * cannot inject a file to write or a command to run.
 */
function validateEntry(owned: OwnedResource): OwnedEntry | null {
  return cached(understood, owned, () => {
    if (understoodTexts.size > MAX_UNDERSTOOD) understoodTexts.clear();
    const entry = cached(understoodTexts, JSON.stringify(owned), () => read(owned));
    return entry && { owned, gone: entry.gone };
  });
}

function read(owned: OwnedResource): OwnedEntry | null {
  const { removal } = owned;
  if (removal === null) return { owned, gone: null };

  const type = resourceType(owned.type);
  const spec = type.schema.safeParse({
    ...removal,
    ...(removal.restarts && { restarts: removal.restarts.split(" ") }),
    ...(removal.reloads && { reloads: removal.reloads.split(" ") }),
    type: owned.type,
    id: owned.id,
  }).data;
  if (spec === undefined || type.removal(spec) !== null) return null;

  const gone = { role: owned.role, spec, content: null };
  // Root cannot be declared absent, yet its keys can be withdrawn.
  const isValid =
    type.access?.login !== undefined || type.problems(gone, []).every(({ severity }) => severity !== "error");
  return isValid ? { owned, gone } : null;
}

function declaredNow(
  { owned, gone }: OwnedEntry,
  assets: DeclaredAssets,
  byId: ReadonlyMap<string, DeclaredResource>,
): DeclaredResource | undefined {
  if (gone !== null) return assets.declaredBy(gone) ?? successorOfEdit(owned, gone, assets);
  return byId.get(idOf(owned.role, owned)) ?? byId.get(idOf("", owned));
}

function idOf(role: string, { type, id }: Pick<ResourceSpec, "type" | "id">): string {
  return `${role} ${type} ${id}`;
}
