import type { YamlValue } from "../../model/yaml/values.ts";
import { type EditedYamlText, hasKey, removeYamlEntry, setYamlMapEntry } from "./yaml-text.ts";

const KEY = "fleet";
/** The `fleet` key is inserted after `version`. */
const KEY_ORDER = ["version", KEY];

/**
 * Ensures that the text of fleet.yaml has an identity: `before` (the value before the edit) if there was one, otherwise
 * `freshId`.
 */
export function ensureFleetIdentity(text: string, before: YamlValue | undefined, freshId: string): EditedYamlText {
  if (hasKey(text, KEY)) return text;
  const known = typeof before === "object" && !Array.isArray(before) ? Object.entries(before) : [];
  const entries = known.length > 0 ? known : [["id", freshId] as const];
  return entries.reduce<EditedYamlText>(
    (sofar, [entry, value]) => (sofar === null ? null : setYamlMapEntry(sofar, KEY, entry, String(value), KEY_ORDER)),
    text,
  );
}

/** Sets the fleet's id and home repository in the text of fleet.yaml. A null `home` removes that key. */
export function setFleetIdentity(text: string, id: string, home: string | null): EditedYamlText {
  const named = setYamlMapEntry(text, KEY, "id", id, KEY_ORDER);
  if (named === null) return null;
  return home === null ? removeYamlEntry(named, KEY, "home") : setYamlMapEntry(named, KEY, "home", home, KEY_ORDER);
}
