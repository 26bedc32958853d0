import type { DesiredState } from "../../desired/desired-state.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import { managedSecret, revisionOf, secretFile } from "../../model/secret/managed-secret.ts";
import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource, PlacedResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { declaredPath, isCreatedOnly } from "../../resources/paths/declared-path.ts";
import { trustCodeOf } from "../../resources/paths/trust-paths.ts";
import { scriptWrites } from "../../resources/script-writes.ts";
import type { Assignment } from "../../units/contract.ts";
import { setsIdBits } from "../trust/access-files.ts";

/** What main declares for a node, against which the resources of an earlier version are judged. */
export interface CurrentDeclarations {
  /** The resources of all the node's units, from {@link indexResources}. */
  readonly resources: ReadonlyMap<string, readonly DeclaredResource[]>;
  /** The assets of the other units that the node has at their newest version. */
  readonly takenAssets: ReadonlySet<string>;
  /** The passwords that the earlier commit had in plain variables, and main no longer has. */
  readonly formerPasswords: readonly string[];
  /** Accepts the references of secrets that may be restored although no successor of the resource has them. */
  readonly isUsable?: (reference: string) => boolean;
}

const KEY_TEXT = /\b(ssh-(rsa|dss|ed25519)|ecdsa-sha2-\w+|sk-[\w-]+@openssh\.com) AAAA|-----BEGIN [A-Z ]*KEY/;

/**
 * Marks a resource of an earlier version as withheld if restoring it would bring back a key, account, trust path or
 * secret value that main has removed or replaced. A new machine still gets an account with the rights that remain,
 * because its other resources may belong to that account.
 */
export function withoutRevokedAccess(
  resource: DeclaredResource,
  current: CurrentDeclarations,
  isInstall: boolean,
): PlacedResource {
  const assets = assetsOf(resource);
  const successors = keysOf(resource).flatMap((key) => current.resources.get(key) ?? []);
  if (successors.some((other) => isSameDeclaration(other, resource))) return resource;

  const withheld = { ...resource, isWithheld: true } as const;
  const isTaken = assets.some((asset) => current.takenAssets.has(asset));
  if (isTaken || hasFormerSecret(resource, successors, current)) return withheld;
  if (isSetuid(resource) && !successors.some(isSetuid)) return withheld;

  const type = resourceType(resource.spec.type);
  if (type.provides?.kind !== "account" && type.provides?.kind !== "group") {
    const isRevoked = grantsAccess(resource) && !successors.some((other) => hasEveryLine(other, resource));
    return isRevoked ? withheld : resource;
  }
  if (type.removal(resource.spec) === null) return resource;

  const present = successors.filter(({ spec }) => spec.type === type.type && type.removal(spec) !== null);
  if (present.length === 0) return withheld;

  const granted = new Set(present.flatMap(({ spec }) => type.access?.grants(spec) ?? []));
  if ((type.access?.grants(resource.spec) ?? []).every((grant) => granted.has(grant))) return resource;

  const spec = isInstall ? type.access?.withGrants(resource.spec, granted) : undefined;
  return spec === undefined ? withheld : { ...resource, spec };
}

/**
 * Returns the withheld files of a first install, if it could start a service or put the node into a load balancer. Even
 * a package starts its service, on defaults that may have no password. A missing file that grants access harms nothing.
 */
export function filesThatServicesLack(
  resources: readonly PlacedResource[],
  takenAssets: CurrentDeclarations["takenAssets"],
  drains: boolean,
): readonly string[] {
  const types = resources.map(({ spec }) => resourceType(spec.type));
  const mayStartService = types.some(({ service, sideEffects }) => service !== undefined || sideEffects?.areUnknown);
  if (!drains && !mayStartService) return [];

  const isProvided = (resource: DeclaredResource): boolean =>
    assetsOf(resource).some((asset) => takenAssets.has(asset));
  return resources
    .filter((resource) => resource.isWithheld && !isProvided(resource))
    .flatMap((resource) => declaredPath(resource) ?? [])
    .filter((path) => trustCodeOf(path) === null);
}

/**
 * Returns the assets that an earlier version must leave to the `enforced` resources of other units. A role that installs
 * a service takes nothing from its upgrades, although it declares the unit and the first version of the files.
 */
export function assetsTakenFrom(
  { registeredAt }: Assignment,
  enforced: readonly DeclaredResource[],
): CurrentDeclarations["takenAssets"] {
  if (registeredAt === null) return new Set(enforced.flatMap(assetsOf));
  const maintained = enforced.filter(({ spec }) => !isCreatedOnly(spec));
  return new Set(maintained.flatMap(assetsOf).filter((asset) => !asset.startsWith("unit:")));
}

/** Indexes resources by their ids and their assets, either of which shows that one replaces another. */
export function indexResources(resources: readonly DeclaredResource[]): CurrentDeclarations["resources"] {
  const index = new Map<string, DeclaredResource[]>();
  for (const resource of resources) for (const key of keysOf(resource)) addToGroup(index, key, resource);
  return index;
}

function keysOf(resource: DeclaredResource): readonly string[] {
  return [`id ${resource.spec.id}`, ...assetsOf(resource)];
}

function isSameDeclaration(one: DeclaredResource, other: DeclaredResource): boolean {
  return one.content?.sha256 === other.content?.sha256 && stableJson(one.spec) === stableJson(other.spec);
}

/** The reference of an `age:` secret names its revision, so a replaced value has another reference. */
function hasFormerSecret(
  resource: DeclaredResource,
  successors: readonly DeclaredResource[],
  { formerPasswords, isUsable = () => false }: CurrentDeclarations,
): boolean {
  const references = new Set(successors.flatMap(secretRefsOf));
  return (
    secretRefsOf(resource).some((reference) => !references.has(reference) && !isUsable(reference)) ||
    formerPasswords.some((password) => containsText(resource, password))
  );
}

/** Returns whether a desired state still has the value of an encrypted secret, or still allows the source of another. */
export function hasSecret({ secretFiles, fleet }: DesiredState, reference: string): boolean {
  const managed = managedSecret(reference);
  if (managed !== null) return revisionOf(secretFiles.get(secretFile(managed.name))?.sha256 ?? "") === managed.revision;
  const { env, folder } = fleet.secrets;
  return reference.startsWith("file:") ? folder !== null : env.some((name) => reference === `env:${name}`);
}

export function containsText(resource: DeclaredResource, text: string): boolean {
  return textOf(resource).includes(text);
}

/** Returns whether applying a resource would bring back access that the resources `later` no longer grant. */
export function restoresAccess(resource: DeclaredResource, later: CurrentDeclarations["resources"]): boolean {
  const current = { resources: later, takenAssets: new Set<string>(), formerPasswords: [], isUsable: () => true };
  return withoutRevokedAccess(resource, current, false).isWithheld === true;
}

/** Returns whether a resource can let someone in, as an account, a key or a trust path does. */
export function concernsAccess(resource: DeclaredResource): boolean {
  const provides = resourceType(resource.spec.type).provides?.kind;
  return provides === "account" || provides === "group" || isSetuid(resource) || grantsAccess(resource);
}

function grantsAccess(resource: DeclaredResource): boolean {
  const type = resourceType(resource.spec.type);
  const isRemoval = type.removal(resource.spec) === null && resource.content === null;
  const writes = isRemoval ? [] : type.writes(resource);
  const paths = [...writes, ...scriptWrites(scriptsOf(resource))].flatMap(({ path, effect }) =>
    effect.kind === "link" ? [path, effect.target] : [path],
  );

  return (
    paths.some((path) => trustCodeOf(path) !== null) ||
    KEY_TEXT.test(isRemoval ? scriptsOf(resource) : textOf(resource))
  );
}

function isSetuid(resource: DeclaredResource): boolean {
  return resourceType(resource.spec.type).writes(resource).some(setsIdBits);
}

function scriptsOf({ spec }: DeclaredResource): string {
  return (resourceType(spec.type).scripts?.runs(spec) ?? []).map(({ text }) => text).join("\n");
}

/** A file to which main only adds lines takes no right away. */
function hasEveryLine(successor: DeclaredResource, resource: DeclaredResource): boolean {
  const lines = new Set(contentOf(successor).split("\n"));
  const own = contentOf(resource);
  return own !== "" && own.split("\n").every((line) => lines.has(line));
}

function textOf(resource: DeclaredResource): string {
  return `${stableJson(resource.spec)}\n${contentOf(resource)}`;
}

function contentOf({ content }: DeclaredResource): string {
  return content === null || content.size > MAX_TEXT_BYTES ? "" : new TextDecoder().decode(content.bytes());
}
