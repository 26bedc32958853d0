import { isList, isMap, type TemplateValue } from "../../../templates/jinja/value.ts";
import { replaceOutputTags, wholeExpression } from "./jinja-tags.ts";
import { renameTemplateVariables } from "./rewrite-names.ts";
import { containsJinja, parenthesize } from "./values.ts";

/** The untranslated values that a variable can have. `isItem` means that it is an item of these values. */
export type VariableDefinitions = (name: string) => {
  readonly values: readonly TemplateValue[];
  readonly isItem: boolean;
};

/** Matches an expression that ends in a filter which computes a new value, and has no other branch. */
const COMPUTED =
  /^(?!.*\b(?:if|or|and)\b).*\|\s*(?!(?:default|d|ternary|first|last|mandatory|extract)\b)\w+(\([^|]*\))?$/s;

/**
 * Follows variables, keys and loop items to the values that a task's argument can have. The answers may contain too
 * much, so they serve to add a conversion or to refuse a task, and never to choose a value.
 */
export class PossibleResults {
  readonly #definitions: VariableDefinitions;

  constructor(definitions: VariableDefinitions) {
    this.#definitions = definitions;
  }

  /** Returns what a value may evaluate to, together with the expressions that lead there. */
  of(value: TemplateValue): readonly TemplateValue[] {
    return this.#follow(value, (text) => !COMPUTED.test(wholeExpression(text) ?? "|text"), new Set());
  }

  /** Returns the values that may become a part of a text or list. */
  partsOf(value: TemplateValue): readonly TemplateValue[] {
    const follow = (value: TemplateValue): readonly TemplateValue[] => this.#follow(value, () => true, new Set());
    return isList(value) ? value.flatMap(follow) : follow(value).slice(1);
  }

  #follow(value: TemplateValue, isFollowed: (text: string) => boolean, seen: Set<string>): readonly TemplateValue[] {
    if (typeof value !== "string" || !containsJinja(value) || !isFollowed(value)) return [value];

    const found = referencesIn(value).flatMap(({ name, keys }) => {
      if (seen.has(name + keys)) return [];
      seen.add(name + keys);
      const { values, isItem } = this.#definitions(name);
      if (keys === "" && !isItem) return values;
      // The `key` and `value` of an item usually come from `dict2items`.
      const key = /(?:\.|\[["'])(?!(?:key|value)\b)([a-z_][\w-]*)(?:["']\])?$/i.exec(keys)?.[1];
      const members = this.#members(values, new Set());
      return members.flatMap(([own, member]) => (own === key || (key === undefined && (keys || !own)) ? [member] : []));
    });
    return [value, ...found.flatMap((definition) => this.#follow(definition, isFollowed, seen))];
  }

  /** Returns everything below these values and the variables that they read. Items of lists have an empty key. */
  #members(values: readonly TemplateValue[], seen: Set<string>): readonly (readonly [string, TemplateValue])[] {
    return values.flatMap((value) => {
      if (isList(value)) return [...value.map((item) => ["", item] as const), ...this.#members(value, seen)];
      if (isMap(value)) return [...Object.entries(value), ...this.#members(Object.values(value), seen)];
      return (containsJinja(value) ? referencesIn(String(value)) : []).flatMap(({ name }) =>
        seen.has(name) ? [] : this.#members(this.#definitions(name).values, seen.add(name)),
      );
    });
  }
}

function referencesIn(text: string): readonly { readonly name: string; readonly keys: string }[] {
  const references: { name: string; keys: string }[] = [];
  const collect = (name: string, keys: string): string => {
    references.push({ name, keys });
    return name + keys;
  };
  renameTemplateVariables(text, collect, (tag) => tag);
  return references;
}

/** Spells a boolean `True` or `False`, as Ansible does where it needs text. `results` is what the value may be. */
export function withBooleanAsText(value: TemplateValue, results: readonly TemplateValue[]): TemplateValue {
  if (typeof value === "boolean") return value ? "True" : "False";
  if (!results.some(mayBeBoolean)) return value;
  return withExpression(value, (code) => `${code} | string if ${code} is boolean else ${code}`);
}

/** Makes it visible to `mayBeOmitted`, which reads only the expression, that a variable may hold none or `omit`. */
export function withVisibleOmission(value: TemplateValue, results: readonly TemplateValue[]): TemplateValue {
  const mayBeMissing = results.some(
    (result) => result === null || /\b(omit|none)\b/i.test(wholeExpression(result) ?? ""),
  );
  return mayBeMissing ? withExpression(value, (code) => `none if ${code} is none else ${code}`) : value;
}

function withExpression(value: TemplateValue, rewrite: (code: string) => string): TemplateValue {
  if (typeof value !== "string" || wholeExpression(value) === undefined) return value;
  return replaceOutputTags(value, (_tag, code) => `{{ ${rewrite(parenthesize(code))} }}`);
}

export function mayBeBoolean(value: TemplateValue): boolean {
  const code = wholeExpression(value)?.replace(/"[^"]*"|'[^']*'/g, "''");
  if (code === undefined) return typeof value === "boolean";
  const withoutConditions = code.replace(/\bif\b.*?\belse\b|,\s*(boolean=)?true\s*\)/gis, "");
  return /[=!<>]=|[<>]|\b(is|in|not|bool|true|false)\b|\.(starts|ends)with\b/i.test(withoutConditions);
}

export function isComputedNumber(value: TemplateValue): boolean {
  const code = wholeExpression(value)?.replace(/"[^"]*"|'[^']*'/g, "''") ?? "";
  return !mayBeBoolean(value) && /\|\s*(int|length|count|abs|sum)\)*$|[-+*/]\s*\d+\)*$/.test(code);
}
