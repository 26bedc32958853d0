import { resourceType } from "../../resources/index.ts";
import { BASE_ROLE } from "../roles/roles-of.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** A role that waits for its data applies nothing, so a rebuilt machine must get its backup from roles without any. */
export const checkBackupOrder: ValidationRule = (draft) =>
  draft.roles.flatMap((entry) => {
    const backup = entry.value.resources.find(({ declared: { spec } }) => {
      const settings = resourceType(spec.type).backsUp?.(spec);
      return settings && !("external" in settings);
    });
    if (backup === undefined) return [];
    const needed = new Set([entry.stem, BASE_ROLE]);
    for (const name of needed)
      for (const one of draft.roles.find(({ stem }) => stem === name)?.value.requires ?? []) needed.add(one);
    const [holder] = draft.roles
      .filter(({ stem }) => needed.has(stem))
      .flatMap(({ stem, value }) =>
        value.resources.flatMap(({ declared }) => {
          const set = resourceType(declared.spec.type).data?.setOf(declared);
          return set?.storage.length ? { role: stem, name: set.name } : [];
        }),
      );
    if (holder === undefined) return [];
    return diagnosticAtEntry(entry, ["resources", backup.index, "type"], {
      code: "backup-needs-data",
      message: `on a rebuilt machine, role ${holder.role} would wait for ${holder.name}, and the backup that restores it for that role`,
      hint: `Move ${holder.name} to a role of its own, which the backup's role does not require.`,
    });
  });
