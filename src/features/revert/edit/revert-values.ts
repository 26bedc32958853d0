import { isMap, isNode, isScalar, isSeq, type Pair, type YAMLMap } from "yaml";
import {
  appendLine,
  appendToFlowCollection,
  type EditedYamlText,
  findYamlPair,
  parseYamlRoot,
  removeItem,
  replaceYamlNode,
} from "../../../desired/edit/yaml-text.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { MergeTexts } from "../../../ports/history.ts";

export interface RevertedValues {
  readonly text: string;
  /** The keys, such as `vars.release`, whose later changes are undone too. */
  readonly overwritten: readonly string[];
}

type Path = readonly string[];

/**
 * Undoes a change of a YAML file key by key, where its lines conflict with later changes. Each key that it changed gets its
 * earlier value, and all others keep their present one. Returns null if that would need a guess, as in a reordered list.
 */
export function revertValues(
  { theirs, base, ours }: MergeTexts,
  isWanted: (path: Path) => boolean = () => true,
): RevertedValues | null {
  const [before = "", after = "", now = ""] = [theirs, base, ours].map((bytes) => new TextDecoder().decode(bytes));
  const roots = [before, after, now].map(parseYamlRoot);
  if (roots.includes(null)) return null;

  const overwritten: string[] = [];
  let text: EditedYamlText = now;

  // The key `vars` may have come or gone with its only variable.
  const pathsOf = (path: Path): readonly Path[] =>
    path.join() === "vars" ? changedVariables({ theirs, base }).map((name) => [...path, name]) : [path];
  for (const path of changedKeys(roots, []).filter((candidate) => pathsOf(candidate).some(isWanted))) {
    const [earlier, released, current] = roots.map((root) => pairAt(root, path)?.value);
    if (keyOf(current) === keyOf(earlier)) continue;

    const isEdited = keyOf(current) !== keyOf(released);
    if (isEdited && isSeq(released)) text = withoutAddedItems(text, path, itemsOf(earlier), itemsOf(released));
    else {
      text = withEarlierValue(text, path, before);
      if (text === null || keyOf(pairAt(parseYamlRoot(text), path)?.value) !== keyOf(earlier)) return null;
      if (isEdited) overwritten.push(path.join("."));
    }
    if (text === null) return null;
  }
  return { text, overwritten };
}

/** Returns the names of the variables in which two versions of a file differ. */
export function changedVariables({ theirs, base }: Omit<MergeTexts, "ours">): readonly string[] {
  const roots = [theirs, base].map((bytes) => parseYamlRoot(new TextDecoder().decode(bytes)));
  const names = new Set(roots.flatMap((root) => keysOf(pairAt(root, ["vars"])?.value)));
  return [...names].filter((name) => new Set(roots.map((root) => keyOf(pairAt(root, ["vars", name])?.value))).size > 1);
}

/** Returns a text that is equal for equal values of a key such as `vars.release`. */
export function valueOfKey(file: Uint8Array | undefined, key: string): string {
  return keyOf(pairAt(parseYamlRoot(new TextDecoder().decode(file ?? new Uint8Array())), key.split("."))?.value);
}

function changedKeys(values: readonly unknown[], path: Path): readonly Path[] {
  const [before, after, now] = values;
  if (keyOf(before) === keyOf(after)) return [];

  const isNested = isMap(after) && isMap(now) && (isMap(before) || (before === undefined && hasMoreKeys(now, after)));
  if (!isNested) return [path];

  return [...new Set([...keysOf(before), ...keysOf(after)])].flatMap((key) =>
    changedKeys(
      values.map((value) => (isMap(value) ? findYamlPair(value, key)?.value : undefined)),
      [...path, key],
    ),
  );
}

function withEarlierValue(text: string, path: Path, before: string): EditedYamlText {
  const root = parseYamlRoot(text);
  const parent = path.length === 1 ? root : pairAt(root, path.slice(0, -1))?.value;
  if (!isMap(parent)) return null;

  const pair = pairAt(root, path);
  const earlier = pairAt(parseYamlRoot(before), path);
  if (earlier === undefined)
    return pair === undefined || parent.items.length === 1
      ? null
      : removeItem(text, parent, parent.items.indexOf(pair));

  const value = sourceOf(earlier.value, before);
  if (value.includes("\n")) return null;
  if (pair !== undefined) return replaceYamlNode(text, pair, value);

  return (parent.flow ? appendToFlowCollection : appendLine)(
    text,
    parent,
    `${sourceOf(earlier.key, before)}: ${value}`,
  );
}

/** A list can be shared with later changes only if the reverted one just added items, and those are still as it left them. */
function withoutAddedItems(
  given: string,
  path: Path,
  earlier: readonly string[],
  released: readonly string[],
): EditedYamlText {
  if (released.filter((item) => earlier.includes(item)).join() !== earlier.join()) return null;
  let text: EditedYamlText = given;
  for (const added of released.filter((item) => !earlier.includes(item))) {
    const list: unknown = pairAt(parseYamlRoot(text), path)?.value;
    const index = itemsOf(list).indexOf(added);
    text = isSeq(list) && index >= 0 && list.items.length > 1 ? removeItem(text, list, index) : null;
    if (text === null) return null;
  }
  return text;
}

function pairAt(map: YAMLMap | null, [key = "", ...rest]: Path): Pair | undefined {
  const pair = findYamlPair(map, key);
  if (rest.length === 0) return pair;
  return isMap(pair?.value) ? pairAt(pair.value, rest) : undefined;
}

function keysOf(node: unknown): readonly string[] {
  return isMap(node) ? node.items.flatMap(({ key }) => (isScalar(key) ? String(key.value) : [])) : [];
}

function hasMoreKeys(map: YAMLMap, other: YAMLMap): boolean {
  return keysOf(map).some((key) => !other.has(key));
}

function itemsOf(node: unknown): readonly string[] {
  return isSeq(node) ? node.items.map(keyOf) : [];
}

/** Returns a text that is equal for equal values, whatever their layout. */
function keyOf(node: unknown): string {
  return isNode(node) ? stableJson(node.toJSON()) : "";
}

function sourceOf(node: unknown, text: string): string {
  return isNode(node) && node.range ? text.slice(node.range[0], node.range[1]) : "";
}
