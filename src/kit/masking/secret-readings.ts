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

/** The escapes of URLs, and of HTML and XML. */
export const ESCAPES: readonly Decoding[] = [
  { pattern: /%[0-9A-Fa-f]{2}/g, replacement: decodeHexByte },
  {
    pattern: /&(?:amp|lt|gt|quot|apos|#\d{1,7}|#x[0-9A-Fa-f]{1,6});/g,
    replacement: (match) => NAMED[match] ?? decodeCharacterReference(match),
  },
];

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
