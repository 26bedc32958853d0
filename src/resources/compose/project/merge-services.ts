// The rules in this file follow `override/merge.go` of compose-go, the library with which Compose reads its files.

import {
  asText,
  type ComposeMap,
  type ComposeValue,
  composeList,
  composeMap,
  isComposeMap,
  type KeyPath,
} from "./compose-value.ts";

type Merger = (earlier: ComposeValue, later: ComposeValue, path: KeyPath) => ComposeValue;

const replace: Merger = (_earlier, later) => later;
const append: Merger = (earlier, later) => [...asSequence(earlier), ...asSequence(later)];

/** The keys with rules of their own. A pattern is matched with the path, in which `*` stands for the name of a service or object. */
const SPECIAL_MERGERS: readonly (readonly [RegExp, Merger])[] = [
  [/^services \* (command|entrypoint|healthcheck test|ulimits \S+)$/, replace],
  [
    /^services \* (annotations|dns|dns_opt|dns_search|env_file|environment|extra_hosts|label_file|sysctls|tmpfs)$/,
    append,
  ],
  [/^(services|networks|volumes) \* labels$|^services \* deploy labels$/, append],
  [/^services \* networks$/, (earlier, later, path) => mergeMaps(networksAsMap(earlier), networksAsMap(later), path)],
  [
    /^services \* depends_on$/,
    (earlier, later, path) => mergeMaps(dependenciesAsMap(earlier), dependenciesAsMap(later), path),
  ],
  [/^services \* logging$/, mergeLogging],
];

/** Merges a later definition into an earlier one: maps by key, lists by appending, and scalars by replacing. */
export function mergeMaps(earlier: ComposeMap, later: ComposeMap, path: KeyPath): ComposeMap {
  const merged = new Map(Object.entries(earlier));
  for (const [key, value = null] of Object.entries(later)) {
    const known = merged.get(key);
    merged.set(key, known === undefined ? value : mergeValues(known, value, [...path, key]));
  }
  return Object.fromEntries(merged);
}

function mergeValues(earlier: ComposeValue, later: ComposeValue, path: KeyPath): ComposeValue {
  const general = path.map((key, index) => (index === 1 ? "*" : key)).join(" ");
  const [, special] = SPECIAL_MERGERS.find(([pattern]) => pattern.test(general)) ?? [];
  if (special !== undefined) return special(earlier, later, path);
  if (later === null) return earlier;
  if (isComposeMap(earlier) && isComposeMap(later)) return mergeMaps(earlier, later, path);
  return Array.isArray(earlier) ? [...earlier, ...composeList(later)] : later;
}

/** The options of one driver mean nothing to another. */
function mergeLogging(earlier: ComposeValue, later: ComposeValue, path: KeyPath): ComposeValue {
  const before = composeMap(earlier);
  const after = composeMap(later);
  const isOtherDriver = before.driver !== undefined && after.driver !== undefined && before.driver !== after.driver;
  return isOtherDriver ? later : mergeMaps(before, after, path);
}

/** Converts a map to a list of `NAME=VALUE`. */
function asSequence(value: ComposeValue): readonly ComposeValue[] {
  if (!isComposeMap(value)) return composeList(value);
  return Object.entries(value).flatMap(([name, item]) =>
    item === null ? name : composeList(item).map((each) => `${name}=${asText(each)}`),
  );
}

export function networksAsMap(value: ComposeValue): ComposeMap {
  return namesAsMap(value, null);
}

export function dependenciesAsMap(value: ComposeValue): ComposeMap {
  return namesAsMap(value, { condition: "service_started", required: "true" });
}

export function namesAsMap(value: ComposeValue, settings: ComposeValue): ComposeMap {
  return isComposeMap(value) ? value : Object.fromEntries(composeList(value).map((name) => [asText(name), settings]));
}

/** Removes a key of a map. Like Compose, it does not reach into a list, even one of `NAME=VALUE`. */
export function withoutKey(value: ComposeMap, [first, ...rest]: KeyPath): ComposeMap {
  const { [String(first)]: member, ...others } = value;
  if (rest.length === 0) return others;
  return isComposeMap(member) ? { ...value, [String(first)]: withoutKey(composeMap(member), rest) } : value;
}
