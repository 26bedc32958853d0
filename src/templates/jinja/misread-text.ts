import { cached } from "../../kit/cached.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "./value.ts";

// Variables such as `1.5`, `null` and `yes` are text, where Ansible reads a number, none and a boolean. This file finds
// the operations whose result depends on that difference.

/** Texts that an operation treats differently from the values that they spell. */
export interface Misreading {
  readonly texts: readonly string[];
  /** What the template does with them, as in "it is …". */
  readonly use: string;
  /**
   * When the use is a mistake: if `any` text was written without quotes, only if `all` were, or `always`, because
   * nobody means to repeat "1.5".
   */
  readonly unquoted: "any" | "all" | "always";
  /** Set if the use is a mistake even where no variable has the text, as with a label or a part of a longer text. */
  readonly isCertain?: true;
}

const NUMBER = /^[-+]?((\d[\d_]*\.[\d_]*|\.\d+)([eE][-+]\d+)?|[1-9]\d*(_\d+)+)$|^\+[1-9]\d*$|^0x[\da-fA-F]+$/;

export const WHOLE_NUMBER = /^\s*-?\d+\s*$/;

/** Returns the value that YAML 1.1 gives to an unquoted text, or undefined if it is text there too. */
export function spelledValue(text: TemplateValue | undefined): number | boolean | null | undefined {
  if (typeof text !== "string" || text.length > 40) return undefined;
  if (/^(|~|null|Null|NULL)$/.test(text)) return null;
  if (/^([Yy]es|YES|True|TRUE|[Oo]n|ON)$/.test(text)) return true;
  if (/^([Nn]o|NO|False|FALSE|[Oo]ff|OFF)$/.test(text)) return false;
  return NUMBER.test(text) ? Number(text.replaceAll("_", "")) : undefined;
}

const collectionTexts = new WeakMap<object, readonly string[]>();

/**
 * Returns the distinct strings in a value, at any depth, that look like a number, a boolean or null, such as `1.5` or
 * `yes`.
 */
export function ambiguousTexts(value: TemplateValue | undefined): readonly string[] {
  if (typeof value !== "object" || value === null) return spelledValue(value) === undefined ? [] : [String(value)];
  return cached(collectionTexts, value, () => [...new Set(Object.values(value).flatMap(ambiguousTexts))]);
}

function typed(value: TemplateValue): TemplateValue {
  if (isList(value)) return value.map(typed);
  if (isMap(value)) return mapValues(value, typed);
  const spelled = spelledValue(value);
  return spelled === undefined ? value : spelled;
}

type Operands = readonly TemplateValue[];
type Rule = (operands: Operands, named: TemplateValueMap) => readonly Misreading[];
type TextTest = (spelled: TemplateValue, text: string) => boolean;

function misread(
  use: string,
  values: Operands,
  test: TextTest,
  unquoted: Misreading["unquoted"] = "any",
): Misreading[] {
  const texts = values.flatMap((value) =>
    typeof value === "string" && spelledValue(value) !== undefined && test(typed(value), value) ? value : [],
  );
  return texts.length === 0 ? [] : [{ texts, use, unquoted }];
}

const isAny: TextTest = () => true;
const isNone: TextTest = (spelled) => spelled === null;
const isWrittenNone: TextTest = (spelled, text) => spelled === null && text !== "";
const isNumeric = (value: TemplateValue): boolean => ["number", "boolean"].includes(typeof typed(value));
const itemsOf = (value: TemplateValue = null): Operands => (isList(value) ? value : [value]);

function attributes(items: TemplateValue = null, path: TemplateValue = null): Operands {
  const keys = path === null ? [] : String(path).split(".");
  const member = (value: TemplateValue, key: string): TemplateValue =>
    (isList(value) ? value[Number(key)] : isMap(value) ? value[key] : null) ?? null;
  return itemsOf(items).map((item) => keys.reduce(member, item));
}

const truth: Rule = (values) => misread("tested for truth", values, (spelled, text) => !spelled && text !== "");
const printing: Rule = (values) => misread("printed", values, isWrittenNone);

const arithmetic: Rule = (values) => [
  ...misread("used in arithmetic", values, (spelled) => typeof spelled === "number", "always"),
  ...misread("used in arithmetic", values, (spelled, text) => typeof spelled !== "number" && text !== ""),
];

/** A whole number is text only by quotes or by a function. The other operators refuse it, but `*` repeats it. */
const multiplication: Rule = (values, named) => {
  const texts = values.filter((value) => typeof value === "string").filter((text) => WHOLE_NUMBER.test(text));
  if (texts.length === 0) return arithmetic(values, named);
  return [{ texts, use: "multiplied, which repeats it", unquoted: "always", isCertain: true }];
};

const ordering: Rule = (values) => {
  if (!values.every(isNumeric)) return [];
  const sorted = values.toSorted((a, b) => Number(typed(a)) - Number(typed(b)));
  const agrees = sorted.every((value, index) => {
    const next = sorted[index + 1] ?? value;
    if (typeof value !== "string" || typeof next !== "string") return false;
    return value === next || (value < next && typed(value) !== typed(next));
  });
  return agrees ? [] : misread("compared by size", values, isAny);
};

function isEqual(one: TemplateValue, other: TemplateValue): boolean {
  const comparable = (value: TemplateValue): string => stableJson(typeof value === "boolean" ? Number(value) : value);
  return comparable(one) === comparable(other);
}

function membership(item: TemplateValue = null, members: Operands = []): readonly Misreading[] {
  if (members.some((member) => isEqual(item, member))) return [];
  return members.flatMap((member) => {
    if (!isEqual(typed(item), typed(member))) return [];
    const texts = ambiguousTexts([item, member]);
    // A comparison with quoted text, as in `version == "1.1"`, is meant as a comparison of texts.
    const unquoted = typeof item === "string" && typeof member === "string" ? "all" : "any";
    return { texts, use: "compared with another value", unquoted } as const;
  });
}

const equality: Rule = ([one, other = null]) => membership(one, [other]);
const inList: Rule = ([item, list]) => (isList(list) ? membership(item, list) : []);

function typeTest(test: TextTest): Rule {
  return (values) => misread("tested for its type", values.slice(0, 1), test);
}

const selection: Rule = ([items, test, ...args]) =>
  itemsOf(items).flatMap((item) => findMisreadings(`is ${test ?? "truthy"}`, [item, ...args], {}));

const FOR_OPERATIONS: readonly (readonly [string, Rule])[] = [
  ["_condition,is truthy,is falsy,ternary", (values) => truth(values.slice(0, 1), {})],
  ["is any,is all", ([items]) => truth(itemsOf(items), {})],
  ["default", ([input = null, , isForFalse], { boolean }) => (isForFalse || boolean ? truth([input], {}) : [])],
  ["{{,~,string,quote,upper,lower,trim", printing],
  ["join", ([items, , path], { attribute }) => printing(attributes(items, path ?? attribute), {})],
  ["length,count,_items", ([input = null]) => misread("used as a list", [input], isWrittenNone)],
  ["flatten", ([items]) => misread("kept by flatten", itemsOf(items), isNone)],
  ["*", multiplication],
  ["/,//,-,**,abs,round,is odd,is even,is divisibleby", arithmetic],
  ["_percent", (values) => (typeof typed(values[0] ?? null) === "string" ? [] : arithmetic(values, {}))],
  ["+", (values) => (values.every(isNumeric) ? arithmetic(values, {}) : [])],
  ["sum", ([items, path], { attribute }) => arithmetic(attributes(items, path ?? attribute), {})],
  [
    "int,float",
    ([input = null, , base], named) =>
      (base ?? named.base) === undefined
        ? misread("converted to a number", [input], (spelled, text) => spelled === true || /[_x]/.test(text))
        : [],
  ],
  ["is lt,is le,is gt,is ge,is <,is <=,is >,is >=,is lessthan,is greaterthan", ordering],
  ["sort,min,max", ([items], { attribute }) => ordering(attributes(items, attribute), {})],
  ["groupby", ([items, path], { attribute }) => ordering(attributes(items, path ?? attribute), {})],
  [
    "dictsort",
    ([map, , order], { by }) => (isMap(map) && (order ?? by) === "value" ? ordering(Object.values(map), {}) : []),
  ],
  ["==,!=,is ==,is !=,is eq,is ne,is equalto,is sameas", equality],
  ["in,not,is in", inList],
  ["is contains,.index", ([list = null, item = null]) => inList([item, list], {})],
  [
    "union,intersect,difference,is subset,is superset",
    ([items, others = null]) => itemsOf(items).flatMap((item) => inList([item, others], {})),
  ],
  ["is none,is string,is iterable,is sequence", typeTest(isNone)],
  ["is true", typeTest((spelled) => spelled === true)],
  ["is false", typeTest((spelled) => spelled === false)],
  ["is boolean", typeTest((spelled) => typeof spelled === "boolean")],
  ["is number", typeTest(isNumeric)],
  ["is float", typeTest((spelled) => typeof spelled === "number")],
  ["select,reject", selection],
  ["selectattr,rejectattr", ([items, path, ...test]) => selection([attributes(items, path), ...test], {})],
  [
    "to_json,to_nice_json,tojson,to_yaml,to_nice_yaml",
    ([input]) => misread("written as JSON or YAML", ambiguousTexts(input), isAny),
  ],
];

const RULES = new Map(FOR_OPERATIONS.flatMap(([names, rule]) => names.split(",").map((name) => [name, rule] as const)));

/** Returns whether `findMisreadings` can find anything in an operator, a filter or a test, which is named `is NAME`. */
export function canMisread(operation: string): boolean {
  return RULES.has(operation);
}

export function findMisreadings(operation: string, operands: Operands, named: TemplateValueMap): readonly Misreading[] {
  return RULES.get(operation)?.(operands, named) ?? [];
}
