import type { Diagnostic } from "../../kit/diagnostic.ts";
import { ownerOf } from "../../model/unit.ts";
import { backupSettingsOf } from "../../resources/backup/backup-spec.ts";
import { hasRepository } from "../../resources/data/data-set.ts";
import { resourceType } from "../../resources/index.ts";
import type { ExpandedRole } from "../expansion/expanded-role.ts";
import { BASE_ROLE } from "../roles/roles-of.ts";
import type { ResourceView } from "./rule.ts";
import { diagnosticAtEntry, nodesByRole, type ResourceRule } from "./rule.ts";

/** A role that waits for its data applies nothing, so a rebuilt machine must get its backup from roles without any. */
export const checkBackupOrder: ResourceRule = (draft) =>
  draft.roles.flatMap((entry): Diagnostic | [] => {
    const backup = entry.value.resources.find(({ declared: { spec } }) => hasRepository(backupSettingsOf(spec)));
    if (backup === undefined) return [];

    const place = ["resources", backup.index, "type"];
    const [holder] = listEarlierData(entry.stem, draft, ({ requires }) => requires);
    if (holder !== undefined)
      return diagnosticAtEntry(entry, place, {
        code: "backup-needs-data",
        message: `on a rebuilt machine, role ${holder.role} would wait for ${holder.name}, and the backup that restores it for that role`,
        hint: `Move ${holder.name} to a role of its own, which the backup's role does not require.`,
      });

    // This order may be deployed already, and the repository may be reached through that role.
    const nodes = new Set(nodesByRole(draft).get(entry.stem));
    const followed = listEarlierData(entry.stem, draft, listPredecessors).find(({ role }) =>
      nodesByRole(draft)
        .get(role)
        ?.some((node) => nodes.has(node)),
    );
    if (followed === undefined) return [];

    const diagnostic = diagnosticAtEntry(entry, place, {
      code: "backup-needs-data",
      message: `the backup follows role ${followed.role}, but on a new machine, ${followed.name} waits for the backup`,
      hint: "Remove that order from rollout.after. A backup also covers what is applied later.",
    });
    return { ...diagnostic, severity: "warning" };
  });

function listPredecessors({ requires, rollout }: ExpandedRole): readonly string[] {
  return [...requires, ...(rollout.after ?? []).map(ownerOf)];
}

/** Lists the data of a role, and of all roles that come before it. */
function listEarlierData(
  role: string,
  { roles }: ResourceView,
  predecessorsOf: (role: ExpandedRole) => readonly string[],
): readonly { readonly role: string; readonly name: string }[] {
  const earlier = new Set([role, BASE_ROLE]);
  for (const name of earlier) {
    const found = roles.find(({ stem }) => stem === name);
    for (const predecessor of found ? predecessorsOf(found.value) : []) earlier.add(predecessor);
  }

  return roles
    .filter(({ stem }) => earlier.has(stem))
    .flatMap(({ stem, value }) =>
      value.resources.flatMap(({ declared }) => {
        const set = resourceType(declared.spec.type).data?.setOf(declared);
        return set?.storage.length ? { role: stem, name: set.name } : [];
      }),
    );
}
