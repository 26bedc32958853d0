import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  Scalar,
  visit,
  type YAMLMap,
} from "yaml";
import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { MAX_DEPTH } from "../../../kit/yaml-text.ts";
import {
  type ComposeMap,
  type ComposeValue,
  composeList,
  composeMap,
  type FileProblem,
  isComposeMap,
  type KeyPath,
} from "./compose-value.ts";

export interface DecodedDocument {
  readonly value: ComposeValue;
  /** The keys tagged `!reset` or `!override`, which drop what earlier files say. A reset key has no value. */
  readonly replaced: readonly KeyPath[];
  readonly problems: readonly { readonly offset: number; readonly problem: FileProblem }[];
}

/** Limits how far aliases can multiply a file, in characters. Each value counts at least `VALUE_SIZE`. */
const MAX_SIZE = 16 * 1024 * 1024;
const VALUE_SIZE = 32;

const STANDARD_TAG = "tag:yaml.org,2002:";
const SUPPORTED_TAG = /^(!reset|!override|!|tag:yaml\.org,2002:(str|int|bool|null|map|seq))$/;

/** Converts a document that was parsed with the failsafe schema to the values that Compose's YAML library gives it. */
export function decodeDocument(document: Document): DecodedDocument {
  const replaced: KeyPath[] = [];
  const problems = new Map<string, DecodedDocument["problems"][number]>();
  const targets = aliasTargets(document);
  const open = new Set<Node>();
  let size = 0;
  let isTooLarge = false;

  function report(node: unknown, message: string, hint: string, more: Partial<FileProblem> = {}): null {
    const offset = (isNode(node) && node.range?.[0]) || 0;
    // One error of a kind is enough, but a merged warning must not hide a new one.
    const kind = more.isErrorIfNew ? `${offset} ${hint}` : hint;
    if (!problems.has(kind) && !isTooLarge)
      problems.set(kind, { offset, problem: { code: "compose-invalid", message, hint, ...more } });
    return null;
  }

  /** Follows an alias. Returns null for an empty value, and after reporting why it cannot be followed. */
  function resolve(written: unknown): Node | null {
    const node = isAlias(written) ? targets.get(written) : written;
    if (isAlias(written) && node === undefined)
      return report(written, `there is no anchor ${written.source} above this alias`, "Define it, or quote the value.");
    if (!isNode(node)) return null;
    if (open.has(node)) return report(written, "an alias refers to itself", "Move it out of its own anchor.");

    size += VALUE_SIZE + (isScalar(node) ? String(node.value).length : 0);
    if (size <= MAX_SIZE) return node;

    report(written, "the file is too large with its aliases", "Use fewer aliases.");
    isTooLarge = true;
    return null;
  }

  /** Returns undefined for a value that is reset. `path` is null below `!override`, where Compose looks for no tags. */
  function decode(written: unknown, path: KeyPath | null, key = ""): ComposeValue | undefined {
    const node = resolve(written);
    if (node === null) return null;

    const { tag = "!" } = node;
    if (!SUPPORTED_TAG.test(tag)) {
      const message = `the tag ${tag.replace(STANDARD_TAG, "!!")} is not supported`;
      const about = `${tag} ${path?.join(".").replace(/\.\[\d+\]/g, "") ?? key}`;
      report(node, message, "Remove it, or quote the value.", {
        code: "compose-unsupported",
        ...ERROR_IF_NEW,
        about,
      });
    }

    const isReplacing = path !== null && (tag === "!reset" || tag === "!override");
    if (isReplacing && path.length > 0) replaced.push(path);
    if (isReplacing && tag === "!reset") return undefined;
    return isScalar(node) ? decodeScalar(node, key) : decodeCollection(node, isReplacing ? null : path);
  }

  function decodeCollection(node: Node, path: KeyPath | null): ComposeValue {
    if (open.size >= MAX_DEPTH) {
      const message = `lists and maps are nested more than ${MAX_DEPTH} deep`;
      return report(node, message, "Flatten the file.", { code: "too-deep", ...ERROR_IF_NEW });
    }

    open.add(node);
    const value = isMap(node)
      ? decodeMap(node, path)
      : (isSeq(node) ? node.items : [])
          .map((item, index) => decode(item, path && [...path, `[${index}]`]))
          .filter((item) => item !== undefined);
    open.delete(node);
    return value;
  }

  function decodeMap({ items }: YAMLMap, path: KeyPath | null): ComposeMap {
    const own = new Map<string, ComposeValue | undefined>();
    const merged: ComposeMap[] = [];
    for (const pair of items) {
      const name = resolve(pair.key);
      const key = String(name ?? "");
      if (isMergeKey(name)) merged.push(...decodeMerged(pair, path));
      else if (own.has(key)) report(pair.key, `${key} is defined twice`, "Keep one.");
      else own.set(key, decode(pair.value, path && [...path, key], key));
    }

    // A map's own keys win over merged ones, and an earlier source of `<<` wins over a later one.
    const entries = new Map([...own].filter(([, value]) => value !== undefined));
    for (const [key, value] of merged.flatMap(Object.entries)) if (!entries.has(key)) entries.set(key, value);
    return Object.fromEntries(entries);
  }

  function decodeMerged({ key, value }: Pair, path: KeyPath | null): readonly ComposeMap[] {
    const sources = composeList(decode(value, path));
    if (!sources.every(isComposeMap))
      report(key, "<< needs a map or a list of maps", "Write <<: *NAME with the anchor of a map.");
    return sources.map(composeMap);
  }

  const value = decode(document.contents, []) ?? null;
  return { value, replaced, problems: [...problems.values()] };
}

function isMergeKey(key: Node | null): boolean {
  return isScalar(key) && key.type === Scalar.PLAIN && key.value === "<<";
}

/** The library's own lookup walks the whole document for each alias. */
export function aliasTargets(document: Document): ReadonlyMap<Node, Node | undefined> {
  const anchors = new Map<string, Node>();
  const targets = new Map<Node, Node | undefined>();
  visit(document, {
    Node(_key, node) {
      if (isAlias(node)) targets.set(node, anchors.get(node.source));
      else if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
  });
  return targets;
}

const INTEGER = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|[1-9]\d*|0)$/i;
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;
const TIMESTAMP_OR_INFINITY = /^\d{4}-\d\d?-\d\d?($|[Tt ]+\d\d?:\d\d?:\d)|^[-+]?\.(inf|nan)$/i;

/**
 * Returns the text that Compose makes of a scalar. Where that is not worth imitating, a note is appended, so that the
 * value differs from the same characters in quotes.
 */
function decodeScalar({ value, type, tag }: Scalar, key: string): string | null {
  const text = String(value ?? "");
  const isTyped = tag === undefined ? type === Scalar.PLAIN : /:(int|bool|null)$/.test(tag);
  if (!isTyped) return text;
  if (/^(~|null|Null|NULL|)$/.test(text)) return null;
  if (/^(True|TRUE|False|FALSE)$/.test(text)) return text.toLowerCase();
  if (TIMESTAMP_OR_INFINITY.test(text)) return `${text} (unquoted)`;
  const number = /^[-+.\d]/.test(text) ? decodeNumber(text.replaceAll("_", "")) : null;
  // Compose reads a quoted mode as octal.
  return number !== null && key === "mode" ? `${number} (unquoted)` : (number ?? text);
}

function decodeNumber(text: string): string | null {
  const [, sign, digits] = INTEGER.exec(text) ?? [];
  const integer = digits === undefined ? null : BigInt(digits.replace(/^0(?=\d)/, "0o"));
  if (integer !== null && integer < 2n ** 64n) return String(sign === "-" ? -integer : integer);
  if (!FLOAT.test(text)) return null;
  const float = Number(text);
  const isPrintedAlike = float === 0 || (Math.abs(float) >= 1e-4 && Math.abs(float) < 1e6);
  return isPrintedAlike ? String(float) : `${float} (unquoted)`;
}
