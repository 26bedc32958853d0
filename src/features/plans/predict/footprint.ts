import { cached } from "../../../kit/cached.ts";
import { directoryOf } from "../../../kit/paths.ts";
import { ACCOUNT_FILES } from "../../../model/node/accounts.ts";
import { NO_FACTS } from "../../../model/node/no-facts.ts";
import { MAX_TEXT_BYTES, type NodeQueries } from "../../../model/node/node-query.ts";
import { contentText } from "../../../model/text-content.ts";
import { lazyResourceNeeds } from "../../../plan/drift/resource-needs.ts";
import { assetsOf } from "../../../resources/assets.ts";
import { declaredContainers } from "../../../resources/compose/container-settings.ts";
import type { DeclaredResource, ResourceSpec } from "../../../resources/contract.ts";
import { BACKUP_ASSET } from "../../../resources/data/data-set.ts";
import { mountedPaths, serviceNames } from "../../../resources/declared-services.ts";
import { resourceProvides, resourceType } from "../../../resources/index.ts";
import { canonicalPath } from "../../../resources/paths/canonical-path.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { directoriesAbove } from "../../../resources/paths/unsafe-path.ts";
import { isSimulated } from "../../../simulation/assumptions.ts";

/**
 * The parts of a simulated machine that a resource involves. Two resources can affect each other only if one of them
 * `changes` something that the other `changes` or `uses`. When in doubt, a footprint lists too much.
 */
export interface Footprint {
  readonly changes: readonly string[];
  readonly uses: readonly string[];
  /** True if the resource reads the node in a way that the lists do not describe. */
  readonly isUnbounded: boolean;
}

const ANY_UNIT = "unit:*";
const UNIT_NAME = /[\w@.-]+\.(?:service|socket|timer|path|mount|automount|swap|slice)\b/g;

const bySpec = new WeakMap<ResourceSpec, Footprint>();

export function footprintOf(resource: DeclaredResource): Footprint {
  // Only the content of a unit file matters, so other resources share the footprint of their declaration.
  return isSystemdFile(declaredPath(resource) ?? "")
    ? combined([declarationFootprint(resource), unitFileFootprint(resource)])
    : declarationFootprint(resource);
}

function combined(parts: readonly Footprint[]): Footprint {
  return {
    changes: parts.flatMap(({ changes }) => changes),
    uses: parts.flatMap(({ uses }) => uses),
    isUnbounded: parts.some(({ isUnbounded }) => isUnbounded),
  };
}

function declarationFootprint(resource: DeclaredResource): Footprint {
  return cached(bySpec, resource.spec, () => {
    const { spec } = resource;
    const type = resourceType(spec.type);
    const queries = type.queries(spec);
    const needs = lazyResourceNeeds([resource], NO_FACTS)();

    const isAccount = resourceProvides(spec, "account") || resourceProvides(spec, "group");
    const paths = [
      ...needs.flatMap(({ kind, name }) => (kind === "path" ? name : [])),
      ...type.writes(resource).map(({ path }) => path),
      ...queriedPaths(queries),
      ...mountedPaths(spec),
      ...(isAccount ? ACCOUNT_FILES : []),
    ];

    const units = [
      ...queries.units.map(({ name }) => name),
      ...(type.parcel?.presupposes?.(spec).units ?? []).map(({ name }) => name),
      ...serviceNames(spec),
      ...(spec.restarts ?? []),
      ...(spec.reloads ?? []),
    ];

    // A plan shows a script once, and a simulated check passes for every resource that has it.
    const texts = [
      ...(type.scripts?.runs(spec) ?? []).map(({ text }) => text),
      ...queries.checks.map(({ step }) => step.run),
    ];
    const scripts = texts.map((text) => `script:${text}`);
    // Many roles install the same package, which relates them only if one of them changes it.
    const isPackage = resourceProvides(spec, "package");

    // A resource that has moved to another role is recognized by its id.
    const ids = type.removal(spec) === null ? [] : [`id:${spec.type} ${spec.id}`];
    const hasOwner = needs.some(({ kind, name }) => kind !== "path" && name !== "root");
    return {
      changes: [
        ...paths.flatMap(pathKeys),
        ...units.map(unitStem),
        ...scripts,
        // A stack may create a network for the others, and reloads the proxies on it.
        ...declaredContainers(spec).flatMap(({ networks }) => networks.map((name) => `network:${name}`)),
        ...(isPackage ? [] : [...assetsOf(resource), ...ids]),
      ],
      uses: [
        ...[...paths.flatMap(ancestorsOf), ...(hasOwner ? ACCOUNT_FILES : [])].map(pathKey),
        ...(isPackage ? assetsOf(resource) : queries.packages.map((name) => `package:${name}`)),
        ...(units.length > 0 ? [ANY_UNIT] : []),
        ...usedBackups(resource),
      ],
      // The probe of a package reads only that package.
      isUnbounded: (!isPackage && (queries.probes ?? []).some(({ probe }) => isSimulated(probe))) || queries.terminals,
    };
  });
}

function usedBackups(resource: DeclaredResource): readonly string[] {
  return resourceType(resource.spec.type).data?.setOf(resource)?.returnsWithRelease ? [BACKUP_ASSET] : [];
}

/** Leaves out the directories that a query reads only because they lead to another path. */
function queriedPaths({ paths, texts }: NodeQueries): readonly string[] {
  const all = [...paths.map(({ path }) => path), ...texts];
  const parents = new Set(all.map(directoryOf));
  return all.filter((path) => !parents.has(path));
}

function isSystemdFile(path: string): boolean {
  return path.includes("/systemd/") || path.search(UNIT_NAME) !== -1;
}

/** A unit file involves the units, programs, accounts and environment files that it names. */
function unitFileFootprint({ content }: DeclaredResource): Footprint {
  if (content === null) return combined([]);
  if (content.size > MAX_TEXT_BYTES) return { changes: [ANY_UNIT, pathKey("/")], uses: [], isUnbounded: true };

  const text = contentText(content);
  // A name with a wildcard or a specifier stands for anything in its directory.
  const environment = [...text.matchAll(/^\s*EnvironmentFile\s*=\s*-?(.*?)\s*$/gm)].map(([, path = ""]) =>
    /[*?[%]/.test(path) ? path.replace(/\/?[^/]*[*?[%].*/, "") || "/" : path,
  );
  const named = [...(text.match(/\/[^\s"';:=]+/g) ?? []), ...(/^\s*(User|Group)\s*=/m.test(text) ? ACCOUNT_FILES : [])];

  return {
    changes: [...environment.map(pathKey), ...(text.match(UNIT_NAME) ?? []).map(unitStem)],
    uses: [...named, ...environment].flatMap((path) => [path, ...ancestorsOf(path)]).map(pathKey),
    isUnbounded: false,
  };
}

function ancestorsOf(path: string): readonly string[] {
  return ["/", ...directoriesAbove(canonicalPath(path))];
}

function pathKey(path: string): string {
  return `path:${canonicalPath(path)}`;
}

/** A file in one of systemd's directories also stands for its unit, or for all units if it is a shared drop-in. */
function pathKeys(path: string): readonly string[] {
  const [, entry] = /\/systemd\/(?:system|user)\/([^/]+)/.exec(path) ?? [];
  if (entry === undefined) return [pathKey(path)];
  const unit = entry.replace(/\.(?:d|wants|requires)$/, "");
  return [pathKey(path), /[^-]\.\w+$/.test(unit) ? unitStem(unit) : ANY_UNIT];
}

/** Returns one key for a unit, its template and instances, and its socket or timer. */
function unitStem(name: string): string {
  return `unit:${name.replace(/(?:@.*)?\.\w+$/, "")}`;
}
