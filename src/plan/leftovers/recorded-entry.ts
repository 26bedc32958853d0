import { addToGroup } from "../../kit/add-to-group.ts";
import { cached } from "../../kit/cached.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import type { DeclaredResource, RestartTrigger } from "../../resources/contract.ts";
import { resourceType } from "../../resources/known-types.ts";
import { declaredLinkTarget, declaredPath } from "../../resources/paths/declared-path.ts";
import { asSystemdUnit } from "../../resources/systemd-unit/unit-spec.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import { cautionOf, isInertResource } from "./cautions.ts";

/** What an entry says about a declaration. Only a visit knows the rest. */
export type DeclaredEntry = Omit<OwnedResource, "origin">;

/** Caches the entries of each list of resources, so that each is built and validated only once. */
const entriesOfRoles = new WeakMap<readonly DeclaredResource[], ReadonlyMap<DeclaredResource, DeclaredEntry>>();

/** Returns the entry of each resource of a role that leaves something on a node. */
export function declaredEntries(
  role: Pick<ApplicableUnit, "name" | "resources" | "loops">,
): ReadonlyMap<DeclaredResource, DeclaredEntry> {
  return cached(entriesOfRoles, role.resources, () => {
    const loops = new Map([...(role.loops ?? [])].flatMap(([key, ids]) => ids.map((id) => [id, key] as const)));
    const watchers = findWatchers(role.resources);

    const entries = new Map<DeclaredResource, DeclaredEntry>();
    for (const resource of role.resources) {
      const entry = entryOf(resource, role.name, watchers.get(resource.spec.id) ?? []);
      const loop = loops.get(resource.spec.id);
      if (entry !== null) entries.set(resource, loop === undefined ? entry : { ...entry, loop });
    }
    return entries;
  });
}

function entryOf(resource: DeclaredResource, role: string, watchers: readonly RestartTrigger[]): DeclaredEntry | null {
  const { spec } = resource;
  const type = resourceType(spec.type);
  const keys = type.removal(spec);
  if (keys === null) return null;

  const removal = keys === "stays" ? null : { ...keys, ...noticesOf(resource, watchers) };
  const access = type.access?.login?.declared(spec);
  const caution = isInertResource({ type: spec.type, removal }) ? undefined : cautionOf(resource);
  const target = declaredLinkTarget(spec);
  return {
    role,
    type: spec.type,
    id: spec.id,
    removal,
    ...(access && { access }),
    ...(caution && { caution }),
    ...(target !== undefined && { target }),
  };
}

/** Returns the system services that watch each resource of a role, by the resource's id. */
function findWatchers(resources: readonly DeclaredResource[]): ReadonlyMap<string, readonly RestartTrigger[]> {
  const watchers = new Map<string, RestartTrigger[]>();
  for (const { spec } of resources) {
    const unit = asSystemdUnit(spec);
    if (unit === undefined || unit.user !== undefined) continue;

    for (const id of unit.restart_on)
      addToGroup(watchers, id, { unit: { name: unit.name, user: null }, how: "restart" });
    for (const id of unit.reload_on) addToGroup(watchers, id, { unit: { name: unit.name, user: null }, how: "reload" });
  }
  return watchers;
}

/** A removal restarts and reloads what a change of the resource would. The node stores each list as one string. */
function noticesOf({ spec }: DeclaredResource, watchers: readonly RestartTrigger[]): Readonly<Record<string, string>> {
  const takesNotices = declaredPath({ spec }) !== null;
  const lists = (["restart", "reload"] as const).flatMap((how) => {
    const watching = takesNotices ? watchers.filter((trigger) => trigger.how === how) : [];
    const names = new Set([...(spec[`${how}s`] ?? []), ...watching.map(({ unit }) => unit.name)]);
    return names.size === 0 ? [] : [[`${how}s`, [...names].join(" ")]];
  });
  return Object.fromEntries(lists);
}
