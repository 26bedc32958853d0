import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries, type NodeQueries } from "../../model/node/node-query.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import type { Declared, ResourceSpec } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { Conduct } from "../../units/contract.ts";
import { type DeclaredClaims, declaredClaims } from "./ownership.ts";

/** An entry of a record of what is rollcall's, once it is understood. */
export interface OwnedEntry {
  readonly owned: OwnedResource;
  /** The resource as one that is to be gone; null: it cannot be taken away. */
  readonly gone: Declared | null;
  /** The `purge` of its directory removes it. */
  readonly isPurged?: true;
}

/** A record beside the roles of its node: whose each entry is now. */
export interface OwnedReading {
  /** No role of the node declares it any more (DESIGN §3.2), in the order of the record. */
  readonly released: readonly OwnedEntry[];
  /** Declared, by this resource. */
  readonly declared: readonly { readonly entry: OwnedEntry; readonly by: Declared }[];
  /** Not declared, and something declared needs it: a folder of declared files. */
  readonly needed: readonly OwnedEntry[];
  /** Nothing that a record of ours could say. */
  readonly rejected: number;
}

/**
 * What left desired state (DESIGN §3.2). Pure: `owned` is a record from wherever one is kept, and is not believed; `roles`
 * are all that the node has now. What moved from one role to another, or changed its id, is still declared.
 */
export function releasedItems(owned: readonly OwnedResource[], roles: readonly Conduct[]): OwnedReading {
  const known = readings.get(roles) ?? { names: namesOf(roles) };
  const reading = known.owned === owned && known.reading ? known.reading : readOwned(owned, known.names);
  readings.set(roles, { names: known.names, owned, reading });
  return reading;
}

/** What is declared on a node, by what it claims and by its id. */
interface Names {
  readonly claims: DeclaredClaims;
  readonly byId: ReadonlyMap<string, Declared>;
}

/** A visit asks several times, of the same lists. */
const readings = new WeakMap<
  readonly Conduct[],
  { readonly names: Names; readonly owned?: readonly OwnedResource[]; readonly reading?: OwnedReading }
>();

function namesOf(roles: readonly Conduct[]): Names {
  const ids = roles.flatMap((role) =>
    role.resources.flatMap((resource) =>
      [idOf("", resource.spec), idOf(role.name, resource.spec)].map((id) => [id, resource] as const),
    ),
  );
  return { claims: declaredClaims(roles), byId: new Map(ids) };
}

function readOwned(owned: readonly OwnedResource[], { claims, byId }: Names): OwnedReading {
  const released: OwnedEntry[] = [];
  const declared: { entry: OwnedEntry; by: Declared }[] = [];
  const needed: OwnedEntry[] = [];
  let rejected = 0;
  for (const one of owned) {
    const entry = understand(one);
    const by = entry === null ? undefined : declaredNow(entry, claims, byId);
    if (entry === null) rejected += 1;
    else if (by !== undefined) declared.push({ entry, by });
    else if (entry.gone !== null && claims.needs(entry.gone)) needed.push(entry);
    else if (entry.gone !== null && claims.purges(entry.gone)) released.push({ ...entry, isPurged: true });
    else released.push(entry);
  }
  return { released, declared, needed, rejected };
}

/** What has to be asked of the node to know what became of them. */
export function releaseQueries(released: readonly OwnedEntry[]): NodeQueries {
  return mergeQueries(
    released.flatMap(({ gone }) => (gone === null ? [] : resourceType(gone.spec.type).queries(gone.spec))),
  );
}

/** How a resource stands in a record, should it be rollcall's; null: nothing of it is there to be owned. */
export function ownedResource({ spec }: Declared, role: Pick<Conduct, "name" | "onRelease">): OwnedResource | null {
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

/** A removal restarts and reloads what a change would. The node's record holds only text, so the lists are joined there. */
function mapNotices<From, To>(
  { restarts, reloads }: { readonly restarts?: From | undefined; readonly reloads?: From | undefined },
  convert: (units: From) => To,
): Readonly<Record<string, To>> {
  const stated = Object.entries({ restarts, reloads }).filter(([, units]) => String(units ?? "") !== "");
  return Object.fromEntries(stated.map(([key, units]) => [key, convert(units as From)]));
}

const WATCHED = "login:";

/**
 * The entry for a login that rollcall manages but did not create. It has no removal, so no release of rollcall ever
 * deletes the account. It only makes the login known once it is no longer declared.
 */
export function watchedLogin({ spec }: Declared, own: OwnedResource, facts: NodeFacts): OwnedResource | null {
  const type = resourceType(spec.type);
  const name = own.removal?.name;
  if (name === undefined || !type.grants?.(spec).length || !type.admitsLogin?.(spec, facts)) return null;
  return { ...own, id: `${WATCHED}${name}`, removal: null, on_release: "keep" };
}

export function isWatchedLogin({ id, type, removal, on_release }: OwnedResource): boolean {
  const isMarked = removal === null && on_release === "keep" && id.startsWith(WATCHED);
  return isMarked && resourceType(type).admitsLogin !== undefined;
}

/** One value for one record, so that what it says is understood once. */
const owning = new WeakMap<ResourceSpec, OwnedResource>();
const understood = new WeakMap<OwnedResource, OwnedEntry | null>();

/**
 * A unit may be declared under another of its names than it was, which only the node knows: then it is not the released one
 * that is to be stopped.
 */
export function isDeclaredUnderOtherName(gone: Declared, roles: readonly Conduct[], facts: NodeFacts): boolean {
  const own = unitIds(gone, facts);
  return roles.some((role) =>
    role.resources.some((resource) => unitIds(resource, facts).some((id) => own.includes(id))),
  );
}

function unitIds({ spec }: Declared, facts: NodeFacts): readonly string[] {
  return resourceType(spec.type)
    .claims(spec)
    .filter((claim) => claim.startsWith("unit:"))
    .flatMap((claim) => {
      const key = claim.slice("unit:".length);
      const id = facts.units.get(key)?.id;
      return id === undefined || id === "" ? [] : [key.slice(0, key.lastIndexOf("//") + 1) + id];
    });
}

/**
 * The record comes from a node: only what the type's own schema and rules would admit, and only what says that a thing is to
 * be gone, is ever acted on. Neither a file to write nor a command to run can come that way.
 */
function understand(owned: OwnedResource): OwnedEntry | null {
  const known = understood.get(owned);
  if (known !== undefined) return known;
  const entry = read(owned);
  understood.set(owned, entry);
  return entry;
}

function read(owned: OwnedResource): OwnedEntry | null {
  const removal = isWatchedLogin(owned) ? { name: owned.id.slice(WATCHED.length), state: "absent" } : owned.removal;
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
  claims: DeclaredClaims,
  byId: ReadonlyMap<string, Declared>,
): Declared | undefined {
  if (gone !== null) return claims.declaredBy(gone);
  return byId.get(idOf(owned.role, owned)) ?? byId.get(idOf("", owned));
}

function idOf(role: string, { type, id }: Pick<ResourceSpec, "type" | "id">): string {
  return `${role} ${type} ${id}`;
}
