import { cached } from "../cached.ts";
import { multiSearch, type Span } from "./multi-search.ts";
import { secretForms } from "./secret-forms.ts";
import { listEncodedTexts, listWholeValues, secretPieces } from "./secret-pieces.ts";
import { DECODINGS, spansBeforeDecoding, UTF8, utf8Bytes } from "./secret-readings.ts";

/** Masks secrets in a text in linear time. Words in `names` are left intact even if they contain a secret. */
export type Redactor = (text: string, names?: ReadonlySet<string>) => string;

/**
 * Builds a redactor that masks each secret, and each piece of one that is not ordinary text, wherever it was cut. It
 * also finds encoded, escaped, quoted and wrapped forms.
 */
export function redactor(secrets: Iterable<string>): Redactor {
  const known = [...secrets].flatMap((secret) => [secret, ...listEncodedTexts(secret)]);
  if (known.length === 0) return (text) => text;

  const search = multiSearch(searchedForms(known));
  const mask = maskFor(known);
  const redact = (text: string, names: ReadonlySet<string>): string => {
    const bytes = utf8Bytes(text);
    const inDecoded = DECODINGS.flatMap((decoding) => {
      const decoded = bytes.replace(decoding.pattern, decoding.replacement);
      return decoded === bytes ? [] : spansBeforeDecoding(search(decoded), bytes, decoding, decoded.length);
    });
    const spans = spansBeforeDecoding([...search(bytes), ...inDecoded], text, UTF8, bytes.length);
    const hidden = spans.filter((span) => names.size === 0 || !isInName(text, span, names));
    return masked(text, hidden, mask);
  };

  // The reports of a run repeat the same paths, modes and digests for every node and visit.
  const results = new Map<string, string>();
  return (text, names = NO_NAMES) => {
    if (names.size > 0 || text.length > MAX_CACHED_LENGTH) return redact(text, names);
    if (results.size >= MAX_CACHED_TEXTS) results.clear();
    return cached(results, text, () => redact(text, names));
  };
}

const MAX_CACHED_LENGTH = 256;
const MAX_CACHED_TEXTS = 50_000;

function* searchedForms(secrets: readonly string[]): Generator<string> {
  for (const secret of secrets) {
    yield* secretPieces(secret);
    for (const value of listWholeValues(secret)) yield* secretForms(value);
  }
}

const NO_NAMES: ReadonlySet<string> = new Set();
const NAME_LIMIT = 128;

/** Returns true if the match is inside a word listed in `names`. Text after `=` is always treated as a value. */
function isInName(text: string, { start, end }: Span, names: ReadonlySet<string>): boolean {
  const isPart = (index: number) => /[\w.-]/.test(text[index] ?? "");
  let from = start;
  let to = end;
  while (start - from < NAME_LIMIT && isPart(from - 1)) from--;
  while (to - end < NAME_LIMIT && isPart(to)) to++;
  while (to > end && !/\w/.test(text[to - 1] ?? "")) to--;
  return text[from - 1] !== "=" && names.has(text.slice(from, to));
}

/** Chooses a mask from a character that occurs in no secret, so that masking can never form a secret. */
function maskFor(secrets: readonly string[]): string {
  const isUsed = (character: string): boolean => secrets.some((secret) => secret.includes(character));
  let character = "*";
  for (let code = 0x2580; isUsed(character); code++) character = String.fromCodePoint(code);
  return character.repeat(3);
}

/** Replaces the spans with the mask, merging spans that overlap or touch. */
function masked(text: string, spans: readonly Span[], mask: string): string {
  let result = "";
  let done = 0;
  for (const { start, end } of [...spans].sort((a, b) => a.start - b.start)) {
    if (end <= done) continue;
    if (start > done || done === 0) result += text.slice(done, start) + mask;
    done = end;
  }
  return result + text.slice(done);
}
