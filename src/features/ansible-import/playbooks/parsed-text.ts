// Before version 2.19, Ansible parses a rendered text that looks like a list, a map or a boolean.
import { isList, isMap, type TemplateValue } from "../../../templates/jinja/value.ts";
import { untranslatable } from "./findings.ts";
import { findJinjaTags, maskJinjaTags, replaceJinjaTags, wholeExpression } from "./jinja-tags.ts";
import type { PossibleResults } from "./possible-results.ts";
import { containsJinja, mapAnsibleTexts } from "./values.ts";

/** Returns whether a value is a list, a map, or an expression that may evaluate to either. */
export function mayBeCollection(value: TemplateValue): boolean {
  if (typeof value !== "string") return isList(value) || (isMap(value) && !("secret_ref" in value));
  return /^[[{]|\|\s*(combine|items2dict|dict2items|from_json|list)(\([^|]*\))?$/s.test(wholeExpression(value) ?? "");
}

/** Returns whether Ansible takes a text for a list or map after rendering it, and so writes it in another notation. */
export function isParsedByAnsible(text: TemplateValue | undefined): boolean {
  if (typeof text !== "string" || !containsJinja(text)) return false;
  return /^(\{\s*["'].*\}|\[\s*(["'{[]|(\d+|\uE010\d+\uE011)\s*,).*\])\s*$/s.test(
    maskJinjaTags(withoutStatements(text)).masked,
  );
}

/** Returns whether a value is JSON text without Jinja, or the lookup of a JSON file. */
export function mayBeJsonText(value: TemplateValue): boolean {
  if (typeof value !== "string") return false;
  return containsJinja(value)
    ? /\.json(\.j2)?["']\s*\)$/.test(wholeExpression(value) ?? "")
    : /^(\{\s*"|\[\s*["{[])/.test(value);
}

function withoutStatements(text: string): string {
  return text.includes("{%")
    ? replaceJinjaTags(text, (written, { isOutput }) => (isOutput ? written : "")).trim()
    : text;
}

/** Returns whether statements choose or build a value that is not meant as text. */
function buildsValue(text: string, results: PossibleResults): boolean {
  if (!text.includes("{%")) return false;
  const printed = withoutStatements(text);
  if (/^(\s*(True|False))+$|^\[\s*\uE010\d+\uE011\s*,?\s*\]$/.test(maskJinjaTags(printed).masked)) return true;
  if (replaceJinjaTags(printed, () => "").replace(/\[\]|\{\}|\s/g, "") !== "") return false;
  return findJinjaTags(printed).some(({ code }) => {
    const name = /^(?:\w+\.)?(\w+)$/.exec(code)?.[1];
    const isLocalCollection = name !== undefined && new RegExp(String.raw`\b${name}\s*=\s*[[{]`).test(text);
    return isLocalCollection || results.of(`{{ ${code} }}`).some(mayBeCollection);
  });
}

/** Refuses the value of a variable if it would stay text where Ansible makes a list, a map or a boolean of it. */
export function rejectParsedText(name: string, value: TemplateValue, results: PossibleResults): void {
  mapAnsibleTexts(value, (text) =>
    isParsedByAnsible(text) || buildsValue(text, results)
      ? untranslatable(
          `${name} is written as text that Ansible parses`,
          "Write the value as a single {{ … }} expression.",
        )
      : text,
  );
}
