import { isAlias, isMap, isNode, isScalar, isSeq, type Node, type Pair, Scalar, type YAMLMap } from "yaml";
import { MAX_DEPTH } from "../../kit/yaml-text.ts";

/** The most that aliases may add to a file, in characters. Each value counts at least `VALUE_SIZE`. */
const MAX_GROWTH = 4 * 1024 * 1024;
const VALUE_SIZE = 32;

interface Expanded {
  readonly node: unknown;
  readonly size: number;
  readonly depth: number;
}

export interface AliasFindings {
  /** The offsets of aliases that are not preceded by a matching anchor. */
  readonly unresolved: Set<number>;
  /** The anchors that are clearly deliberate: an alias uses them, or they cannot be the start of an unquoted string. */
  readonly intended: Set<string>;
  /** The offset of the first alias that exceeded the size or depth limit, or null if none did. */
  excessAt: number | null;
}

/** Replaces aliases and merge keys in place. Values are shared and not copied, so they keep their positions. */
export function expandAliases(root: unknown): AliasFindings {
  const findings: AliasFindings = { unresolved: new Set(), intended: new Set(), excessAt: null };
  const anchors = new Map<string, Expanded>();
  let growth = 0;

  function resolve(alias: Node, name: string, level: number): Expanded {
    const target = anchors.get(name);
    const offset = alias.range?.[0] ?? 0;
    findings.intended.add(name);
    growth += target?.size ?? 0;
    if (target === undefined) findings.unresolved.add(offset);
    else if (growth > MAX_GROWTH || level + target.depth > MAX_DEPTH) findings.excessAt ??= offset;
    else return target;
    return { node: alias, size: 0, depth: 0 };
  }

  function expand(node: unknown, level: number): Expanded {
    if (isAlias(node)) return resolve(node, node.source, level);

    const result = { node, size: VALUE_SIZE + (isScalar(node) ? String(node.value).length : 0), depth: 0 };
    const child = (item: unknown): unknown => {
      const inner = expand(item, level + 1);
      result.size += inner.size;
      result.depth = Math.max(result.depth, inner.depth + 1);
      return inner.node;
    };
    if (isSeq(node)) node.items = node.items.map(child);

    if (isMap(node)) merge(node, child);
    if (isNode(node) && node.anchor !== undefined) {
      anchors.set(node.anchor, result);
      if (!isPlain(node)) findings.intended.add(node.anchor);
    }
    return result;
  }

  expand(root, 0);
  return findings;
}

function isPlain(node: unknown): node is Scalar {
  return isScalar(node) && node.type === Scalar.PLAIN;
}

/**
 * Resolves the `<<` merge keys of a map. The map's own keys override merged keys, and earlier sources override later
 * sources.
 */
function merge(map: YAMLMap, expand: (node: unknown) => unknown): void {
  for (const pair of map.items) {
    pair.key = expand(pair.key);
    pair.value = expand(pair.value);
  }

  const keyOf = ({ key }: Pair): unknown => (isScalar(key) ? key.value : key);
  const seen = new Set(map.items.map(keyOf));
  map.items = map.items.flatMap((pair) => {
    if (!isPlain(pair.key) || pair.key.value !== "<<") return pair;
    const sources = isSeq(pair.value) ? pair.value.items : [pair.value];
    if (!sources.every(isMap)) return pair;
    return sources.flatMap(({ items }) => items).filter((item) => !seen.has(keyOf(item)) && seen.add(keyOf(item)));
  });
}
