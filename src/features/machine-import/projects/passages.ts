import { type Document, isAlias, isMap, isScalar, isSeq, parseAllDocuments, Scalar, visit } from "yaml";
import { PARSER_OPTIONS } from "../../../resources/compose/project/compose-file.ts";
import { aliasTargets } from "../../../resources/compose/project/decode-document.ts";
import type { Dotenv, Span } from "../../../resources/compose/project/dotenv.ts";
import { findPasswords, type Reading } from "../secrets/find-passwords.ts";
import { splitWords, type Word } from "../secrets/words.ts";
import { isSensitiveName } from "./harmless-value.ts";

/** A value or comment of a file, without its quotes. */
export interface Passage extends Span {
  /**
   * A `variable` is encrypted unless it is harmless, and `text`, such as a command, if it seems to hold a secret. A
   * `setting`, such as an image or a port, stays as it is because plans read it.
   */
  readonly kind: "text" | "variable" | "setting";
  /** The variable's name, or else the nearest key. */
  readonly name: string;
  readonly isInterpolated: boolean;
}

export function dotenvPassages(text: string, { entries, comments }: Dotenv): readonly Passage[] {
  const values = entries.map(
    ({ name, start, end, quote }): Passage => ({ kind: "variable", name, start, end, isInterpolated: quote !== "'" }),
  );
  return [...values, ...comments.map((comment) => commentPassage(text, comment))];
}

function commentPassage(text: string, { start, end }: Span): Passage {
  const [before, name = ""] = /^[#\s-]*(?:export )?["']?([A-Z][A-Z\d_]+) ?[=:] */.exec(text.slice(start, end)) ?? [];
  return before !== undefined && isSensitiveName(name)
    ? { kind: "variable", name, start: start + before.length, end, isInterpolated: false }
    : { kind: "text", name: "comment", start: start + 1, end, isInterpolated: false };
}

/** The keys whose values reach a program as they are, and that no plan needs. */
const TEXT_KEYS =
  /^(command|entrypoint|test|labels|annotations|options|content|driver_opts|build|post_start|pre_stop|x-.*)$/;
/** The members of these are names that people choose. */
const SECTIONS = /^(services|networks|volumes|configs|secrets)$/;
const VARIABLE_NAME = /^[A-Z][A-Z\d_]+$/;
/** An anchor can be used in several places, of which the later one here decides. */
const KINDS = ["text", "variable", "setting"] as const;

/** Returns the values and comments of a Compose file, or the number of a line that is not valid YAML. */
export function composePassages(text: string): readonly Passage[] | number {
  const documents = [...parseAllDocuments(text, PARSER_OPTIONS)];
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error !== undefined) return text.slice(0, error.pos[0]).split("\n").length;
  const comments = gapsBetweenScalars(text, documents).flatMap(({ start, end }) =>
    Array.from(text.slice(start, end).matchAll(/#.*/g), ({ 0: comment, index }) =>
      commentPassage(text, { start: start + index, end: start + index + comment.length }),
    ),
  );
  return [...documents.flatMap((document) => valuePassages(text, document)), ...comments];
}

interface Place {
  readonly kind: Passage["kind"];
  readonly name: string;
  readonly depth: number;
}

function valuePassages(text: string, document: Document): readonly Passage[] {
  const targets = aliasTargets(document);
  const passages = new Map<Scalar, Passage>();
  const commands: (readonly Scalar[])[] = [];
  const resolve = (written: unknown): unknown => (isAlias(written) ? targets.get(written) : written);
  const scalarsOf = (node: unknown): Scalar[] => (isSeq(node) ? node.items.map(resolve) : [node]).filter(isScalar);
  const visited = { text: new Set<unknown>(), variable: new Set<unknown>(), setting: new Set<unknown>() };

  function walk(written: unknown, place: Place, isItem = false): void {
    const node = resolve(written);
    if (visited[place.kind].has(node)) return;
    visited[place.kind].add(node);
    if (place.kind === "text" && !isItem) commands.push(scalarsOf(node));
    if (isMap(node)) for (const { key, value } of node.items) walk(value, placeBelow(place, String(key)));
    else if (isSeq(node))
      for (const [index, item] of node.items.entries()) walk(item, placeAfter(place, node.items[index - 1]), true);
    else if (isScalar(node)) addPassage(node, scalarPassage(text, node, place, isItem));
  }

  function addPassage(scalar: Scalar, passage: Passage): void {
    const earlier = passages.get(scalar)?.kind ?? "text";
    if (KINDS.indexOf(passage.kind) >= KINDS.indexOf(earlier)) passages.set(scalar, passage);
  }

  walk(document.contents, { kind: "setting", name: "", depth: 0 });
  return [...passages.values(), ...commands.flatMap((scalars) => passwordPassages(text, scalars))];
}

/** The shell in the container computes these words. Compose's own references are judged later, with their defaults. */
const COMMAND: Reading = { isReference: ({ text }) => /^(\$\$([({]|[A-Z_][A-Z\d_]*$)|`)/.test(text), kind: "settings" };

/** The items of a list are judged together, because one item may say that the next is a password. */
function passwordPassages(text: string, command: readonly Scalar[]): readonly Passage[] {
  const words = command.map((scalar): Word => {
    const { start, end } = contentOf(text, scalar);
    return { text: text.slice(start, end), start };
  });
  const isList = words.length > 1;

  return findPasswords(isList ? words : words.flatMap(splitWords), COMMAND).map(({ name, start, text: password }) => ({
    kind: "variable",
    name,
    start,
    end: start + password.length,
    isInterpolated: true,
  }));
}

function placeBelow(place: Place, name: string): Place {
  if (name === "<<") return place;
  const depth = place.depth + 1;
  if (place.kind === "variable") return { kind: "variable", name, depth };
  if (place.depth === 1 && SECTIONS.test(place.name)) return { kind: "setting", name, depth };
  if (name === "environment") return { kind: "variable", name, depth };
  if (place.name === "driver_opts" && name === "device") return { kind: "setting", name, depth };
  if (place.kind === "setting") return { kind: TEXT_KEYS.test(name) ? "text" : "setting", name, depth };
  return { kind: VARIABLE_NAME.test(name) || isSecretKey(name) ? "variable" : "text", name, depth };
}

/** Labels have long names, of which only the end says what the value is. */
function isSecretKey(name: string): boolean {
  return !name.startsWith("x-") && isSensitiveName(name.slice(name.lastIndexOf(".") + 1));
}

/** In a command that is a list, the item after an option such as `--password` is its value. */
function placeAfter(place: Place, previous: unknown): Place {
  const [, option] = /^--?(?!-?no-)([\w-]+)$/.exec(isScalar(previous) ? String(previous.value) : "") ?? [];
  const isValue = place.kind === "text" && option !== undefined && isSensitiveName(option);
  return isValue ? { ...place, kind: "variable", name: `--${option}` } : place;
}

function scalarPassage(text: string, scalar: Scalar, { kind, name }: Place, isItem: boolean): Passage {
  const { start, end } = contentOf(text, scalar);
  const whole = { kind, name, start, end, isInterpolated: true };
  if (!isItem || kind === "setting" || name.startsWith("--")) return whole;

  const [assignment, assigned = ""] = /^([^\s=]+)=/.exec(text.slice(start, end)) ?? [];
  if (assignment === undefined) return { ...whole, kind: "text" };

  const isVariable = kind === "variable" || VARIABLE_NAME.test(assigned) || isSecretKey(assigned);
  const isAssignmentOnly = kind === "variable" || !/\s/.test(text.slice(start, end));
  return isVariable && isAssignmentOnly
    ? { ...whole, kind: "variable", name: assigned, start: start + assignment.length }
    : whole;
}

function contentOf(text: string, { range, type }: Scalar): Span {
  const [start = 0, end = 0] = range ?? [];
  if (type === Scalar.QUOTE_DOUBLE || type === Scalar.QUOTE_SINGLE) return { start: start + 1, end: end - 1 };
  if (type === Scalar.PLAIN) return { start, end };
  const body = text.slice(start, end).replace(/^.*\s*/, "");
  return { start: end - body.length, end: end - body.length + body.trimEnd().length };
}

function gapsBetweenScalars(text: string, documents: readonly Document[]): readonly Span[] {
  const gaps: Span[] = [];
  let at = 0;
  for (const document of documents)
    visit(document, {
      Scalar(_key, scalar: Scalar) {
        const { start, end } = contentOf(text, scalar);
        if (start >= at) gaps.push({ start: at, end: start });
        at = Math.max(at, end);
      },
    });
  return [...gaps, { start: at, end: text.length }];
}
