import type { YamlValue } from "../yaml/values.ts";
import { hasKey, type NewText, removeFrom, setEntry } from "./yaml-text.ts";

const KEY = "fleet";
/** The `fleet` key is inserted after `version`. */
const KEY_ORDER = ["version", KEY];

/**
 * Ensures that the text of fleet.yaml has an identity: `before` (the value before the edit) if there was one, otherwise
 * `freshId`.
 */
export function keptIdentity(text: string, before: YamlValue | undefined, freshId: string): NewText {
  if (hasKey(text, KEY)) return text;
  const known = typeof before === "object" && !Array.isArray(before) ? Object.entries(before) : [];
  const entries = known.length > 0 ? known : [["id", freshId] as const];
  return entries.reduce<NewText>(
    (sofar, [entry, value]) => (sofar === null ? null : setEntry(sofar, KEY, entry, String(value), KEY_ORDER)),
    text,
  );
}

/** Sets the fleet's id and home repository in the text of fleet.yaml. A null `home` removes that key. */
export function newIdentity(text: string, id: string, home: string | null): NewText {
  const named = setEntry(text, KEY, "id", id, KEY_ORDER);
  if (named === null) return null;
  return home === null ? removeFrom(named, KEY, "home") : setEntry(named, KEY, "home", home, KEY_ORDER);
}
