import { typeError } from "../template-error.ts";
import { isList, isMap, pythonText, type TemplateValue, type TemplateValueMap } from "../value.ts";
import { asList, asMap, asNumber, asWidth, createOutputSizeGuard, type FunctionTable } from "./signature.ts";

const COMMENT_STYLES: Readonly<Record<string, TemplateValueMap>> = {
  plain: { decoration: "# " },
  erlang: { decoration: "% " },
  c: { decoration: "// " },
  cblock: { beginning: "/*", decoration: " * ", end: " */" },
  xml: { beginning: "<!--", decoration: " - ", end: "-->" },
};
const HTML: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&#34;", "'": "&#39;" };
const escapeHtml = {
  run: (input: TemplateValue): string => pythonText(input).replace(/[&<>"']/g, (mark) => HTML[mark] ?? mark),
};

export const TEXT_FUNCTIONS: FunctionTable = {
  string: { run: pythonText },
  safe: { secrets: "kept", run: (input) => input },
  escape: escapeHtml,
  e: escapeHtml,
  title: {
    run: (input) =>
      pythonText(input)
        .toLowerCase()
        .replace(/(?<=^|[-\s({[<])./g, (letter) => letter.toUpperCase()),
  },
  trim: { secrets: "deferred", parameters: ["chars"], run: trim },
  indent: { secrets: "deferred", parameters: ["width", "first", "blank"], run: indent },
  replace: { parameters: ["old", "new", "count"], run: replace },
  split: { parameters: ["sep", "maxsplit"], run: split },
  comment: {
    apply: (input, [style], named) =>
      comment(pythonText(input), { ...asMap(COMMENT_STYLES[String(style ?? named.style ?? "plain")]), ...named }),
  },
  format: { apply: (input, args, named) => percentFormat(pythonText(input), args, named) },
  ".format": { apply: (input, args, named) => braceFormat(pythonText(input), args, named) },
  ".ljust": { run: (input, width, fill = " ") => pythonText(input).padEnd(asWidth(width), String(fill)) },
  ".rjust": { run: (input, width, fill = " ") => pythonText(input).padStart(asWidth(width), String(fill)) },
  ".zfill": { run: (input, width) => pythonText(input).padStart(asWidth(width), "0") },
  ".title": { run: (input) => pythonText(input).replace(/(\p{Cased})(\p{Cased}*)/gu, capitalize) },
  ".split": { parameters: ["sep", "maxsplit"], run: split },
  _percent: { run: percent },
  basename: { run: (input) => pythonText(input).replace(/^.*\//s, "") },
  dirname: {
    run: (input) =>
      pythonText(input)
        .replace(/[^/]*$/, "")
        .replace(/(?<=[^/])\/+$/, ""),
  },
  splitext: { run: (input) => /^(.*[^/.])(\.[^/.]*)$/s.exec(pythonText(input))?.slice(1) ?? [input, ""] },
  path_join: {
    run: (input) =>
      asList(input)
        .map(pythonText)
        .reduce((path, part) => (part.startsWith("/") ? part : `${path.replace(/\/$/, "")}/${part}`)),
  },
};

function capitalize(_word: string, first: string, rest: string): string {
  return first.toUpperCase() + rest.toLowerCase();
}

function trim(input: TemplateValue, chars: TemplateValue = null): string {
  if (chars === null) return pythonText(input).trim();
  const letters = [...pythonText(input)];
  const stays = (letter: string): boolean => !String(chars).includes(letter);
  return letters.slice(Math.max(0, letters.findIndex(stays)), letters.findLastIndex(stays) + 1).join("");
}

function indent(
  input: TemplateValue,
  width: TemplateValue = 4,
  first: TemplateValue = false,
  blank: TemplateValue = false,
): string {
  const prefix = typeof width === "string" ? width : " ".repeat(asWidth(width));
  return pythonText(input)
    .split("\n")
    .map((line, index) => ((index === 0 ? first : blank || line !== "") ? prefix + line : line))
    .join("\n");
}

function replace(
  input: TemplateValue,
  old: TemplateValue = "",
  replacement: TemplateValue = "",
  count: TemplateValue = -1,
): string {
  let replaced = 0;
  const limited = createOutputSizeGuard();
  return pythonText(input).replaceAll(pythonText(old), (found) =>
    asNumber(count) >= 0 && replaced++ >= asNumber(count) ? found : limited(pythonText(replacement)),
  );
}

function split(input: TemplateValue, separator: TemplateValue = null, limit: TemplateValue = -1): TemplateValue {
  const text = separator === null ? pythonText(input).trim() : pythonText(input);
  const parts = separator === null ? (text.match(/\S+/g) ?? []) : text.split(String(separator));
  const count = asNumber(limit);
  if (count < 0 || parts.length <= count) return parts;
  const rest =
    separator === null
      ? text.replace(new RegExp(`^(\\S+\\s+){${count}}`), "")
      : parts.slice(count).join(String(separator));
  return [...parts.slice(0, count), rest];
}

function comment(text: string, options: TemplateValueMap): string {
  const decoration = String(options.decoration);
  const bare = decoration.trimEnd();
  const { beginning = "", end = "", prefix = bare, postfix = bare, prefix_count = 1, postfix_count = 1 } = options;
  const repeated = (line: TemplateValue, count: TemplateValue): TemplateValue[] =>
    Array.from({ length: asWidth(count) }, () => line);

  const lines = text
    .split("\n")
    .map((line, index, all) => (line === "" && index < all.length - 1 ? bare : decoration + line));
  const opening = [beginning, ...repeated(prefix, prefix_count)]
    .filter((line) => line !== "")
    .map((line) => (line === "\n" ? "" : line));
  return [...opening, ...lines, ...repeated(postfix, postfix_count), ...(end === "" ? [] : [end])].join("\n");
}

function percent(left: TemplateValue, right: TemplateValue = null): TemplateValue {
  if (typeof left === "string") return percentFormat(left, isList(right) ? right : [right], isMap(right) ? right : {});
  const divisor = asNumber(right);
  if (divisor === 0) throw typeError("division by zero");
  return ((asNumber(left) % divisor) + divisor) % divisor;
}

function percentFormat(format: string, args: readonly TemplateValue[], named: TemplateValueMap): string {
  const left = [...args];
  return format.replace(
    /%(?:\((\w+)\))?(-?)([\d.]*.?)/g,
    (whole, name: string | undefined, minus: string, form: string) =>
      whole === "%%"
        ? "%"
        : formatted(name === undefined ? left.shift() : named[name], `${minus === "" ? ">" : "<"}${form}`),
  );
}

function braceFormat(format: string, args: readonly TemplateValue[], named: TemplateValueMap): string {
  const left = [...args];
  return format.replace(/\{\{|\}\}|\{([^:}]*):?([^}]*)\}/g, (whole, name: string | undefined, form: string) => {
    if (name === undefined) return whole.slice(1);
    return formatted(name === "" ? left.shift() : /^\d/.test(name) ? args[Number(name)] : named[name], form);
  });
}

const RADIX: Readonly<Record<string, number>> = { d: 10, i: 10, x: 16, X: 16, o: 8, b: 2 };

function formatted(value: TemplateValue | undefined, form: string): string {
  const [whole, align, zero, width, digits, kind = ""] =
    /^([<>])?(0)?(\d{0,3})(?:\.(\d\d?))?([sdixXobf])?$/.exec(form) ?? [];
  if (whole === undefined) throw typeError(`the format ${form} is not supported`);
  if (value === undefined) throw typeError("the format has more fields than values");

  let text = pythonText(value).slice(0, digits === undefined ? undefined : Number(digits));
  if (kind === "f") text = asNumber(value).toFixed(Number(digits ?? 6));
  if (kind in RADIX) text = Math.trunc(asNumber(value)).toString(RADIX[kind]);
  if (kind === "X") text = text.toUpperCase();

  const isLeft = align === "<" || (align === undefined && typeof value === "string");
  return isLeft
    ? text.padEnd(Number(width))
    : text.padStart(Number(width), zero ?? " ").replace(/^(0+)-/, zero === undefined ? "$&" : "-$1");
}
