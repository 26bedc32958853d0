import { cached } from "../../kit/cached.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries, NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import type { DeclaredResource, ResourceSpec } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { STACK_DIRECTORIES } from "../../shell/compose/recorded-stacks.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import { type DeclaredAssets, declaredAssets } from "./ownership.ts";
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
  /** Set if the node does not list it, because rollcall has not created it. It must not be added there. */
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
  /** The number of invalid entries. */
  readonly rejected: number;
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
    else if (by !== undefined) declared.push({ entry, by });
    else if (entry.gone !== null && assets.needs(entry.gone)) needed.push(entry);
    else if (entry.gone !== null && assets.purges(entry.gone)) released.push({ ...entry, isPurged: true });
    else released.push(entry);
  }
  return { released, declared, needed, rejected };
}

/** Returns the queries needed to read the current state of released resources. */
export function releasedResourceQueries(released: readonly OwnedEntry[]): NodeQueries {
  const resources = released.flatMap(({ gone }) => (gone === null ? [] : [gone, ...triggeredUnitsOf(gone)]));
  const queries = resources.map(({ spec }) => resourceType(spec.type).queries(spec));
  const hasPaths = resources.some((resource) => declaredPath(resource) !== null);
  return mergeQueries(hasPaths ? [...queries, { ...NO_QUERIES, probes: [STACK_DIRECTORIES] }] : queries);
}

/** Returns a resource's entry for the node's managed list, or null if it leaves nothing on the node to manage. */
export function ownedResource(
  { spec }: DeclaredResource,
  role: Pick<ApplicableUnit, "name" | "onRelease">,
): OwnedResource | null {
  const known = owning.get(spec);
  if (known?.role === role.name && known.on_release === role.onRelease) return known;
  const removal = resourceType(spec.type).removal(spec);
  if (removal === null) return null;
  const taking =
    removal === "stays" ? null : { ...removal, ...mapNotices(spec, (units: readonly string[]) => units.join(" ")) };
  const owned = { role: role.name, type: spec.type, id: spec.id, removal: taking, on_release: role.onRelease };
  owning.set(spec, owned);
  return owned;
}

/**
 * Converts a resource's `restarts` and `reloads` lists, which also apply to its removal. The node stores them as joined
 * strings.
 */
function mapNotices<From, To>(
  { restarts, reloads }: { readonly restarts?: From | undefined; readonly reloads?: From | undefined },
  convert: (units: From) => To,
): Readonly<Record<string, To>> {
  const stated = Object.entries({ restarts, reloads }).filter(([, units]) => String(units ?? "") !== "");
  return Object.fromEntries(stated.map(([key, units]) => [key, convert(units as From)]));
}

const WATCHED = "login:";

/**
 * Returns the entry for a login account that rollcall manages but did not create. It has no removal, so the account is
 * never deleted; it only lets rollcall warn once the account is undeclared.
 */
export function preexistingLoginEntry(
  { spec }: DeclaredResource,
  own: OwnedResource,
  facts: NodeFacts,
): OwnedResource | null {
  const type = resourceType(spec.type);
  const name = own.removal?.name;
  if (name === undefined || !type.access?.grants(spec).length || !type.access?.admitsLogin(spec, facts)) return null;
  return { ...own, id: `${WATCHED}${name}`, removal: null, on_release: "keep" };
}

export function isPreexistingLogin({ id, type, removal, on_release }: OwnedResource): boolean {
  const isMarked = removal === null && on_release === "keep" && id.startsWith(WATCHED);
  return isMarked && resourceType(type).access !== undefined;
}

/** Caches one entry per resource spec, so that each is validated only once. */
const owning = new WeakMap<ResourceSpec, OwnedResource>();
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
  const removal = isPreexistingLogin(owned) ? { name: owned.id.slice(WATCHED.length), state: "absent" } : owned.removal;
  if (removal === null) return { owned, gone: null };

  const type = resourceType(owned.type);
  const spec = type.schema.safeParse({
    ...removal,
    ...mapNotices(removal, (units: string) => units.split(" ")),
    type: owned.type,
    id: owned.id,
  }).data;
  if (spec === undefined || type.removal(spec) !== null) return null;

  const gone = { role: owned.role, spec, content: null };
  return type.problems(gone, []).some(({ severity }) => severity === "error") ? null : { owned, gone };
}

function declaredNow(
  { owned, gone }: OwnedEntry,
  assets: DeclaredAssets,
  byId: ReadonlyMap<string, DeclaredResource>,
): DeclaredResource | undefined {
  if (gone !== null) return assets.declaredBy(gone);
  return byId.get(idOf(owned.role, owned)) ?? byId.get(idOf("", owned));
}

function idOf(role: string, { type, id }: Pick<ResourceSpec, "type" | "id">): string {
  return `${role} ${type} ${id}`;
}
