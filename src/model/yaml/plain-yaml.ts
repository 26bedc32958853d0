import { SHELL_KEYS, type YamlValue } from "./values.ts";

/** Matches one word of an unquoted YAML scalar. The scalar ends at `: `, ` #` or the end of the line. */
const WORD = "(?:[^ :]|:(?=[^ ]))*";
const SCALAR = `[A-Za-z0-9_./]${WORD}(?: +(?=[^ #])${WORD})*`;
/** Matches an unquoted scalar inside brackets, restricted to characters that never have a special meaning in YAML. */
const FLOW_SCALAR = "[A-Za-z0-9_./][A-Za-z0-9_./@+=~$%()-]*(?: [A-Za-z0-9_./@+=~$%()-]+)*";
const QUOTED = `"([^"\\\\]*)"|'([^']*)'`;
const KEY = /^([A-Za-z_][A-Za-z0-9_.-]{0,99}):(?: (.*))?$/;
const VALUE = new RegExp(`^(?:${QUOTED}|(${SCALAR}))( +#.*)?$`);
const FLOW = new RegExp(`[ ]*(?:([[\\]{},])|(?:${QUOTED}|(${FLOW_SCALAR}))(:(?= ))?)`, "y");
const FLOW_END = /^ *(?: #.*)?$/;
/**
 * Matches text that the fast parser leaves to the library: document markers, directives, and characters other than
 * ASCII and Western European text.
 */
const UNUSUAL = /[^\n\x20-\x7e\u00a1-\u00ff\u2010-\u2027]|^(?:---|\.\.\.|%)/m;
const MAX_LEVELS = 16;

const NOT_PLAIN = new Error("not plain");

type Items = { [key: string]: YamlValue };

/**
 * Parses the common subset of YAML much faster than the `yaml` package: block maps and lists, single-line flow
 * collections, simple scalars and `|` blocks. Returns undefined for anything else, or anything that needs a diagnostic,
 * so that the package handles it.
 */
export function parseSimpleYaml(text: string): { readonly [key: string]: YamlValue } | undefined {
  if (UNUSUAL.test(text) || !text.endsWith("\n")) return undefined;
  try {
    return new Lines(text.slice(0, -1).split("\n")).root();
  } catch (error) {
    if (error === NOT_PLAIN) return undefined;
    throw error;
  }
}

function notPlain(): never {
  throw NOT_PLAIN;
}

class Lines {
  readonly #lines: readonly string[];
  #at = 0;
  /** The indentation of the current line, or -1 at the end of the file. */
  #indent = -1;
  /** The greatest indentation among the comments directly above the current line, or -1 if there are none. */
  #comment = -1;
  #levels = 0;

  constructor(lines: readonly string[]) {
    this.#lines = lines;
  }

  root(): Items {
    this.#skip();
    if (this.#indent !== 0) notPlain();
    const value = this.#map(0);
    return this.#at < this.#lines.length ? notPlain() : value;
  }

  /** Advances to the next line that is neither empty nor a comment. */
  #skip(): void {
    this.#comment = -1;
    for (; this.#at < this.#lines.length; this.#at++) {
      const line = this.#lines[this.#at] ?? "";
      const indent = indentOf(line);
      if (line[indent] === "#") this.#comment = Math.max(this.#comment, indent);
      if (indent === line.length || line[indent] === "#") continue;
      this.#indent = indent;
      return;
    }
    this.#indent = -1;
  }

  #next(): void {
    this.#at++;
    this.#skip();
  }

  /** Parses a block map. `first` is the text after `- ` if the map is a list item. */
  #map(indent: number, first?: string): Items {
    if (++this.#levels > MAX_LEVELS) notPlain();
    const value: Items = Object.create(null);
    let line = first ?? this.#line(indent);
    do {
      const [, key = notPlain(), rest = ""] = KEY.exec(line) ?? notPlain();
      if (key in value || key === "__proto__") notPlain();
      value[key] = this.#after(rest, indent, key);
      // A deeper line would continue the scalar, which this parser does not support.
      if (this.#indent > indent) notPlain();
      line = this.#line(indent);
    } while (this.#indent === indent);

    this.#levels--;
    return value;
  }

  #list(indent: number): YamlValue[] {
    if (++this.#levels > MAX_LEVELS) notPlain();
    const items: YamlValue[] = [];
    do {
      const line = this.#line(indent);
      if (!line.startsWith("- ") || line[2] === " ") notPlain();
      const rest = line.slice(2);
      items.push(KEY.test(rest) ? this.#map(indent + 2, rest) : this.#after(rest || notPlain(), indent, ""));
      if (this.#indent > indent) notPlain();
    } while (this.#indent === indent);

    this.#levels--;
    return items;
  }

  #line(indent: number): string {
    return this.#lines[this.#at]?.slice(indent) ?? "";
  }

  /** Parses the value after `key:` or `- ` on the current line, and advances to the line after the value. */
  #after(rest: string, indent: number, key: string): YamlValue {
    if (rest === "|") return this.#text(indent);

    this.#next();
    if (rest === "") {
      if (this.#indent > indent) return this.#block(this.#indent);
      // Leave unindented lists and empty shell commands to the full parser.
      const isLeft = SHELL_KEYS.has(key) || (this.#indent === indent && this.#line(indent).startsWith("-"));
      return isLeft ? notPlain() : "";
    }
    if (rest[0] === "[" || rest[0] === "{") return new Flow(rest).whole();

    const [, double, single, plain, comment] = VALUE.exec(rest) ?? notPlain();
    if (plain !== undefined && key === "mode") notPlain();
    // The `yaml` package attaches a following indented comment to the scalar, which leads to a warning for shell
    // commands.
    if (plain !== undefined && SHELL_KEYS.has(key) && (comment !== undefined || this.#comment > indent)) notPlain();
    return double ?? single ?? plain ?? notPlain();
  }

  #block(indent: number): YamlValue {
    return this.#line(indent).startsWith("-") ? this.#list(indent) : this.#map(indent);
  }

  /** Parses a `|` block scalar. */
  #text(indent: number): string {
    const from = ++this.#at;
    const own = indentOf(this.#lines[from] ?? "");
    if (own <= indent || own === this.#lines[from]?.length) notPlain();

    const found: string[] = [];
    for (; this.#at < this.#lines.length; this.#at++) {
      const line = this.#lines[this.#at] ?? "";
      if (line !== "" && indentOf(line) < own) break;
      found.push(line.slice(own));
    }

    // Whitespace-only lines and partly indented lines have special rules, so leave them to the full parser.
    const after = this.#lines[this.#at];
    if (after !== undefined && (indentOf(after) === after.length || indentOf(after) > indent)) notPlain();
    this.#skip();
    while (found.at(-1) === "") found.pop();
    return `${found.join("\n")}\n`;
  }
}

/** Parses a flow collection, such as `[a, b]` or `{ a: b }`, that fits on one line. */
class Flow {
  readonly #text: string;
  #levels = 0;

  constructor(text: string) {
    this.#text = text;
    FLOW.lastIndex = 0;
  }

  whole(): YamlValue {
    const value = this.#value(this.#next(), "");
    return FLOW_END.test(this.#text.slice(FLOW.lastIndex)) ? value : notPlain();
  }

  #next(): RegExpExecArray {
    return FLOW.exec(this.#text) ?? notPlain();
  }

  #value([, sign, double, single, plain, colon]: RegExpExecArray, key: string): YamlValue {
    if (sign === "[" || sign === "{") {
      if (++this.#levels > MAX_LEVELS) notPlain();
      const value = sign === "[" ? this.#list() : this.#map();
      this.#levels--;
      return value;
    }
    if (colon !== undefined || (key === "mode" && plain !== undefined)) notPlain();
    return double ?? single ?? plain ?? notPlain();
  }

  #list(): YamlValue[] {
    const items: YamlValue[] = [];
    this.#each("]", (token) => items.push(this.#value(token, "")));
    return items;
  }

  #map(): Items {
    const map: Items = Object.create(null);
    this.#each("}", ([, , double, single, plain, colon]) => {
      const key = double ?? single ?? plain ?? notPlain();
      if (colon === undefined || key in map || key === "__proto__" || key.length > 100) notPlain();
      map[key] = this.#value(this.#next(), key);
    });
    return map;
  }

  #each(end: "]" | "}", item: (token: RegExpExecArray) => void): void {
    for (let token = this.#next(); token[1] !== end; token = this.#next()) {
      item(token);
      const [, sign] = this.#next();
      if (sign === end) return;
      if (sign !== ",") notPlain();
    }
  }
}

function indentOf(line: string): number {
  let indent = 0;
  while (line.charCodeAt(indent) === 32) indent++;
  return indent;
}
