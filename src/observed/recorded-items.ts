import { compareText } from "../kit/compare-text.ts";
import { stableJson } from "../kit/stable-json.ts";
import type { DriftItem } from "../model/node/drift-item.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { STALE_SECRET } from "../model/secret/managed-secret.ts";
import { type UnitId, unitOfOwner } from "../model/unit.ts";

export type RecordedItem = NodeReport["items"][number];

/**
 * Prepares drift items for storage by sorting them and removing hashes of secrets. The hashes change with each run, so
 * unchanged drift would otherwise cause a commit every time.
 */
export function recordedItems(items: readonly (DriftItem | RecordedItem)[]): RecordedItem[] {
  return items
    .map((item) => ({ key: itemKey(item), item }))
    .sort((a, b) => compareText(a.key, b.key))
    .map(({ item }) => withoutHashes(item));
}

/** Returns a key that identifies a drift item within a node, since each resource has at most one. */
export function itemKey({ role, resource }: Pick<RecordedItem, "role" | "resource">): string {
  return JSON.stringify([role, resource.type, resource.id]);
}

/** Copies of an item share its action, and a run compares each with several reports. */
const meanings = new WeakMap<object, Pick<RecordedItem, "declared" | "observed"> & { readonly text: string }>();

/** Returns a text that is equal for the same difference, whenever it was found. */
export function meaningOf({ declared, observed, action_to_apply: action }: RecordedItem): string {
  const known = meanings.get(action);
  if (known !== undefined && known.declared === declared && known.observed === observed) return known.text;
  const text = stableJson([declared, observed, action.verb]);
  meanings.set(action, { declared, observed, text });
  return text;
}

/** Returns the id of the unit that a drift item belongs to. */
export function unitOfItem({ role }: Pick<RecordedItem, "role">): UnitId {
  return unitOfOwner(role);
}

/** Returns whether an item counts as drift. Warnings do not, since that of a non-idempotent command never goes away. */
export function isDrift({ severity }: Pick<RecordedItem, "severity">): boolean {
  return severity !== "warn";
}

/** Returns whether an item differs only because a secret has a new value, rather than because the node changed. */
export function isSecretChange({ action_to_apply: { params } }: DriftItem | RecordedItem): boolean {
  return params?.new_secret === true || (Array.isArray(params?.reasons) && params.reasons.includes("secret-rotated"));
}

/** Returns whether a new value of a secret explains one of a node's `items`, or the restart or command that it is. */
export function isCausedBySecretChange(item: RecordedItem, items: readonly RecordedItem[]): boolean {
  const isTriggered = item.action_to_apply.params?.because !== undefined;
  const isRotating = (recordedItem: RecordedItem): boolean =>
    unitOfItem(recordedItem) === unitOfItem(item) && isSecretChange(recordedItem);
  return isSecretChange(item) || (isTriggered && items.some(isRotating));
}

/** Returns the references of the secrets whose new values caused these items. */
export function rotatedSecrets(items: readonly (DriftItem | RecordedItem)[]): readonly string[] {
  return [
    ...new Set(
      items.flatMap(({ action_to_apply: { params } }) =>
        Array.isArray(params?.rotated) ? params.rotated.map(String) : [],
      ),
    ),
  ];
}

/** Returns the ids of the resources under `drift.ignore` whose repair is the only reason for this restart or command. */
export function ignoredCausesOf({ action_to_apply: { params } }: RecordedItem): readonly string[] {
  return Array.isArray(params?.ignored_causes) ? params.ignored_causes.map(String) : [];
}

export function isStaleSecret(item: RecordedItem): boolean {
  return hasReason(item, STALE_SECRET);
}

export function hasReason({ action_to_apply: { params } }: DriftItem | RecordedItem, reason: string): boolean {
  return Array.isArray(params?.reasons) && params.reasons.includes(reason);
}

export function describeSecretChange(reference: string): string {
  return `new value of the secret ${reference}`;
}

function withoutHashes(item: DriftItem | RecordedItem): RecordedItem {
  if (!isRecord(item.observed) || !isRecord(item.observed.vars)) return { ...item };
  const declared = isRecord(item.declared) && isRecord(item.declared.vars) ? item.declared.vars : {};
  const there = Object.entries(item.observed.vars).filter(([name]) => name.length <= LONGEST_NAME);
  // Hide every value that the repository does not declare in plain text, because it may be a secret.
  const vars = there
    .slice(0, MAX_VARIABLES)
    .map(([name, value]) => [name, Object.hasOwn(declared, name) && declared[name] === value ? value : "hidden"]);
  return { ...item, observed: { ...item.observed, vars: Object.fromEntries(vars) } };
}

/** Limits on the variable names that are stored, because they come from the node. */
const MAX_VARIABLES = 100;
const LONGEST_NAME = 100;

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * Returns whether drift must wait for a commit or an explicit apply, even with `drift.heal`. No older program may start
 * on converted data unasked.
 */
export function needsExplicitApply(items: readonly RecordedItem[]): boolean {
  return items.some(({ action_to_apply: { params } }) => params?.replaces_program === true);
}
