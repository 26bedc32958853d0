import { isSecretChange, itemKey } from "../../observed/recorded-items.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { isDueOnlyFor } from "../../plan/keep/manual-change.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";

/**
 * Gives `ignored_causes` to each restart and command that only the repair of ignored resources would trigger. A due
 * restart hides a fault such as a crash loop, so a fault that `compareUnrepaired` finds takes its place.
 */
export function withIgnoredCauses(
  entries: readonly DriftEntry[],
  ignored: ReadonlySet<string>,
  compareUnrepaired: () => readonly DriftEntry[],
): readonly DriftEntry[] {
  // A secret's new value is a change that the node still lacks.
  const accepted = entries.filter(({ item }) => ignored.has(item.resource.id) && !isSecretChange(item));
  if (accepted.length === 0) return entries;

  const faults = compareUnrepaired().filter(({ finding }) => finding.severity !== "warn" || finding.params.fails_audit);
  const remaining = new Map(faults.map((fault) => [itemKey(fault.item), fault]));
  const causesOf = new Map(accepted.flatMap((entry) => namesOf(entry).map((name) => [name, [entry.item.resource.id]])));
  return entries.map((entry) => {
    const { item } = entry;
    if (!isDueOnlyFor(item, [...causesOf.keys()])) return entry;
    const fault = remaining.get(itemKey(item));
    if (fault !== undefined) return fault;
    const { params } = item.action_to_apply;
    const causes = [...new Set([params?.because].flat().flatMap((name) => causesOf.get(String(name)) ?? []))];
    causesOf.set(item.resource.id, causes);
    const action = { ...item.action_to_apply, params: { ...params, ignored_causes: causes } };
    return { ...entry, item: { ...item, action_to_apply: action } };
  });
}

/** Stacks and the services of other roles name a cause by its path. */
function namesOf({ resource }: DriftEntry): readonly string[] {
  const path = declaredPath(resource);
  return path === null ? [resource.spec.id] : [resource.spec.id, `file:${path}`];
}
