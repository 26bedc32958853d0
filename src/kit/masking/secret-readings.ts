import type { Span } from "./multi-search.ts";

/** A string that grows by single bytes takes 32 times their size, and a call takes only so many arguments. */
const CHUNK_BYTES = 4096;

export function utf8Bytes(text: string): string {
  if (!/[\u0080-\uffff]/.test(text)) return text;
  const encoded = new TextEncoder().encode(text);
  let bytes = "";
  for (let start = 0; start < encoded.length; start += CHUNK_BYTES) {
    bytes += String.fromCharCode(...encoded.subarray(start, start + CHUNK_BYTES));
  }
  return bytes;
}

/** A way to read a text, in which each match of `pattern` stands for other bytes. */
export interface Decoding {
  readonly pattern: RegExp;
  readonly replacement: (match: string) => string;
}

/** Reads a text as `utf8Bytes` does. */
export const UTF8: Decoding = { pattern: /[\u0080-\u{10ffff}]/gu, replacement: utf8Bytes };

const NAMED: Readonly<Record<string, string>> = {
  "&amp;": "&",
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&apos;": "'",
};

const CONTROL_LETTERS: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };

/** The escapes of URLs, of HTML and XML, and of JSON, C, Python and shells. */
export const ESCAPES: readonly Decoding[] = [
  { pattern: /%[0-9A-Fa-f]{2}/g, replacement: decodeHexByte },
  {
    pattern: /&(?:amp|lt|gt|quot|apos|#\d{1,7}|#x[0-9A-Fa-f]{1,6});/g,
    replacement: (match) => NAMED[match] ?? decodeCharacterReference(match),
  },
  { pattern: /(?:\\u[0-9A-Fa-f]{4}){1,2}|\\(?:x[0-9A-Fa-f]{2}|[0-3][0-7]{2}|.)/g, replacement: decodeBackslash },
];

/**
 * Match the characters that quoting, wrapping and indenting can insert into a secret. The second pattern also
 * matches escaped line ends and tabs, and color codes.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character begins a color code
export const NOISES = [/[ \t\r\n'"\\]/g, /\\[nrt]|\u001b\[[\d;]{0,20}m|[ \t\r\n'"\\]/g] as const;

/** Every way in which output is read. A word of base64 or hexadecimal digits is masked whole if it holds a secret. */
export const DECODINGS: readonly Decoding[] = [
  ...ESCAPES,
  ...NOISES.map((pattern) => ({ pattern, replacement: () => "" })),
  { pattern: /(?:[\w+/-]|%2[BFbf]){10,4096}={0,2}/g, replacement: decodeBase64 },
  { pattern: /[0-9A-Fa-f]{16,4096}/g, replacement: decodeHex },
];

function decodeBackslash(match: string): string {
  const code = match.slice(1);
  if (code.length === 1) return CONTROL_LETTERS[code] ?? code;
  if (code.startsWith("u")) return utf8Bytes(JSON.parse(`"${match}"`));
  return code.startsWith("x") ? decodeHexByte(code) : String.fromCharCode(Number.parseInt(code, 8));
}

/** Decodes from each of the first four digits, because the word may have been cut anywhere. */
function decodeBase64(match: string): string {
  const digits = match.replace(/-|%2B/gi, "+").replace(/_|%2F/gi, "/").replaceAll("=", "");
  const decodeFrom = (start: number): string => {
    const hasSpareDigit = (digits.length - start) % 4 === 1;
    return atob(digits.slice(start, hasSpareDigit ? -1 : undefined));
  };
  return decodeFrom(0) + decodeFrom(1) + decodeFrom(2) + decodeFrom(3);
}

function decodeHex(digits: string): string {
  const bytes: number[] = [];
  for (const start of [0, 1]) {
    for (let at = start; at + 2 <= digits.length; at += 2) bytes.push(Number.parseInt(digits.slice(at, at + 2), 16));
  }
  return String.fromCharCode(...bytes);
}

function decodeHexByte(match: string): string {
  return String.fromCharCode(Number.parseInt(match.slice(-2), 16));
}

function decodeCharacterReference(match: string): string {
  const code = Number(`0${match.slice(2, -1)}`);
  return code > 0x10ffff ? match : utf8Bytes(String.fromCodePoint(code));
}

/** Maps spans of a decoded text, which has `decodedLength` bytes, back to the text that it was decoded from. */
export function spansBeforeDecoding(
  spans: readonly Span[],
  text: string,
  { pattern, replacement }: Decoding,
  decodedLength: number,
): Span[] {
  if (spans.length === 0) return [];

  const starts = new Int32Array(decodedLength);
  const ends = new Int32Array(decodedLength);
  let read = 0;

  let written = 0;
  const consume = (length: number, decodedBytes: number): void => {
    for (const limit = written + decodedBytes; written < limit; written++) {
      starts[written] = read;
      ends[written] = read + length;
    }
    read += length;
  };

  for (const { 0: match, index } of text.matchAll(pattern)) {
    while (read < index) consume(1, 1);
    consume(match.length, replacement(match).length);
  }
  while (read < text.length) consume(1, 1);
  return spans.map(({ start, end }) => ({ start: starts[start] ?? 0, end: ends[end - 1] ?? 0 }));
}
