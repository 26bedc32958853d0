import { type Interpolation, interpolate, type VariableLookup } from "./interpolate.ts";

/** A part of a text, by its offsets. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** An assignment. Its span is the value as it is written, without its quotes. */
export interface DotenvEntry extends Span {
  readonly name: string;
  /** Null for a name alone, which passes a variable on. */
  readonly quote: "" | "'" | '"' | null;
}

export interface Dotenv {
  readonly entries: readonly DotenvEntry[];
  readonly comments: readonly Span[];
}

const SPACE = /\s*/y;
const COMMENT = /#.*/y;
const NAME = /(?:export[ \t]+)?([\w.[\]-]+)[ \t]*(?:([=:])[ \t]*|(?=\r?\n|$))/y;
const QUOTED = /"(?:[^"\\]|\\[\s\S])*"|'(?:[^'\\]|\\[\s\S])*'/y;
const REST_OF_LINE = /[^\n]*/y;

/** Parses `.env` or an `env_file` as Compose does. Returns the number of a line that it cannot read instead. */
export function parseDotenv(text: string): Dotenv | number {
  const entries: DotenvEntry[] = [];
  const comments: Span[] = [];
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    at += match?.[0].length ?? 0;
    return match;
  };

  const line = (): number => text.slice(0, at).split("\n").length;
  for (take(SPACE); at < text.length; take(SPACE)) {
    const before = at;
    if (take(COMMENT) !== null) {
      comments.push({ start: before, end: at });
      continue;
    }

    const [, name, sign] = take(NAME) ?? [];
    if (name === undefined) return line();

    const start = at;
    const first = text[at];
    if (sign === undefined) entries.push({ name, start, end: start, quote: null });
    else if (first === '"' || first === "'") {
      if (take(QUOTED) === null) return line();
      entries.push({ name, start: start + 1, end: at - 1, quote: first });
    } else {
      const [value = ""] = (take(REST_OF_LINE)?.[0] ?? "").split(" #", 1);
      at = start + value.trimEnd().length;
      entries.push({ name, start, end: at, quote: "" });
    }
  }
  return { entries, comments };
}

/** Parses an `env_file` with `format: raw`, whose values have no quotes, comments or references. */
export function parseRawVariables(text: string): Dotenv {
  const spanOf = ({ 0: line, index }: RegExpExecArray): Span => ({ start: index, end: index + line.length });
  const entries = Array.from(text.matchAll(/^[ \t]*([^\s#=]+)=(.*)/gm), (match): DotenvEntry => {
    const { end } = spanOf(match);
    const [, name = "", value = ""] = match;
    return { name, start: end - value.length, end, quote: "'" };
  });
  return { entries, comments: Array.from(text.matchAll(/(?<=^[ \t]{0,99})#.*/gm), spanOf) };
}

/** An assignment with its value. */
export interface DotenvValue extends Interpolation {
  readonly name: string;
  readonly start: number;
}

/** Each line can double a value. Beyond this many characters, further lines count as malformed. */
const MAX_TOTAL_LENGTH = 2 * 1024 * 1024;

/** Evaluates the assignments in order. `outer` wins over the file's own variables in references. */
export function evaluateAssignments(text: string, { entries }: Dotenv, outer: VariableLookup): readonly DotenvValue[] {
  const values = new Map<string, string>();
  const lookUp: VariableLookup = (name) => outer(name) ?? values.get(name);
  const assigned = entries.filter(({ name, quote }) => quote !== null || outer(name) !== undefined);

  let length = 0;
  return assigned.map(({ name, start, end, quote }) => {
    if (length > MAX_TOTAL_LENGTH) return { name, start, text: "", missing: [], isMalformed: true };
    const value = quote === null ? literalValue(outer(name) ?? "") : decodeValue(text.slice(start, end), quote, lookUp);
    length += value.text.length;
    values.set(name, value.text);
    return { ...value, name, start };
  });
}

/** Returns the variables that a file sets. */
export function evaluateDotenv(text: string, dotenv: Dotenv, outer: VariableLookup): ReadonlyMap<string, string> {
  return new Map(evaluateAssignments(text, dotenv, outer).map((value) => [value.name, value.text]));
}

function literalValue(text: string): Interpolation {
  return { text, missing: [], isMalformed: false };
}

const ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  $: "$$",
  '"': '"',
  "\\": "\\",
};

function decodeValue(written: string, quote: string, lookUp: VariableLookup): Interpolation {
  if (quote === "'")
    return literalValue(written.replace(/\\([\s\S])/g, (all, next: string) => (next === "'" ? next : all)));
  if (quote === "") return interpolate(written, lookUp);
  return interpolate(written.replace(/\\(0\d{0,3}|[\s\S])/g, decodeEscape), lookUp);
}

/** Compose drops the zero of an octal escape that is not valid. */
function decodeEscape(written: string, code: string): string {
  if (/^0[0-3][0-7]{2}$/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
  return code.startsWith("0") ? `\\${code.slice(1)}` : (ESCAPES[code] ?? written);
}
