import { escapeJinjaTags } from "../../../templates/jinja/escape-tags.ts";
import { hasJinja } from "../../../templates/jinja/template.ts";
import type { NodeValues } from "./node-values.ts";
import { parseSimpleTemplate, type SimpleTag } from "./parse-simple-template.ts";

export interface JinjaText {
  readonly text: string;
  /** The variables whose values have Jinja in them. Version 2 copied those as text, so the template has them built in. */
  readonly frozen: readonly string[];
}

/** Returns the Jinja template that gives the same bytes as a simple one. Tags that mean the same stay as they are. */
export function simpleToJinja(template: string, valuesOf: NodeValues): JinjaText {
  const frozen = new Set<string>();
  const convertTag = (tag: SimpleTag): string => {
    if ("quoted" in tag) return convertQuoted(tag);

    const variable = /^(?:node\.)?vars\.(.*)/.exec(tag.name)?.[1];
    const values = variable === undefined ? new Map<string, unknown>() : valuesOf(variable);
    if (variable !== undefined && [...values.values()].some((value) => typeof value === "string" && hasJinja(value))) {
      frozen.add(variable);
      return builtInValues(values);
    }

    const expression = printedAsWritten(pathOf(tag.name), [...values.values()]);
    return expression === tag.name ? tag.written : `{{ ${expression} }}`;
  };

  const { parts } = parseSimpleTemplate(template);
  const text = parts.map((part) => (typeof part === "string" ? escapeJinjaTags(part) : convertTag(part))).join("");
  return { text: protectLayout(text), frozen: [...frozen] };
}

/** Returns the Jinja value that gives exactly this text. */
export function literalToJinja(text: string): string {
  return hasJinja(text) ? protectLayout(escapeJinjaTags(text)) : text;
}

/** Jinja turns a carriage return into a line feed, and reads a first line that starts with `#jinja2:` as its settings. */
function protectLayout(template: string): string {
  const text = template.replace(/^#(?=jinja2:)/, "{{ '#' }}");
  if (!text.includes("\r")) return text;

  // Only a statement reads escapes in every place where a template can be.
  const escaped = text.replace(/(\{*)\r/g, (_, braces: string) => `${braces && `{{ '${braces}' }}`}{{ _cr }}`);
  return `{% set _cr = "\\r" +%}${escaped}`;
}

/** Jinja reads a backslash in quotes as an escape. */
function convertQuoted({ written, quoted }: SimpleTag & { readonly quoted: string }): string {
  if (!quoted.includes("\\")) return written;

  const quote = quoted.includes('"') ? "'" : '"';
  return quoted
    .split("\\")
    .map((piece) => `{{ ${quote}${piece}${quote} }}`)
    .join("\\");
}

/** The key is all that follows its prefix, and may have dots and dashes. */
function pathOf(name: string): string {
  const [, prefix, key] = /^(node\.labels|node\.vars|vars)\.(.*)/.exec(name) ?? [];
  return key === undefined || /^[A-Za-z_]\w*$/.test(key) ? name : `${prefix}['${key}']`;
}

/** Jinja prints a boolean as `True`, and rollcall reports printing `null` unless the template asks for text. */
function printedAsWritten(path: string, values: readonly unknown[]): string {
  const booleans = values.filter((value) => typeof value === "boolean");
  if (booleans.length === values.length && booleans.length > 0) return `${path} | to_json`;
  if (booleans.length > 0) return `${path} | to_json if ${path} is boolean else ${path} | string`;
  return values.some((value) => /^(null|~)$/i.test(String(value))) ? `${path} | string` : path;
}

function builtInValues(values: ReadonlyMap<string, unknown>): string {
  const scalars = [...values].filter(([, value]) => typeof value !== "object");
  const table = Object.fromEntries(scalars.map(([node, value]) => [node, String(value)]));
  return `{% set _written = ${JSON.stringify(table)} +%}{{ _written[node.name] }}`;
}
