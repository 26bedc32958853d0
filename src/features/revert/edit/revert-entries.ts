import { isMap, isSeq, type YAMLMap, type YAMLSeq } from "yaml";
import {
  appendLine,
  appendToFlowCollection,
  type EditedYamlText,
  findYamlPair,
  parseYamlRoot,
  removeItem,
} from "../../../desired/edit/yaml-text.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { RevertedValues } from "./revert-values.ts";

interface Entries {
  readonly list: YAMLSeq | null;
  /** The entries of `resources`, by the keys that say which resource they declare. Some, such as lines, can share those. */
  readonly byIdentity: ReadonlyMap<string, readonly YAMLMap[]>;
}

/** Returns the identities of the entries in which two versions of a role's manifest differ. */
export function differingEntries(one: string, other: string): readonly string[] {
  const own = entriesOf(one).byIdentity;
  const theirs = entriesOf(other).byIdentity;
  return [...new Set([...own.keys(), ...theirs.keys()])].filter(
    (key) => contentOf(own.get(key)) !== contentOf(theirs.get(key)),
  );
}

/** Returns a text that is equal for equal entries. */
export function contentOfEntry(manifest: string, identity: string): string {
  return contentOf(entriesOf(manifest).byIdentity.get(identity));
}

/**
 * Undoes a change of a manifest's resources entry by entry. Returns null if it reordered them, if an entry that it wrote
 * has gone since, or if the result would differ from the earlier entries.
 */
export function revertEntries(before: string, after: string, now: string): RevertedValues | null {
  const earlier = entriesOf(before);
  const released = entriesOf(after);
  const current = entriesOf(now);
  const order = (one: Entries, other: Entries): string =>
    [...one.byIdentity.keys()].filter((key) => other.byIdentity.has(key)).join("\n");
  const changed = differingEntries(before, after);
  const hasGone = changed.some((key) => released.byIdentity.has(key) && !current.byIdentity.has(key));
  if (hasGone || order(earlier, released) !== order(released, earlier)) return null;

  let text: EditedYamlText = now;
  for (const key of differingEntries(before, now).filter((entry) => changed.includes(entry)))
    text = text === null ? null : withEntryOf(text, before, key);
  if (text === null) return null;

  const edited = [differingEntries(after, now), differingEntries(before, now)];
  return { text, overwritten: changed.filter((key) => edited.every((keys) => keys.includes(key))) };
}

/** Gives a manifest one entry as another version has it, or removes the entry if that has none. It changes no other one. */
export function withEntryOf(text: string, source: string, identity: string): EditedYamlText {
  const isExact = (result: EditedYamlText): boolean =>
    result !== null &&
    contentOfEntry(result, identity) === contentOfEntry(source, identity) &&
    differingEntries(text, result).every((key) => key === identity);
  return editsOf(text, source, identity).find(isExact) ?? null;
}

/** Returns the ways to write the entry: in its own words, and as JSON, which fits into any layout. */
function editsOf(text: string, source: string, identity: string): readonly EditedYamlText[] {
  const { list, byIdentity } = entriesOf(text);
  const theirs = entriesOf(source).byIdentity;
  const own = byIdentity.get(identity)?.[0];
  const wanted = theirs.get(identity)?.[0];
  if (list === null) return [];
  if (wanted === undefined)
    return own && list.items.length > 1 ? [removeItem(text, list, list.items.indexOf(own))] : [];

  const keys = [...theirs.keys()];
  const [next] = keys.slice(keys.indexOf(identity) + 1).flatMap((key) => byIdentity.get(key) ?? []);
  const column = columnOf(text, own ?? next ?? list.items.find(isMap));
  const indent = new RegExp(`\n {${columnOf(source, wanted)}}`, "g");
  const words = wordsOf(source, wanted).replace(indent, `\n${" ".repeat(column)}`);
  const forms = [...(list.flow && !wanted.flow ? [] : [words]), JSON.stringify(wanted.toJSON())];

  return forms.map((written) => {
    const start = startOf(own ?? next);
    if (own) return text.slice(0, start) + written + text.slice(start + wordsOf(text, own).length);
    if (!next) return list.flow ? appendToFlowCollection(text, list, written) : appendLine(text, list, `- ${written}`);
    const separator = list.flow ? ", " : `\n${text.slice(start - column, start)}`;
    return text.slice(0, start) + written + separator + text.slice(start);
  });
}

function startOf(entry: YAMLMap | undefined): number {
  return entry?.range?.[0] ?? 0;
}

function columnOf(text: string, entry: YAMLMap | undefined): number {
  return startOf(entry) - (text.lastIndexOf("\n", startOf(entry)) + 1);
}

function wordsOf(text: string, entry: YAMLMap): string {
  return text.slice(startOf(entry), entry.range?.[1]).trimEnd();
}

function contentOf(entries: readonly YAMLMap[] = []): string {
  return stableJson(entries.map((entry) => entry.toJSON()));
}

function entriesOf(manifest: string): Entries {
  const list = findYamlPair(parseYamlRoot(manifest), "resources")?.value;
  if (!isSeq(list)) return { list: null, byIdentity: new Map() };
  const identityOf = (entry: YAMLMap): string =>
    ["type", "id", "name", "path"].flatMap((key) => entry.get(key) ?? []).join(" ");
  return { list, byIdentity: Map.groupBy(list.items.filter(isMap), identityOf) };
}
