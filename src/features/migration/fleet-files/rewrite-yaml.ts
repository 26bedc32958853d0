import {
  Composer,
  CST,
  type Document,
  isMap,
  isScalar,
  Lexer,
  type Node,
  type Pair,
  Parser,
  parseDocument,
  visit,
  type YAMLMap,
} from "yaml";
import {
  appendLine,
  appendToFlowCollection,
  findYamlPair,
  formatYamlScalar,
  insertKey,
  parseYamlRoot,
  removeItem,
} from "../../../desired/edit/yaml-text.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { textContent } from "../../../model/text-content.ts";
import { expandAliases } from "../../../model/yaml/aliases.ts";
import type { YamlPath } from "../../../model/yaml/place.ts";
import { readYaml, type YamlSource } from "../../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../../model/yaml/values.ts";
import { isYamlMap, type YamlMap } from "./yaml-values.ts";

/** A conversion replaces and adds text, and removes keys. */
export type YamlChange =
  | { readonly kind: "replace" | "add"; readonly path: YamlPath; readonly text: string }
  | { readonly kind: "remove"; readonly path: YamlPath };

export function listYamlChanges(
  before: YamlValue | undefined,
  after: YamlValue | undefined,
  path: YamlPath = [],
): readonly YamlChange[] {
  if (before === after) return [];
  if (after === undefined) return [{ kind: "remove", path }];
  if (typeof after === "string") return [{ kind: before === undefined ? "add" : "replace", path, text: after }];

  const keys = isYamlMap(after) ? new Set([...Object.keys(before ?? {}), ...Object.keys(after)]) : after.keys();
  return [...keys].flatMap((key) => listYamlChanges(Object(before)[key], Object(after)[key], [...path, key]));
}

/**
 * Returns the text of a file with other values, and with its comments. Only the changed lines differ, unless an alias
 * or an unusual layout is in the way: then the file is formatted again, with its aliases written out.
 */
export function rewriteYaml(source: YamlSource, value: YamlMap): string {
  const changes = listYamlChanges(source.value, value);
  if (changes.length === 0) return source.text;

  const text = source.text.replaceAll("\r\n", "\n");
  const edited = editInPlace(text, changes);
  const isRight =
    edited !== null &&
    stableJson(readYaml(source.file, textContent(edited)).source?.value ?? null) === stableJson(value);

  const rewritten = isRight ? edited : formatAgain(text, changes);
  return source.text.includes("\r\n") ? rewritten.replaceAll("\n", "\r\n") : rewritten;
}

function editInPlace(text: string, changes: readonly YamlChange[]): string | null {
  const tokens = [...new Parser().parse(text)];
  const [document] = new Composer({ schema: "failsafe", keepSourceTokens: true }).compose(tokens);

  for (const change of changes) {
    const node = document?.getIn(change.path, true);
    if (change.kind !== "replace" || !isScalar(node) || node.srcToken === undefined) continue;

    const isInFlow = change.path.some((_, depth) => Object(document?.getIn(change.path.slice(0, depth), true)).flow);
    const afterKey = typeof change.path.at(-1) === "string";
    CST.setScalarValue(node.srcToken, change.text, { afterKey, inFlow: isInFlow, type: node.type ?? "PLAIN" });
  }

  let edited: string | null = tokens.map((token) => CST.stringify(token)).join("");
  const keyChanges = changes.filter(({ kind }) => kind !== "replace");
  for (const change of keyChanges.toSorted((a, b) => a.kind.localeCompare(b.kind)))
    edited = edited === null ? null : changeKey(edited, change);
  return edited;
}

/** The settings that the conversion adds to fleet.yaml go to its top. */
const FLEET_KEY_ORDER = ["version", "fleet", "generation", "counters", "signatures"];

function changeKey(text: string, change: YamlChange): string | null {
  const key = String(change.path.at(-1));
  const root = parseYamlRoot(text);
  const map = change.path.length === 1 ? root : root?.getIn(change.path.slice(0, -1), true);
  // The change may have been made at the anchor of an alias.
  if (!isMap(map)) return text;

  const pair = findYamlPair(map, key);
  if (change.kind === "remove") return pair === undefined ? text : removeKey(text, map, pair);

  const written = formatYamlScalar(change.text);
  if (map.flow) return appendToFlowCollection(text, map, `${key}: ${written}`);
  return map === root ? insertKey(text, key, written, FLEET_KEY_ORDER) : appendLine(text, map, `${key}: ${written}`);
}

/** The comments on the lines of a removed key stay in its place. */
function removeKey(text: string, map: YAMLMap, pair: Pair): string | null {
  const edited = removeItem(text, map, map.items.indexOf(pair));
  if (edited === null || map.flow || !isScalar(pair.key) || !pair.key.range) return edited;

  const [keyStart] = pair.key.range;
  const start = text.lastIndexOf("\n", keyStart) + 1;
  const removed = text.slice(start, start + text.length - edited.length);
  const comments = [...new Lexer().lex(removed)].filter((token) => CST.tokenType(token) === "comment");
  const lines = comments.map((comment) => `${" ".repeat(keyStart - start)}${comment}\n`);
  return edited.slice(0, start) + lines.join("") + edited.slice(start);
}

function formatAgain(text: string, changes: readonly YamlChange[]): string {
  const document: Document = parseDocument(text, { schema: "failsafe" });
  visit(document, {
    Alias(_key, alias) {
      const value = alias.resolve(document)?.clone() as Node | undefined;
      return (
        value && Object.assign(value, { anchor: undefined, comment: alias.comment, commentBefore: alias.commentBefore })
      );
    },
  });
  expandAliases(document.contents);
  // The expansion shares nodes, and a copy does not.
  const copy = document.clone();
  visit(copy, { Node: (_key, node) => void Reflect.deleteProperty(node, "anchor") });

  for (const change of changes)
    if (change.kind === "remove") copy.deleteIn(change.path);
    else copy.setIn(change.path, change.text);
  return copy.toString({ lineWidth: 0 });
}
