import type { Caution, OwnedResource } from "../../model/node/owned-resource.ts";
import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/known-types.ts";
import { mayLockOut } from "../../resources/may-lock-out.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";

const STORAGE =
  /^(unit:.*\.(mount|automount|swap)|path:.*\/systemd\/system\/[^/]+\.(mount|automount|swap)(\.d\/.*)?|path:\/etc\/(fstab|crypttab))$/;

/** Returns why the removal of a resource needs an answer, even if rollcall has added it. */
export function cautionOf(resource: DeclaredResource): Caution | undefined {
  const { spec } = resource;
  const names = [...assetsOf(resource), `path:${declaredPath(resource)}`];
  if (names.some((name) => STORAGE.test(name))) return "storage";

  return resourceType(spec.type).leftover?.caution?.(spec) ?? (mayLockOut(resource) ? "lock-out" : undefined);
}

/** Returns whether a resource does nothing by itself, so that it stays when it is no longer declared. */
export function isInertResource({ type, removal }: Pick<OwnedResource, "type" | "removal">): boolean {
  return removal === null || resourceType(type).leftover?.isInert === true;
}
