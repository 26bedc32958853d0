import type { DesiredState } from "../../../desired/desired-state.ts";
import type { PlannedGroup } from "../../../model/document/plan-document.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import { parseUnit } from "../../../model/unit.ts";
import { declaredServices } from "../../../resources/declared-services.ts";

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
  const planned = new Set(items.map(({ resource }) => resource));
  const resources = roles.get(parseUnit(unit)?.name ?? "")?.resources ?? [];

  // A file that names its own service is not meant for another one of a similar name.
  const routed = resources.filter(({ spec }) => (spec.restarts?.length ?? 0) + (spec.reloads?.length ?? 0) > 0);
  const changed = new Set(items.flatMap(({ kind, resource }) => (kind === "change" ? resource : [])));
  for (const { spec } of routed) changed.delete(resourceName(spec, spec));

  return declaredServices({ resources }).flatMap(({ id, name, unit: systemd }) =>
    (planned.has(id) ? [] : (systemd?.unread(changed) ?? [])).map(
      (file) => `${name.name} is not restarted for ${file}: name it in restart_on, unless it reads it again`,
    ),
  );
}
