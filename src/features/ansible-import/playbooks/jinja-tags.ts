import { cached } from "../../../kit/cached.ts";
import { TemplateError } from "../../../templates/jinja/template-error.ts";
import { JinjaTagTokens, type JinjaToken } from "../../../templates/jinja/tokens.ts";

/** A token with its offsets in the text that contains the tag. */
export interface PlacedToken extends JinjaToken {
  readonly start: number;
  readonly end: number;
}

/** A `{{ … }}` or `{% … %}` in a text. */
export interface JinjaTag {
  readonly isOutput: boolean;
  readonly start: number;
  readonly end: number;
  /** The text between the delimiters, without surrounding whitespace. */
  readonly code: string;
  readonly tokens: readonly PlacedToken[];
}

/** A variable is translated again for each task that reads it, so the same texts recur many times. */
const knownTags = new Map<string, readonly JinjaTag[]>();
const MAX_KNOWN_TEXTS = 20_000;

/**
 * Finds the tags of a text with the template engine's lexer, skipping comments and raw blocks. It stops at a tag with a
 * syntax error, which validation reports later.
 */
export function findJinjaTags(text: string): readonly JinjaTag[] {
  if (knownTags.size > MAX_KNOWN_TEXTS) knownTags.clear();
  return cached(knownTags, text, () => readTags(text));
}

function readTags(text: string): readonly JinjaTag[] {
  const tags: JinjaTag[] = [];
  const opening = /\{#.*?#\}|\{%[-+]?\s*raw\s*[-+]?%\}.*?\{%[-+]?\s*endraw\s*[-+]?%\}|(\{[{%][-+]?)/gs;
  for (let found = opening.exec(text); found !== null; found = opening.exec(text)) {
    if (found[1] === undefined) continue;
    const tag = readTag(text, found.index, opening.lastIndex);
    if (tag === null) break;
    tags.push(tag);
    opening.lastIndex = tag.end;
  }
  return tags;
}

function readTag(text: string, start: number, codeStart: number): JinjaTag | null {
  try {
    const cursor = new JinjaTagTokens(text, codeStart, { file: "", line: 1 });
    const tokens: PlacedToken[] = [];
    while (!cursor.isDone) {
      const { kind, text: written, line } = cursor.next();
      const offset = text.indexOf(written, tokens.at(-1)?.end ?? codeStart);
      tokens.push({ kind, text: written, line, start: offset, end: offset + written.length });
    }
    const code = text.slice(tokens[0]?.start ?? 0, tokens.at(-1)?.end ?? 0);
    return { isOutput: text[start + 1] === "{", start, end: cursor.end, code, tokens };
  } catch (error) {
    if (error instanceof TemplateError) return null;
    throw error;
  }
}

export function replaceJinjaTags(text: string, replace: (written: string, tag: JinjaTag) => string): string {
  let result = "";
  let offset = 0;
  for (const tag of findJinjaTags(text)) {
    result += text.slice(offset, tag.start) + replace(text.slice(tag.start, tag.end), tag);
    offset = tag.end;
  }
  return result + text.slice(offset);
}

export function replaceOutputTags(text: string, replace: (written: string, code: string) => string): string {
  return replaceJinjaTags(text, (written, { isOutput, code }) => (isOutput ? replace(written, code) : written));
}

/** Splits a text at its `{{ … }}` tags. Even indexes hold the text between tags, and odd ones the code of a tag. */
export function splitAtOutputTags(text: string): readonly string[] {
  const parts: string[] = [];
  let offset = 0;
  for (const { start, end, code } of findJinjaTags(text).filter(({ isOutput }) => isOutput)) {
    const before = text.slice(offset, start);
    parts.push(text[start + 2] === "-" ? before.trimEnd() : before, code);
    offset = text[end - 3] === "-" ? text.length - text.slice(end).trimStart().length : end;
  }
  return [...parts, text.slice(offset)];
}

/** Returns the code of a text that is exactly one `{{ … }}`, and otherwise undefined. */
export function wholeExpression(value: unknown): string | undefined {
  if (typeof value !== "string" || !value.startsWith("{{")) return undefined;
  const [, code, ...rest] = splitAtOutputTags(value);
  return rest.length === 1 && /^\n?$/.test(rest.join()) ? code : undefined;
}

/** Matches the placeholder that `maskJinjaTags` puts in the place of a tag. */
const MASKED_TAG = /\uE010(\d+)\uE011/g;

/** Replaces each tag with a placeholder, so that patterns for the surrounding text cannot match inside a tag. */
export function maskJinjaTags(text: string): { readonly masked: string; readonly unmask: (part: string) => string } {
  const tags: string[] = [];
  return {
    masked: replaceJinjaTags(text, (written) => `\uE010${tags.push(written) - 1}\uE011`),
    unmask: (part) => part.replace(MASKED_TAG, (whole, index: string) => tags[Number(index)] ?? whole),
  };
}
