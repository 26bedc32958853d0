import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { withPortableSyntax } from "../engine-differences.ts";
import { untranslatable } from "../findings.ts";
import { maskJinjaTags } from "../jinja-tags.ts";
import { containsJinja, withJinjaFilters } from "../values.ts";
import type { ModuleArguments } from "./module.ts";

/** Converts a Python regular expression for use between slashes in Perl, where `$` and `@` would start variables. */
export function perlPattern(args: ModuleArguments, ...names: readonly string[]): string {
  const text = args.text(...names);
  if (containsJinja(text)) untranslatable("the pattern is computed", "Write a line with match.");
  return withPortableSyntax(text).replace(/\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\$(?![|)]|$)|[@/]/gs, (part) => {
    if (part === "\\Z") return "\\z";
    if (part === "$") return "(?:$)";
    return part.replace(/\\.|([$@/])/gs, (match, special) => (special ? `\\${match}` : match));
  });
}

/**
 * Converts a Python replacement string for use between slashes in Perl. As in Python, unknown escapes keep their
 * backslash.
 */
export function perlReplacement(text: string): string {
  const escapes = String.raw`string | replace('\\', '\x5c') | regex_replace('([$@/]|\\(?![1-9nrt]|x5c))', '\\\1') | regex_replace('\\([1-9])', '$' ~ '{\1}')`;
  const { masked, unmask } = maskJinjaTags(text);
  return masked.replace(/\uE010\d+\uE011|\\g<(\w+)>|\\([1-9]\d?)|\\[0afnrt\\]|[\\$@/]/g, (part, name, number) => {
    const group = name ?? number;
    if (group === "0") return "$&";
    if (group !== undefined) return /^\d/.test(group) ? `\${${group}}` : `$+{${group}}`;
    if (unmask(part) !== part) return withJinjaFilters(unmask(part), escapes);
    return part.length === 1 ? `\\${part}` : part;
  });
}

const ATOM = /(\\.|\[(?:\\.|[^\]\\])*\]|\(\?(?:<?[=!]|:|<\w+>)|.)((?:[*+?]|\{[\d,]+\})\??|)/gs;

/**
 * Ansible matches a line together with its line break, and rollcall without it. So the last part of a pattern has to
 * accept the end of the line if it accepts a line break.
 */
function withEndOfLine(pattern: string): string {
  const parts = [...pattern.matchAll(ATOM)].map(([, atom = "", count = ""]) => ({ atom, count }));
  const acceptsBreak = (atom: string): boolean =>
    /^\\[snWD]$/.test(atom) || (/^\[./.test(atom) && /\\[snWD]/.test(atom) !== atom.startsWith("[^"));
  const isLast = (index: number): boolean => {
    const next = parts.slice(index + 1).find(({ atom, count }) => !/^[$()]/.test(atom) && !/^([*?]|\{0)/.test(count));
    return next === undefined || next.atom === "|";
  };

  return parts
    .map(({ atom, count }, index) =>
      acceptsBreak(atom) && /^(\+\??)?$/.test(count) && isLast(index) ? `(?:${atom}${count}|$)` : atom + count,
    )
    .join("");
}

function forLines(pattern: string): string {
  const { masked, unmask } = maskJinjaTags(pattern);
  const forms: Readonly<Record<string, string>> = { "\\A": "^", "(?P<": "(?<" };
  // `\Z` is left for validation to report, because in Ansible it matches only after the line break.
  return unmask(withEndOfLine(withPortableSyntax(masked).replace(/\\.|\(\?P</g, (part) => forms[part] ?? part)));
}

/** Converts an argument with a Python regular expression for a `line` or `block` resource. */
export function translateLinePattern(args: ModuleArguments, ...names: readonly string[]): TemplateValue | undefined {
  const value = args.valueAsText(...names);
  if (typeof value !== "string") return value;
  if (
    containsJinja(value) &&
    args.possibleResults(...names).some((result) => typeof result === "string" && forLines(result) !== result)
  )
    untranslatable("a variable holds a pattern that has another meaning in JavaScript", "Write a line with match.");
  return forLines(value);
}

/** Lets `^` also match after the final line break, as it does in Python, if the pattern can match nothing there. */
export function withFinalLineStart(pattern: string): string {
  const needsText = /^\^(\\[^AbBz]|[\w#;/ ])(?![*?{])[^|]*$/.test(pattern);
  return needsText
    ? pattern
    : pattern.replace(/\\.|\[(?:\\.|[^\]\\])*\]|\^/gs, (part) => (part === "^" ? "(?<![^\\n])" : part));
}
