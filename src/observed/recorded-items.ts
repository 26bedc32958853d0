import { compareText } from "../kit/compare-text.ts";
import type { DriftItem } from "../model/node/drift-item.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { STALE_SECRET } from "../model/secret/managed-secret.ts";
import { type UnitId, unitOfOwner } from "../model/unit.ts";

export type RecordedItem = NodeReport["items"][number];

/**
 * Items as they are recorded: by role, type and id, and without any hash of a secret (DESIGN §4). Hashes are keyed anew in
 * each run, so a drift that did not change would be news each time; that a value differs is told by the item itself.
 */
export function recordedItems(items: readonly (DriftItem | RecordedItem)[]): RecordedItem[] {
  return items.map(withoutHashes).sort((a, b) => compareText(itemKey(a), itemKey(b)));
}

/** One drift item per resource (DESIGN §3.2), so this names an item of a node. */
export function itemKey({ role, resource }: Pick<RecordedItem, "role" | "resource">): string {
  return JSON.stringify([role, resource.type, resource.id]);
}

/** The unit that an item is about. */
export function unitOfItem({ role }: Pick<RecordedItem, "role">): UnitId {
  return unitOfOwner(role);
}

/** The `warn` of a command that is not idempotent stays for ever and does not count (DESIGN §3.2). */
export function isDrift({ severity }: Pick<RecordedItem, "severity">): boolean {
  return severity !== "warn";
}

/** Only values of secrets are others than the node was given: nothing was changed there. */
export function isSecretChange({ action_to_apply: { params } }: RecordedItem): boolean {
  return params?.new_secret === true || (Array.isArray(params?.reasons) && params.reasons.includes("secret-rotated"));
}

/** References of the secrets whose new values are the cause of these items. */
export function rotatedSecrets(items: readonly (DriftItem | RecordedItem)[]): readonly string[] {
  return [
    ...new Set(
      items.flatMap(({ action_to_apply: { params } }) =>
        Array.isArray(params?.rotated) ? params.rotated.map(String) : [],
      ),
    ),
  ];
}

export function isStaleSecret({ action_to_apply: { params } }: RecordedItem): boolean {
  return Array.isArray(params?.reasons) && params.reasons.includes(STALE_SECRET);
}

/** It also stands among the items of a `drift-found` event, where the name of a resource never has this form. */
export function secretChange(reference: string): string {
  return `${SECRET_CHANGE}${reference}`;
}

export const SECRET_CHANGE = "new value of the secret ";

function withoutHashes(item: DriftItem | RecordedItem): RecordedItem {
  if (!isRecord(item.observed) || !isRecord(item.observed.vars)) return { ...item };
  const declared = isRecord(item.declared) && isRecord(item.declared.vars) ? item.declared.vars : {};
  const there = Object.entries(item.observed.vars).filter(([name]) => name.length <= LONGEST_NAME);
  // Whatever the repository does not say in clear itself may be a secret, whatever form it has.
  const vars = there
    .slice(0, MAX_VARIABLES)
    .map(([name, value]) => [name, Object.hasOwn(declared, name) && declared[name] === value ? value : "hidden"]);
  return { ...item, observed: { ...item.observed, vars: Object.fromEntries(vars) } };
}

/** Names are whatever the node says, and the record keeps them. */
const MAX_VARIABLES = 100;
const LONGEST_NAME = 100;

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Differences that release 0.1.0 did not detect. */
const NEWLY_DETECTED: ReadonlySet<unknown> = new Set([
  "key-files",
  "key-permissions",
  "account-locked",
  "invalid-key",
  "no-key-file",
]);

/** Upgrading rollcall must not change a node, so `drift.heal` leaves such drift to a commit or an explicit apply. */
export function needsExplicitApply(items: readonly RecordedItem[]): boolean {
  return items.some(
    ({ action_to_apply: { params } }) =>
      Array.isArray(params?.reasons) && params.reasons.some((reason) => NEWLY_DETECTED.has(reason)),
  );
}
