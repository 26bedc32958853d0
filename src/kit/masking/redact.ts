import { multiSearch, type Span } from "./multi-search.ts";
import { normalizeSecretForms, secretForms } from "./secret-forms.ts";
import { applyDecoding, type Decoding, ESCAPES, toDecodedText, utf8Bytes } from "./secret-readings.ts";

/** Masks secrets in a text in linear time. Words in `names` are left intact even if they contain a secret. */
export type Redactor = (text: string, names?: ReadonlySet<string>) => string;

/**
 * Match the characters that quoting, wrapping and indenting can insert into a secret. The second pattern also
 * matches escaped line ends and tabs.
 */
const NOISES = [/[ \t\r\n'"\\]/g, /\\[nrt]|[ \t\r\n'"\\]/g] as const;

/**
 * Builds a redactor that masks each secret of four or more characters, and each line of a multi-line secret. It also
 * finds base64, URL-encoded, escaped, quoted and wrapped forms, and errs towards masking too much.
 */
export function redactor(secrets: Iterable<string>): Redactor {
  const known = [...secrets];
  const forms = known.flatMap(secretForms);
  if (forms.length === 0) return (text) => text;
  const search = multiSearch(forms);
  const compact = NOISES.map((noise) => ({
    decoding: { pattern: noise, replacement: () => "" },
    search: multiSearch(normalizeSecretForms(forms, noise)),
  }));
  const mask = maskFor(known);
  return (text, names = NO_NAMES) => {
    const bytes = utf8Bytes(text);
    const spans = [
      locate(search(bytes), text, null),
      ...ESCAPES.map((decoding) => {
        const decoded = bytes.replace(decoding.pattern, decoding.replacement);
        return decoded === bytes ? [] : locate(search(decoded), text, decoding);
      }),
      ...compact.map((one) => locate(one.search(bytes.replace(one.decoding.pattern, "")), text, one.decoding)),
    ];
    const hidden = spans.flat().filter((span) => names.size === 0 || !isInName(text, span, names));
    return masked(text, hidden, mask);
  };
}

const NO_NAMES: ReadonlySet<string> = new Set();
const NAME_LIMIT = 128;

/** Returns true if the match is inside a word listed in `names`. Text after `=` is always treated as a value. */
function isInName(text: string, { start, end }: Span, names: ReadonlySet<string>): boolean {
  const isPart = (index: number) => /[\w.-]/.test(text[index] ?? "");
  let [from, to] = [start, end];
  while (start - from < NAME_LIMIT && isPart(from - 1)) from--;
  while (to - end < NAME_LIMIT && isPart(to)) to++;
  while (to > end && !/\w/.test(text[to - 1] ?? "")) to--;
  return text[from - 1] !== "=" && names.has(text.slice(from, to));
}

/** Chooses a mask from a character that occurs in no secret, so that masking can never form a secret. */
function maskFor(secrets: readonly string[]): string {
  const used = new Set(secrets.flatMap((secret) => [...secret]));
  let character = "*";
  for (let code = 0x2580; used.has(character); code++) character = String.fromCodePoint(code);
  return character.repeat(3);
}

/** Maps matches in the decoded bytes back to the text. That is slow, and most texts have none. */
function locate(matches: readonly Span[], text: string, decoding: Decoding | null): Span[] {
  if (matches.length === 0) return [];
  const plain = toDecodedText(text);
  const reading = decoding === null ? plain : applyDecoding(plain, decoding);
  return matches.map(({ start, end }) => ({
    start: reading.start[start] ?? 0,
    end: reading.end[end - 1] ?? 0,
  }));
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
