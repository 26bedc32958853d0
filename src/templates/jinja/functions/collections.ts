import { stableJson } from "../../../kit/stable-json.ts";
import { limitError, typeError } from "../template-error.ts";
import { isList, isMap, pythonText, type TemplateValue, type TemplateValueMap } from "../value.ts";
import {
  asList,
  asMap,
  asNumber,
  compareTemplateValues,
  createOutputSizeGuard,
  type FunctionTable,
} from "./signature.ts";

const keys = { secrets: "kept", run: (input: TemplateValue): TemplateValue => Object.keys(asMap(input)) } as const;
const items = { secrets: "kept", run: (input: TemplateValue): TemplateValue => Object.entries(asMap(input)) } as const;
const MAX_COMBINATIONS = 100_000;

export const COLLECTION_FUNCTIONS: FunctionTable = {
  _keys: keys,
  ".keys": keys,
  items,
  ".items": items,
  ".iteritems": items,
  ".values": { secrets: "kept", run: (input) => Object.values(asMap(input)) },
  ".get": {
    secrets: "kept",
    run: (input, key = null, fallback = null) =>
      Object.hasOwn(asMap(input), String(key)) ? memberOf(input, key) : fallback,
  },
  ".index": { run: indexOf },
  ".join": { secrets: "kept", run: (separator, input = null) => join(input, separator) },
  join: { secrets: "kept", parameters: ["d", "attribute"], run: join },
  sum: { parameters: ["attribute", "start"], run: sum },
  dictsort: { secrets: "kept", parameters: ["case_sensitive", "by", "reverse"], run: dictsort },
  dict2items: {
    secrets: "kept",
    parameters: ["key_name", "value_name"],
    run: (input, keyName = "key", valueName = "value") =>
      Object.entries(asMap(input)).map(([key, value]) => ({ [String(keyName)]: key, [String(valueName)]: value })),
  },
  items2dict: {
    secrets: "kept",
    parameters: ["key_name", "value_name"],
    run: (input, keyName = "key", valueName = "value") =>
      Object.fromEntries(asList(input).map((item) => [attributeOf(item, keyName), attributeOf(item, valueName)])),
  },
  combine: {
    secrets: "kept",
    apply(input, others, { recursive = false, list_merge = "replace" }) {
      if (list_merge !== "replace") throw typeError("combine supports only list_merge='replace'");
      return flatten([input, ...others], 1)
        .map((map) => asMap(map))
        .reduce((all, map) => combine(all, map, Boolean(recursive)), {});
    },
  },
  flatten: {
    secrets: "kept",
    parameters: ["levels"],
    run: (input, levels = Infinity) => flatten(asList(input), asNumber(levels)),
  },
  extract: {
    secrets: "kept",
    run: (key, container = null, more = []) => flatten([key, more], 1).reduce(memberOf, container),
  },
  subelements: {
    secrets: "kept",
    parameters: ["subelements", "skip_missing"],
    run: (input, path, skipsMissing) =>
      (isMap(input) ? Object.values(input) : asList(input))
        .filter((item) => !skipsMissing || Object.hasOwn(asMap(item), String(path).replace(/\..*/, "")))
        .flatMap((item) => asList(attributeOf(item, path)).map((element) => [item, element])),
  },
  zip: {
    secrets: "kept",
    apply(input, others) {
      const lists = [input, ...others].map((list) => asList(list));
      return Array.from({ length: Math.min(...lists.map(({ length }) => length)) }, (_, index) =>
        lists.map((list) => list[index] ?? null),
      );
    },
  },
  product: {
    secrets: "kept",
    apply(input, others) {
      const lists = [input, ...others].map((list) => asList(list));
      if (lists.reduce((count, { length }) => count * length, 1) > MAX_COMBINATIONS)
        throw limitError("produces too many combinations");
      return lists.reduce<TemplateValue[][]>(
        (rows, list) => rows.flatMap((row) => list.map((item) => [...row, item])),
        [[]],
      );
    },
  },
  union: { run: (input, other) => distinct([...asList(input), ...asList(other)]) },
  intersect: { run: (input, other) => distinct(asList(input)).filter(memberTest(other, true)) },
  difference: { run: (input, other) => distinct(asList(input)).filter(memberTest(other, false)) },
};

export function memberTest(list: TemplateValue | undefined, expected: boolean): (item: TemplateValue) => boolean {
  const members = new Set(asList(list).map((item) => stableJson(item)));
  return (item) => members.has(stableJson(item)) === expected;
}

function distinct(list: readonly TemplateValue[]): TemplateValue[] {
  return [...new Map(list.map((item) => [stableJson(item), item])).values()];
}

function memberOf(container: TemplateValue, key: TemplateValue): TemplateValue {
  const members = isList(container) ? container : asMap(container);
  if (!Object.hasOwn(members, String(key))) throw typeError(`an item has no key ${key}`);
  return (members as TemplateValueMap)[String(key)] ?? null;
}

function attributeOf(item: TemplateValue, path: TemplateValue = null): TemplateValue {
  return path === null ? item : String(path).split(".").reduce(memberOf, item);
}

function indexOf(input: TemplateValue, item: TemplateValue = null): number {
  const index =
    typeof input === "string" ? input.indexOf(String(item)) : asList(input).findIndex(memberTest([item], true));
  if (index === -1) throw typeError("index() did not find the item");
  return index;
}

function join(input: TemplateValue, separator: TemplateValue = "", attribute: TemplateValue = null): string {
  const limited = createOutputSizeGuard();
  return asList(input)
    .map((item, index) => limited(`${index === 0 ? "" : separator}${pythonText(attributeOf(item, attribute))}`))
    .join("");
}

function sum(input: TemplateValue, attribute: TemplateValue = null, start: TemplateValue = 0): TemplateValue {
  const terms = [start, ...asList(input).map((item) => attributeOf(item, attribute))];
  return isList(start)
    ? terms.flatMap((term) => asList(term))
    : terms.reduce<number>((total, term) => total + asNumber(term), 0);
}

function dictsort(
  input: TemplateValue,
  isCaseSensitive: TemplateValue = false,
  by: TemplateValue = "key",
  reverse: TemplateValue = false,
): TemplateValue {
  const sortKey = ([key, value]: [string, TemplateValue]): TemplateValue => {
    const chosen = by === "value" ? value : key;
    return typeof chosen === "string" && !isCaseSensitive ? chosen.toLowerCase() : chosen;
  };
  return Object.entries(asMap(input)).sort(
    (a, b) => compareTemplateValues(sortKey(a), sortKey(b)) * (reverse ? -1 : 1),
  );
}

function combine(base: TemplateValueMap, other: TemplateValueMap, isRecursive: boolean): TemplateValueMap {
  const merged = Object.entries(other).map(([key, value]) => {
    const before = base[key];
    return [key, isRecursive && isMap(before) && isMap(value) ? combine(before, value, true) : value];
  });
  return { ...base, ...Object.fromEntries(merged) };
}

function flatten(list: readonly TemplateValue[], levels: number): TemplateValue[] {
  return list.flatMap((item) => (item === null ? [] : isList(item) && levels > 0 ? flatten(item, levels - 1) : [item]));
}
