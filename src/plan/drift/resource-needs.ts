import type { NodeFacts } from "../../model/node/node-facts.ts";
import type {
  BoundResource,
  CompareContext,
  DeclaredResource,
  ResourceDependency,
  ResourceFinding,
} from "../../resources/contract.ts";
import { asDownload } from "../../resources/download/download-spec.ts";
import { providedName, resourceProvides, resourceType } from "../../resources/index.ts";
import { namedAccounts } from "../../resources/named-accounts.ts";
import { warningFinding } from "../../resources/not-in-force.ts";
import { pathInside } from "../../resources/paths/canonical-path.ts";
import { declaredLinkTarget, declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { neededPathsWithin } from "../../resources/paths/resources-by-path.ts";
import { unsatisfiableFinding } from "../../resources/unsatisfiable.ts";
import { asUser } from "../../resources/user/user-spec.ts";

/**
 * Returns a function that lists what these resources declare or depend on. It is lazy because few comparisons need it.
 */
export function lazyResourceNeeds(
  resources: readonly DeclaredResource[],
  facts: NodeFacts,
): () => readonly ResourceDependency[] {
  let needs: readonly ResourceDependency[] | undefined;
  return () => {
    needs ??= resources.filter(isDeclaredPresent).flatMap((resource) => ownNeeds(resource, facts));
    return needs;
  };
}

const NEED_BY_ASSET_KIND: Readonly<Record<string, ResourceDependency["kind"]>> = {
  path: "path",
  created: "path",
  group: "group",
};

function ownNeeds(by: DeclaredResource, facts: NodeFacts): readonly ResourceDependency[] {
  const { spec } = by;
  const type = resourceType(spec.type);
  const { owner, group } = namedAccounts(spec);
  const { paths = [], accounts = [], groups = [] } = type.needs?.(spec, facts) ?? {};

  const named = (kind: ResourceDependency["kind"], names: readonly unknown[]): readonly ResourceDependency[] =>
    names.flatMap((name) => (typeof name === "string" ? { kind, name, by } : []));
  const managed = type.assets(spec).flatMap((asset) => {
    const kind = NEED_BY_ASSET_KIND[asset.slice(0, asset.indexOf(":"))];
    return kind === undefined ? [] : named(kind, [asset.slice(asset.indexOf(":") + 1)]);
  });

  return [
    ...managed,
    ...named("path", [declaredPath(by), ...paths]),
    ...named("account", [owner, ...accounts]),
    ...named("group", [group, ...groups]),
  ];
}

/** Replaces a removal with an error if another resource declares or needs what would be removed. A role that is already applied only gets a warning. */
export function refuseRemovalIfInUse(
  finding: ResourceFinding | null,
  resource: BoundResource,
  facts: NodeFacts,
  context: Pick<CompareContext, "needs" | "isApplied">,
): ResourceFinding | null {
  if (finding?.verb !== "remove") return finding;

  const path = declaredPath(resource);
  const candidates = path === null ? (context.needs?.() ?? []) : neededPathsWithin(path, context);
  const users = new Set(
    candidates
      .filter((need) => isTaken(need, resource, facts))
      .map(({ by }) => `${(by.shown ?? by).spec.id} of ${by.role}`),
  );
  if (users.size === 0) return finding;

  const named = [...users].slice(0, 3);
  return context.isApplied === true
    ? warningFinding("in-use", `it is not removed, because ${named.join(", ")} needs it`)
    : unsatisfiableFinding("in-use", ...named);
}

function isTaken({ kind, name, by }: ResourceDependency, removed: DeclaredResource, facts: NodeFacts): boolean {
  const { spec } = removed;
  if (kind !== "path") return providedName(spec, kind) === name;

  const path = declaredPath(removed);
  if (path === null) return generatedPaths(removed, facts).includes(name) && pointsTo(name, by);

  const inside = pathInside(path, name);
  if (inside === null || resourceType(spec.type).edits) return false;
  // A file may be removed so that a command or an edit creates it again.
  if (facts.paths.get(path)?.found?.type !== "directory") return inside === "" && pointsTo(name, by);
  // An archive removes only its own files, and spares those that are needed.
  // The removal of an archive keeps the files that other resources need.
  return asDownload(spec)?.unpack !== true;
}

/** Returns the files of a resource whose type decides their paths, such as a cron job. A removed account leaves its files. */
function generatedPaths(resource: DeclaredResource, facts: NodeFacts): readonly string[] {
  if (resourceProvides(resource.spec, "account")) return [];
  return ownNeeds(resource, facts)
    .filter(({ kind }) => kind === "path")
    .map(({ name }) => name);
}

/** Returns whether the path is the target of a link or the shell of an account. */
function pointsTo(path: string, resource: DeclaredResource): boolean {
  const { spec } = resource;
  return declaredLinkTarget(spec) !== undefined ? declaredPath(resource) !== path : asUser(spec)?.shell === path;
}
