import { cached } from "../../kit/cached.ts";
import { abbreviateList } from "../../kit/text.ts";
import { spelledValue, WHOLE_NUMBER } from "../../templates/jinja/misread-text.ts";
import { hasJinja, type PlacedMisreading, type Template } from "../../templates/jinja/template.ts";
import { isList, isMap, type TemplateValue } from "../../templates/jinja/value.ts";
import type { ProblemText } from "../problem-at.ts";
import { isQuotedScalar } from "../schema/variables.ts";
import { childOrigin, type SourceOrigin } from "./expansion-error.ts";
import type { TemplateRenderer } from "./renderer.ts";

export const AMBIGUOUS_VALUE = "ambiguous-value";

/** A YAML value as it is written, before rendering. */
export interface WrittenValue {
  readonly value: TemplateValue;
  readonly origin: SourceOrigin;
}

/**
 * Returns the definition of the named variable that applies to this node. If `name` is null, it returns all variable
 * definitions of all nodes.
 */
type Definitions = (name: string | null) => readonly WrittenValue[];

interface TextSource {
  readonly origin: SourceOrigin;
  /** `computed` is a decimal number that a single `{{ … }}` turned into text. */
  readonly form: "plain" | "quoted" | "computed";
}

/** Traces a text that a template misreads back to the YAML values from which it can come. */
export class TextTracer {
  readonly #definitions: Definitions;
  readonly #renderer: TemplateRenderer;
  readonly #found = new Map<Template, Map<string, readonly TextSource[]>>();

  constructor(definitions: Definitions, renderer: TemplateRenderer) {
    this.#definitions = definitions;
    this.#renderer = renderer;
  }

  /** Names the variable and the fix, or returns null if the text was meant as text. */
  explain(misreading: PlacedMisreading, template: Template, at: SourceOrigin): Omit<ProblemText, "code"> | null {
    const { texts, use, unquoted } = misreading;
    const traced = texts.map((text) => ({
      text,
      sources: this.#sources(text, template, at).filter(({ form }) => form !== "quoted" || unquoted === "always"),
    }));
    if (unquoted === "all" && traced.some(({ sources }) => sources.length === 0)) return null;

    const { text = "", sources = [] } = traced.find((trace) => trace.sources.length > 0) ?? {};
    const [first] = sources;
    if (first === undefined && misreading.isCertain)
      return { message: `the text "${texts[0]}" is not a number, and is ${use}`, hint: "Convert it with | int." };
    if (first === undefined) return null;

    const { source, path } = first.origin;
    const names = abbreviateList([...new Set(sources.map(({ origin }) => nameOf(origin)))]);
    const place = `${source.file}:${source.locate(path, "value").line}`;
    return {
      message: `${names} (${place}) is the text "${text}", not ${kindOf(text)}, and is ${use}`,
      hint: fixFor(text, first.form, unquoted === "always"),
    };
  }

  #sources(text: string, template: Template, at: SourceOrigin): readonly TextSource[] {
    const known = cached(this.#found, template, () => new Map());
    return cached(known, `${at.source.file} ${at.path.join(".")} ${text}`, () => {
      const seen = new Set([template]);
      return this.#readBy(template, at).flatMap((written) => this.#search(text, written, seen));
    });
  }

  #search(text: string, { value, origin }: WrittenValue, seen: Set<Template>): readonly TextSource[] {
    if (typeof value === "object" && value !== null)
      return Object.keys(value).flatMap((key) => this.#search(text, narrow({ value, origin }, [key]), seen));
    if (value === text)
      return [{ origin, form: isQuotedScalar(text, origin.source, origin.path) ? "quoted" : "plain" }];
    const inner = typeof value === "string" && hasJinja(value) ? this.#renderer.renderedValue(value) : undefined;
    if (inner === undefined || seen.has(inner)) return [];
    seen.add(inner);
    if (this.#renderer.gaveDecimal(inner, text)) return [{ origin, form: "computed" }];
    return this.#readBy(inner, origin).flatMap((written) => this.#search(text, written, seen));
  }

  #readBy({ reads }: Template, at: SourceOrigin): readonly WrittenValue[] {
    return reads.flatMap((read) => {
      if (read[0] === "nodes") return this.#definitions(null);
      if (read[0] === "item") {
        const file = { value: at.source.value, origin: { source: at.source, path: [] } };
        return at.path[0] === "resources" ? narrow(file, ["resources", String(at.path[1]), "for_each"]) : [];
      }
      const path = read[0] === "node" ? read.slice(1) : read;
      if (read[0] === "node" && path.length > 0 && path[0] !== "vars") return [];
      const [name = null, ...keys] = path[0] === "vars" ? path.slice(1) : path;
      return this.#definitions(name).map((written) => narrow(written, keys));
    });
  }
}

/** Follows `keys` into a value as far as it is written out. */
function narrow({ value, origin }: WrittenValue, [key, ...rest]: readonly string[]): WrittenValue {
  if (key === undefined) return { value, origin };
  if (isList(value) && /^\d+$/.test(key))
    return narrow({ value: value[Number(key)] ?? null, origin: childOrigin(origin, Number(key)) }, rest);
  return isMap(value)
    ? narrow({ value: value[key] ?? null, origin: childOrigin(origin, key) }, rest)
    : { value, origin };
}

function nameOf({ path }: SourceOrigin): string {
  return path.slice(path[0] === "vars" ? 1 : 2).join(".");
}

function kindOf(text: string): string {
  if (WHOLE_NUMBER.test(text)) return "a number";
  const value = spelledValue(text);
  return value === null ? "none" : `a ${typeof value}`;
}

function fixFor(text: string, form: TextSource["form"], isArithmetic: boolean): string {
  if (WHOLE_NUMBER.test(text)) return `Write ${Number(text)} without quotes, or add | int where it is used.`;

  const value = spelledValue(text);
  const keep = isArithmetic ? "Join texts with ~." : `If you mean text, write "${text}" in quotes.`;
  if (value === null) return `Write "{{ none }}" as the value. ${keep}`;
  if (typeof value === "boolean") return `Write ${value} as the value. ${keep}`;
  if (form === "computed") return "End the value's expression with | number, or add | float where it is used.";
  if (!text.includes(".")) return `Write ${value} as the value. ${keep}`;
  return `Add | float where it is used, or write "{{ ${value} | number }}" as the value. ${keep}`;
}
