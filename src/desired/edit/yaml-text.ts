import {
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Pair,
  parseDocument,
  Scalar,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { COMPOSE_OPTIONS } from "../../model/yaml/compose.ts";

/**
 * The result of a YAML edit that preserves comments, quotes, key order and blank lines: the new text, or null if the
 * formatting cannot be preserved (for example, when the edit would delete a comment).
 */
export type EditedYamlText = string | null;

/** Keys whose values are written unquoted, as numbers or booleans. */
const TYPED = new Set(["enabled", "generation", "port", "version", "waves.concurrent"]);

type Ranged = { range?: [number, number, number] | null };

/** Sets a top-level key to a scalar. A new key is inserted after the keys that precede it in `order`. */
export function setScalar(text: string, key: string, value: string, order: readonly string[]): EditedYamlText {
  const pair = findYamlPair(parseYamlRoot(text), key);
  const written = TYPED.has(key) ? formatYamlScalar(value) : formatYamlString(value);
  return pair === undefined ? insertKey(text, key, written, order) : replaceValue(text, pair, value, written);
}

/** Sets an entry of a top-level map, such as `labels.region`, to a scalar or to a map of scalars. */
export function setYamlMapEntry(
  text: string,
  key: string,
  entry: string,
  value: string | Readonly<Record<string, string>>,
  order: readonly string[],
): EditedYamlText {
  if (typeof value !== "string") return putYamlMapEntry(text, key, entry, formatFlowMap(value), order);
  const yaml = TYPED.has(`${key}.${entry}`) ? formatYamlScalar(value) : formatYamlString(value);
  return putYamlMapEntry(text, key, entry, yaml, order, (pair) => replaceValue(text, pair, value, yaml));
}

/** Sets an entry of a top-level map to one line of YAML. By default, nothing of an old value's style is kept. */
export function putYamlMapEntry(
  text: string,
  key: string,
  entry: string,
  yaml: string,
  order: readonly string[],
  replace = (pair: Pair): EditedYamlText => replaceYamlNode(text, pair, yaml),
): EditedYamlText {
  const outer = findYamlPair(parseYamlRoot(text), key);
  const written = `${formatYamlString(entry)}: ${yaml}`;
  if (outer === undefined) return insertKey(text, key, `{ ${written} }`, order);
  if (isShared(outer.value)) return null;
  if (!isMap(outer.value)) return replaceYamlNode(text, outer, `{ ${written} }`);

  const pair = findYamlPair(outer.value, entry);
  if (pair !== undefined) return replace(pair);
  return outer.value.flow ? appendToFlowCollection(text, outer.value, written) : appendLine(text, outer.value, written);
}

/** Adds an item to a top-level list. */
export function addYamlListItem(text: string, key: string, item: string, order: readonly string[]): EditedYamlText {
  const outer = findYamlPair(parseYamlRoot(text), key);
  if (outer === undefined) return insertKey(text, key, `[${formatYamlString(item)}]`, order);
  if (isShared(outer.value)) return null;
  if (!isSeq(outer.value)) return replaceYamlNode(text, outer, `[${formatYamlString(item)}]`);
  if (outer.value.items.some((old) => nameOf(old) === item)) return text;
  return outer.value.flow
    ? appendToFlowCollection(text, outer.value, formatYamlString(item))
    : appendLine(text, outer.value, `- ${formatYamlString(item)}`);
}

/** Replaces a top-level list with a single-line list. Used when adding and removing items is not enough. */
export function replaceList(
  text: string,
  key: string,
  items: readonly string[],
  order: readonly string[],
): EditedYamlText {
  const written = `[${items.map(formatYamlString).join(", ")}]`;
  const pair = findYamlPair(parseYamlRoot(text), key);
  if (pair === undefined) return insertKey(text, key, written, order);
  const from = rangeOf(pair.key)?.[1];
  const to = endOf(pair);
  if (from === undefined || to === undefined || text.slice(from, to).includes("#")) return null;
  return `${text.slice(0, from)}: ${written}${text.slice(to)}`;
}

export function hasKey(text: string, key: string): boolean {
  return findYamlPair(parseYamlRoot(text), key) !== undefined;
}

export function removeKey(text: string, key: string): EditedYamlText {
  const root = parseYamlRoot(text);
  const pair = findYamlPair(root, key);
  return root === null || pair === undefined ? text : removeLines(text, pair);
}

/** Removes an entry from a top-level map or list, and removes the key if that was its last entry. */
export function removeYamlEntry(text: string, key: string, what: string): EditedYamlText {
  return removeWhere(text, key, (item) => nameOf(item) === what);
}

/** Removes the first item of a top-level collection that matches the predicate. */
export function removeWhere(text: string, key: string, fits: (item: unknown) => boolean): EditedYamlText {
  const outer = findYamlPair(parseYamlRoot(text), key);
  if (isShared(outer?.value)) return null;
  if (outer === undefined || !isCollection(outer.value)) return text;
  const index = outer.value.items.findIndex(fits);
  if (index === -1) return text;
  return outer.value.items.length === 1 ? removeKey(text, key) : removeItem(text, outer.value, index);
}

/** Removes an item from a collection that has several. Removing the only item would leave a null value. */
export function removeItem(text: string, { items, flow }: YAMLMap | YAMLSeq, index: number): EditedYamlText {
  return flow ? removeFromFlow(text, items, index) : removeLines(text, items[index]);
}

/** Detects anchors, aliases and merged maps. Editing these would change more, or less, than the named key. */
function isShared(node: unknown): boolean {
  return isAlias(node) || (isNode(node) && node.anchor !== undefined) || (isMap(node) && node.has("<<"));
}

function nameOf(item: unknown): string | undefined {
  const node = isPair(item) ? item.key : item;
  return isScalar(node) ? String(node.value) : undefined;
}

export function parseYamlRoot(text: string): YAMLMap | null {
  const { contents } = parseDocument(text, COMPOSE_OPTIONS);
  return isMap(contents) ? contents : null;
}

export function findYamlPair(map: YAMLMap | null, key: string): Pair | undefined {
  return map?.items.find((pair) => isScalar(pair.key) && pair.key.value === key);
}

/** Formats a string as a YAML scalar, quoted if any YAML parser could read it as another type. */
export function formatYamlString(value: string): string {
  const safe = /^[A-Za-z_/][\w./-]*$/.test(value) || /^\d+(\.\d+){3}$/.test(value);
  const word = /^(y|yes|n|no|on|off|null|true|false)$/i.test(value);
  return safe && !word ? value : JSON.stringify(value);
}

export function formatFlowMap(map: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(map).map(([key, value]) => `${formatYamlString(key)}: ${formatYamlString(value)}`);
  return `{ ${pairs.join(", ")} }`;
}

/** Formats a YAML scalar, leaving positive integers and booleans unquoted. The schema rejects invalid values later. */
export function formatYamlScalar(value: string): string {
  return /^([1-9]\d{0,14}|true|false)$/.test(value) ? value : formatYamlString(value);
}

/** Replaces the value of a YAML pair and keeps the old value's quoting style. */
export function replaceValue(text: string, pair: Pair, value: string, written: string): EditedYamlText {
  const { value: node } = pair;
  if (!isScalar(node)) return replaceYamlNode(text, pair, written);
  if (node.value === value) return text;
  if (node.type === Scalar.QUOTE_SINGLE && !/[\n\r]/.test(value)) {
    return replaceYamlNode(text, pair, `'${value.replaceAll("'", "''")}'`);
  }
  return replaceYamlNode(text, pair, node.type === Scalar.QUOTE_DOUBLE ? JSON.stringify(value) : written);
}

export function replaceYamlNode(text: string, pair: Pair, written: string): EditedYamlText {
  const range = rangeOf(pair.value);
  if (range === undefined || isShared(pair.value)) return null;

  const [from, to] = range;
  const old = text.slice(from, to);
  // A multi-line value may contain comments, and its range includes the final line break.
  if (old.includes("\n")) return null;
  if (from < to) return text.slice(0, from) + written + text.slice(to);

  // The old value was empty, so add spaces after the colon and before any comment.
  const before = text[from - 1] === ":" ? " " : "";
  const after = text[to] === "#" ? " " : "";
  return text.slice(0, from) + before + written + after + text.slice(to);
}

export function insertKey(text: string, key: string, written: string, order: readonly string[]): EditedYamlText {
  const root = parseYamlRoot(text);
  if (root === null || root.flow) return null;
  const before = new Set(order.slice(0, order.indexOf(key)));
  const after = root.items.findLast((pair) => before.has(nameOf(pair) ?? "")) ?? root.items.at(-1);
  const start = rangeOf(root.items[0]?.key)?.[0];
  if (after === undefined || start === undefined) return null;
  return insertLine(text, lineEnd(text, after), `${indentAt(text, start)}${key}: ${written}`);
}

export function appendLine(text: string, collection: YAMLMap | YAMLSeq, written: string): EditedYamlText {
  const first = collection.items[0];
  const last = collection.items.at(-1);
  const start = rangeOf(isPair(first) ? first.key : collection)?.[0];
  if (last === undefined || start === undefined) return null;
  return insertLine(text, lineEnd(text, last), indentAt(text, start) + written);
}

export function appendToFlowCollection(text: string, collection: YAMLMap | YAMLSeq, written: string): EditedYamlText {
  const range = rangeOf(collection);
  const last = collection.items.at(-1);
  if (range === undefined) return null;

  const [from, to] = range;
  if (last === undefined) {
    if (text.slice(from, to).includes("#")) return null;
    const inner = text[from] === "{" ? `{ ${written} }` : `[${written}]`;
    return text.slice(0, from) + inner + text.slice(to);
  }

  const end = endOf(last);
  return end === undefined ? null : `${text.slice(0, end)}, ${written}${text.slice(end)}`;
}

function removeFromFlow(text: string, items: readonly unknown[], index: number): EditedYamlText {
  const isLast = index === items.length - 1;
  const from = isLast ? endOf(items[index - 1]) : startOf(items[index]);
  const to = isLast ? endOf(items[index]) : startOf(items[index + 1]);
  if (from === undefined || to === undefined || text.slice(from, to).includes("#")) return null;
  return text.slice(0, from) + text.slice(to);
}

/** Removes the lines of a pair or item, including its trailing comment. Comments above it are kept. */
function removeLines(text: string, item: unknown): EditedYamlText {
  const start = startOf(item);
  if (start === undefined) return null;
  const lineStart = text.lastIndexOf("\n", start - 1) + 1;
  if (!/^\s*(- )?\s*$/.test(text.slice(lineStart, start))) return null;
  return text.slice(0, lineStart) + text.slice(lineEnd(text, item));
}

function insertLine(text: string, at: number, line: string): string {
  const eol = text.includes("\r\n") ? "\r\n" : "\n";
  const unended = at > 0 && text[at - 1] !== "\n";
  return unended ? `${text.slice(0, at)}${eol}${line}` : `${text.slice(0, at)}${line}${eol}${text.slice(at)}`;
}

/** Returns the offset after the line break that ends a pair or item. */
function lineEnd(text: string, item: unknown): number {
  const end = endOf(item) ?? text.length;
  if (end > 0 && text[end - 1] === "\n") return end;
  const at = text.indexOf("\n", end);
  return at === -1 ? text.length : at + 1;
}

function indentAt(text: string, offset: number): string {
  return " ".repeat(offset - (text.lastIndexOf("\n", offset - 1) + 1));
}

function rangeOf(node: unknown): [number, number, number] | undefined {
  return (node as Ranged | null | undefined)?.range ?? undefined;
}

function startOf(item: unknown): number | undefined {
  return rangeOf(isPair(item) ? item.key : item)?.[0];
}

/**
 * Returns the end offset of the last scalar or bracket in a pair or item. A block collection's own range can end lines
 * later.
 */
function endOf(item: unknown): number | undefined {
  if (isPair(item)) return endOf(item.value ?? item.key);
  const inner: unknown = isCollection(item) && !item.flow ? item.items.at(-1) : undefined;
  return inner === undefined ? rangeOf(item)?.[1] : endOf(inner);
}
