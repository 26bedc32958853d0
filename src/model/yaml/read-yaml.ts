import { Composer, type Document } from "yaml";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { MAX_DEPTH, MAX_YAML_SIZE } from "../../kit/yaml-text.ts";
import type { FileContent } from "../file-content.ts";
import { LEXICAL_ADVICE, syntaxHint, VALUE_ADVICE } from "./advice.ts";
import { expandAliases } from "./aliases.ts";
import { COMPOSE_OPTIONS } from "./compose.ts";
import { decodeText } from "./decode-text.ts";
import {
  createOffsetFinder,
  createPositionFinder,
  type TextPosition,
  type YamlPath,
  yamlPathAtOffset,
} from "./place.ts";
import { type LexicalFinding, MAX_OCCURRENCES, tokenizeYaml, type YamlTokens } from "./tokens.ts";
import { type YamlValue, yamlTreeToValue } from "./values.ts";

/** A parsed YAML file that can map key paths back to positions. */
export interface YamlSource {
  readonly file: string;
  readonly text: string;
  /** The parsed content, whose root is always a map. */
  readonly value: { readonly [key: string]: YamlValue };
  /** Returns the position of a key or value, or of its nearest ancestor if it is missing. */
  locate(path: YamlPath, part: "key" | "value"): TextPosition;
}

export interface YamlParseResult {
  /** The parsed file, or null if parsing failed and schema validation must be skipped. */
  readonly source: YamlSource | null;
  readonly diagnostics: readonly Diagnostic[];
}

/** The most syntax errors reported for one file. Later errors are usually consequences of the first few. */
const MAX_SYNTAX_ERRORS = 10;

/** The most diagnostics reported for one file, since malicious input could cause one every few bytes. */
const MAX_FINDINGS = 50;

type Problem = Pick<Diagnostic, "code" | "message" | "hint"> & Partial<Pick<Diagnostic, "severity">>;

/** Records a diagnostic. `path` is a function so that it is computed only for diagnostics that are shown. */
type Report = (problem: Problem, offset: number, path: () => YamlPath) => void;

/** Caches parse results by content, so that a file shared by several commits and the working tree is parsed once. */
const readings = new WeakMap<FileContent, { readonly file: string; readonly reading: YamlParseResult }>();

/**
 * Parses a fleet YAML file and returns all its diagnostics. Every scalar stays a string, size and depth are limited,
 * and tags, directives and multiple documents are rejected.
 */
export function readYaml(file: string, content: FileContent): YamlParseResult {
  const known = readings.get(content);
  if (known?.file === file) return known.reading;
  const reading = readYamlUncached(file, content);
  readings.set(content, { file, reading });
  return reading;
}

type ValueConversion = (value: YamlSource["value"]) => YamlSource["value"];

const conversions = new WeakMap<FileContent, ValueConversion>();

/** Returns content that reads as converted values. It keeps its text, so that diagnostics name the lines of the real file. */
export function withConvertedValue(content: FileContent, convert: ValueConversion): FileContent {
  // Most files are never hashed.
  const converted = {
    get sha256() {
      return content.sha256;
    },
    get size() {
      return content.size;
    },
    bytes: () => content.bytes(),
  };
  conversions.set(converted, convert);
  return converted;
}

/**
 * A `YamlSource` for a valid file that parses the file again on demand, so that no parse result has to stay in memory.
 */
export class LazyYamlSource implements YamlSource {
  readonly file: string;
  readonly content: FileContent;

  constructor(file: string, content: FileContent) {
    this.file = file;
    this.content = content;
  }

  get text(): string {
    return this.#source().text;
  }

  get value(): YamlSource["value"] {
    return this.#source().value;
  }

  locate(path: YamlPath, part: "key" | "value"): TextPosition {
    return this.#source().locate(path, part);
  }

  #source(): YamlSource {
    const { source } = readYaml(this.file, this.content);
    if (source === null) throw new Error(`${this.file} was read before and cannot be read now`);
    return source;
  }
}

/** Parses a fleet YAML file like `readYaml`, but without caching the result. */
export function readYamlUncached(file: string, content: FileContent): YamlParseResult {
  const diagnostics: Diagnostic[] = [];
  const decoded = decodeText(file, content, MAX_YAML_SIZE);
  diagnostics.push(...decoded.diagnostics);
  if (decoded.text === null) return { source: null, diagnostics };

  const text = decoded.text;
  const place = createPositionFinder(text);
  let left = 0;
  const report: Report = (problem, offset, path) => {
    if (diagnostics.length < MAX_FINDINGS)
      diagnostics.push({ severity: "error", ...problem, file, ...place(offset), key: path().join(".") });
    else left++;
  };

  const value = compose(text, place, tokenizeYaml(text), report);
  if (left > 0) diagnostics.push(moreFindings(file, left));
  if (value === null) return { source: null, diagnostics: findCommonCause(file, text) ?? diagnostics };

  const offset = createOffsetFinder(text);
  const convert = conversions.get(content);
  const read = convert === undefined ? value : convert(value);
  return { source: { file, text, value: read, locate: (path, part) => place(offset(path, part)) }, diagnostics };
}

/** Mistakes in the whole file, of which the parser reports only the consequences. */
const COMMON_CAUSES = [
  {
    pattern: /\r(?!\n)/,
    message: "the lines end in CR without LF, which YAML does not read as a line end",
    hint: "Save the file with LF line ends.",
  },
  {
    pattern: /^(```|~~~)/m,
    message: "this line is the fence of a Markdown code block",
    hint: "Delete the fences, and any text outside them.",
  },
] as const;

function findCommonCause(file: string, text: string): readonly Diagnostic[] | null {
  for (const { pattern, message, hint } of COMMON_CAUSES) {
    const offset = text.search(pattern);
    if (offset !== -1)
      return [
        { code: "yaml-syntax", severity: "error", file, ...createPositionFinder(text)(offset), key: "", message, hint },
      ];
  }
  return null;
}

function moreFindings(file: string, left: number): Diagnostic {
  const message = `${left} more problems in this file are not shown`;
  const hint = "Fix the ones above first.";
  return { code: "more-findings", severity: "error", file, line: 1, column: 1, key: "", message, hint };
}

const ROOT = (): YamlPath => [];

function compose(
  text: string,
  place: (offset: number) => TextPosition,
  tokens: YamlTokens,
  report: Report,
): YamlSource["value"] | null {
  if (tokens.tooDeepAt !== null) {
    const message = `lists and maps are nested more than ${MAX_DEPTH} deep`;
    report({ code: "too-deep", message, hint: "Flatten the file." }, tokens.tooDeepAt, ROOT);
    return null;
  }

  const { excessive } = tokens;
  if (excessive?.kind === "anchor" || excessive?.kind === "alias") {
    const what = excessive.kind === "anchor" ? "anchors" : "aliases";
    const message = `the file has more than ${MAX_OCCURRENCES[excessive.kind]} ${what}`;
    report({ code: "yaml-alias", message, hint: "Use variables and for_each instead." }, excessive.offset, ROOT);
    return null;
  }

  const [document, second] = new Composer(COMPOSE_OPTIONS).compose(tokens.tokens, true, text.length);
  if (document === undefined) throw new Error("the composer gave no document although it was told to");

  const conflictAt = document.errors.length === 0 ? -1 : text.search(/^<{7} /m);
  if (conflictAt !== -1) {
    const hint = "Keep the lines that you want, and delete the conflict markers.";
    report({ code: "yaml-syntax", message: "the file has an unresolved merge conflict", hint }, conflictAt, ROOT);
    return null;
  }

  const broken = reportSyntax(text, place, document, report);
  const { unresolved, intended, excessAt } = expandAliases(document.contents);
  const lexical = tokens.findings.filter(({ kind, source, offset }) =>
    kind === "alias" ? unresolved.has(offset) : kind !== "anchor" || !intended.has(source.slice(1)),
  );

  const excess = tokens.whole || broken.size > 0 ? excessAt : (tokens.findings.at(-1)?.offset ?? 0);
  if (excess !== null && (tokens.whole || lexical.length === 0)) {
    const message = "aliases make this file too large or too deep";
    report({ code: "yaml-alias", message, hint: "Use variables and for_each instead." }, excess, ROOT);
    return null;
  }

  reportLexical(document, lexical, broken, report);
  if (second !== undefined) {
    const hint = "Keep one document a file; put the other into a file of its own.";
    report(
      { code: "several-documents", message: "the file holds several YAML documents", hint },
      startOf(second),
      ROOT,
    );
  }

  if (broken.size > 0 || !tokens.whole) return null;
  return rootValue(document, lexical, report);
}

function rootValue(document: Document, lexical: readonly LexicalFinding[], report: Report): YamlSource["value"] | null {
  const { value, findings } = yamlTreeToValue(document.contents);
  if (value === "") {
    const hint = "Write its keys, or delete the file.";
    report({ code: "empty-document", message: "the file is empty", hint }, 0, ROOT);
    return null;
  }

  for (const { code, path, offset } of findings) {
    const { message, ...advice } = VALUE_ADVICE[code];
    report({ ...advice, message: message(String(path.at(-1) ?? "it")) }, offset, () => path);
  }

  if (typeof value === "string" || Array.isArray(value)) {
    const what = typeof value === "string" ? "a single text" : "a list";
    const problem = {
      code: "wrong-type",
      message: `the file must be a map of keys, not ${what}`,
      hint: "Start with key: value lines.",
    };
    report(problem, document.contents?.range?.[0] ?? 0, ROOT);
    return null;
  }

  // An unresolved alias or a dropped key leaves the value incomplete, so schema errors would be misleading.
  if (lexical.some(({ kind }) => kind === "alias") || findings.some(({ code }) => code === "complex-key")) return null;
  return value as YamlSource["value"];
}

/** Reports the parser's errors and warnings, and returns the offsets of the errors. */
function reportSyntax(
  text: string,
  place: (offset: number) => TextPosition,
  document: Document,
  report: Report,
): ReadonlySet<number> {
  const broken = new Set<number>();
  const lines = new Set<number>();
  for (const { code, message, pos } of document.errors) {
    // The token scan reports these problems with more exact positions.
    if (["BAD_ALIAS", "TAG_RESOLVE_FAILED", "MULTIPLE_TAGS"].includes(code)) continue;

    broken.add(pos[0]);
    if (lines.size >= MAX_SYNTAX_ERRORS) continue;

    const { line, column } = place(pos[0]);
    if (lines.has(line)) continue;

    lines.add(line);
    const [words = ""] = text.slice(pos[0] - column + 1, pos[0] + 1000).split("\n", 1);
    const problem = { code: "yaml-syntax", message: `not YAML: ${message}`, hint: syntaxHint(code, words) };
    report(problem, pos[0], () => yamlPathAtOffset(document.contents, pos[0], "outside"));
  }

  for (const { code, message, pos } of document.warnings) {
    if (code === "TAG_RESOLVE_FAILED" || code === "BAD_ALIAS" || code === "BAD_DIRECTIVE") continue;
    const hint = "Fix the syntax or quote the value.";
    report({ code: "yaml-warning", message, hint }, pos[0], () =>
      yamlPathAtOffset(document.contents, pos[0], "outside"),
    );
  }
  return broken;
}

function reportLexical(
  document: Document,
  findings: readonly LexicalFinding[],
  broken: ReadonlySet<number>,
  report: Report,
): void {
  for (const { kind, source, offset } of findings) {
    if (broken.has(offset)) continue;
    const { message, ...advice } = LEXICAL_ADVICE[kind];
    report({ ...advice, message: message(source) }, offset, () =>
      yamlPathAtOffset(document.contents, offset, "inside"),
    );
  }
}

function startOf(document: Document): number {
  return document.contents?.range?.[0] ?? document.range?.[0] ?? 0;
}
