import { cached } from "../kit/cached.ts";
import type { DeclaredResource } from "./contract.ts";
import { type FstabEntry, parseFstab } from "./edits/parse-fstab.ts";
import { resourceType } from "./known-types.ts";
import { declaredPath } from "./paths/declared-path.ts";
import { asSystemdUnit } from "./systemd-unit/unit-spec.ts";
import { unescapeUnitName } from "./unit-settings.ts";

/** Every directory asks, so a search for each would take quadratic time. */
const MOUNT_POINTS = new WeakMap<readonly DeclaredResource[], ReadonlySet<string>>();

/** Returns a resource's lines of fstab. A started mount unit counts as a line that has only a mount point. */
export function listDeclaredMounts(resource: DeclaredResource): readonly FstabEntry[] {
  const unit = asSystemdUnit(resource.spec);
  if (unit?.state === "started" && unit.name.endsWith(".mount"))
    return [{ source: "-", point: mountPointOf(unit.name), type: "-", options: [] }];

  return declaredPath(resource) === "/etc/fstab" ? parseFstab(declaredText(resource)) : [];
}

/** Returns the path of a mount unit as fstab writes it. */
export function mountPointOf(unit: string): string {
  return escapeSpaces(`/${unescapeUnitName(unit.replace(/\.mount$/, ""))}`.replace("//", "/"));
}

export function isDeclaredMountPoint(path: string, resources: readonly DeclaredResource[]): boolean {
  const points = cached(MOUNT_POINTS, resources, () => {
    return new Set(resources.flatMap(listDeclaredMounts).map(({ point }) => point));
  });
  return points.has(escapeSpaces(path));
}

function escapeSpaces(path: string): string {
  return path.replaceAll(" ", "\\040");
}

function declaredText(resource: DeclaredResource): string {
  const [{ effect } = { effect: undefined }] = resourceType(resource.spec.type).writes(resource);
  if (effect?.kind === "lines") return effect.lines.join("\n");
  return effect?.kind === "content" ? new TextDecoder().decode(effect.content.bytes()) : "";
}
