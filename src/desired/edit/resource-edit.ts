import { isMap, isScalar, isSeq, type Pair, Scalar, type YAMLMap } from "yaml";
import {
  appendLine,
  appendToFlowCollection,
  type EditedYamlText,
  findYamlPair,
  formatYamlString,
  parseYamlRoot,
  replaceYamlNode,
} from "./yaml-text.ts";

/** Returns the keys of each entry of a role's `resources` that have text values, as they are written. */
export function readResourceEntries(manifest: string): readonly ReadonlyMap<string, string>[] {
  return entriesOf(manifest).map((entry) => {
    const pairs = entry?.items ?? [];
    return new Map(
      pairs.flatMap(({ key, value }) =>
        isScalar(key) && isScalar(value) ? [[String(key.value), String(value.value)]] : [],
      ),
    );
  });
}

/** Sets a key of one entry of a role's `resources`, and leaves the rest of the file as it is. */
export function setResourceKey(manifest: string, index: number, key: string, value: string): EditedYamlText {
  const entry = entriesOf(manifest)[index];
  if (entry === undefined || entry === null) return null;
  const pair = findYamlPair(entry, key);
  const written = value === "false" && key === "template" ? value : quoted(value);
  if (pair === undefined)
    return entry.flow
      ? appendToFlowCollection(manifest, entry, `${key}: ${written}`)
      : appendLine(manifest, entry, `${key}: ${written}`);
  return isBlockScalar(pair) ? replaceBlockScalar(manifest, pair, value) : replaceYamlNode(manifest, pair, written);
}

function entriesOf(manifest: string): readonly (YAMLMap | null)[] {
  const list = findYamlPair(parseYamlRoot(manifest), "resources")?.value;
  return isSeq(list) ? list.items.map((item) => (isMap(item) ? item : null)) : [];
}

/** YAML allows these characters only as escapes, and they could hide text from a reviewer. */
const UNPRINTABLE = /[^\P{Cc}\n\t]|[\p{Cf}\u2028\u2029\ufffe\uffff]/gu;

function quoted(value: string): string {
  const escaped = (character: string): string => `\\U${(character.codePointAt(0) ?? 0).toString(16).padStart(8, "0")}`;
  return formatYamlString(value).replace(UNPRINTABLE, escaped);
}

function isBlockScalar({ value }: Pair): boolean {
  return isScalar(value) && (value.type === Scalar.BLOCK_LITERAL || value.type === Scalar.BLOCK_FOLDED);
}

/** Keeps the block style where it can hold the value, so that the diff shows only the edited lines. */
function replaceBlockScalar(manifest: string, { key, value: old }: Pair, value: string): EditedYamlText {
  if (!isScalar(key) || !isScalar(old) || !key.range || !old.range || old.anchor !== undefined) return null;

  const [from, to] = old.range;
  const [header = "", ...body] = manifest.slice(from, to).split("\n");
  const eol = header.endsWith("\r") ? "\r\n" : "\n";

  const comment = /\s+#.*/.exec(header)?.[0] ?? "";
  const column = key.range[0] - manifest.lastIndexOf("\n", key.range[0]) - 1;
  const oldIndent = /\d/.test(header.slice(0, 3))
    ? undefined
    : body.find((line) => line.trim() !== "")?.match(/^ +/)?.[0];
  const indent = oldIndent ?? " ".repeat(column + 2);

  const fits = /^\n*[^\s]/.test(value) && !/\n\s*\n$|\n[ \t]+$/.test(value) && value.search(UNPRINTABLE) === -1;
  const lines = fits
    ? [
        `|${value.endsWith("\n") ? "" : "-"}${comment}`,
        ...value
          .replace(/\n$/, "")
          .split("\n")
          .map((line) => line && indent + line),
      ]
    : [quoted(value) + comment];
  return manifest.slice(0, from) + lines.join(eol) + eol + manifest.slice(to);
}
