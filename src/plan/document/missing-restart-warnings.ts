import type { DesiredState } from "../../desired/desired-state.ts";
import type { PlannedGroup } from "../../model/document/plan-document.ts";
import { parseUnit } from "../../model/unit.ts";
import { resourceType } from "../../resources/index.ts";

/**
 * Warns about services whose configuration file under /etc changes without a restart or reload. Verifying the file
 * alone does not show that the service accepts it.
 */
export function missingRestartWarnings(
  unit: string,
  { roles }: DesiredState,
  groups: readonly PlannedGroup[],
): readonly string[] {
  const items = groups.flatMap((group) => group.items);
  const changed = new Set(items.flatMap(({ kind, resource }) => (kind === "change" ? resource : [])));
  const planned = new Set(items.map(({ resource }) => resource));
  const resources = roles.get(parseUnit(unit)?.name ?? "")?.resources ?? [];
  return resources.flatMap(({ spec }) => {
    const type = resourceType(spec.type);
    if (planned.has(spec.id)) return [];
    const unread = type.unread?.(spec, changed) ?? [];
    return unread.map(
      (file) =>
        `${type.unit?.(spec).name} is not restarted for ${file}: name it in restart_on, unless it reads it again`,
    );
  });
}
