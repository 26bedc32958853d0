/**
 * A decoded view of a text as a UTF-8 byte string. `start` and `end` map each byte back to its range in the original
 * text.
 */
export interface DecodedText {
  readonly bytes: string;
  readonly start: readonly number[];
  readonly end: readonly number[];
}

export function utf8Bytes(text: string): string {
  if (!/[\u0080-\uffff]/.test(text)) return text;
  let bytes = "";
  for (const byte of new TextEncoder().encode(text)) bytes += String.fromCharCode(byte);
  return bytes;
}

/** Converts a text to UTF-8 bytes without any other decoding. */
export function toDecodedText(text: string): DecodedText {
  const draft = new Draft();
  let index = 0;
  for (const character of text) {
    draft.add(character < "\u0080" ? character : utf8Bytes(character), index, index + character.length);
    index += character.length;
  }
  return draft;
}

/** A way to read a byte string, in which each match of `pattern` stands for other bytes. */
export interface Decoding {
  readonly pattern: RegExp;
  readonly replacement: (match: string) => string;
}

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

export function applyDecoding(text: DecodedText, { pattern, replacement }: Decoding): DecodedText {
  const draft = new Draft();
  let done = 0;
  const copyUpTo = (limit: number): void => {
    for (; done < limit; done++) draft.add(text.bytes[done] ?? "", text.start[done] ?? 0, text.end[done] ?? 0);
  };
  for (const { 0: match, index } of text.bytes.matchAll(pattern)) {
    copyUpTo(index);
    done = index + match.length;
    draft.add(replacement(match), text.start[index] ?? 0, text.end[done - 1] ?? 0);
  }
  copyUpTo(text.bytes.length);
  return draft;
}

class Draft implements DecodedText {
  bytes = "";
  readonly start: number[] = [];
  readonly end: number[] = [];

  add(bytes: string, start: number, end: number): void {
    this.bytes += bytes;
    for (let index = 0; index < bytes.length; index++) {
      this.start.push(start);
      this.end.push(end);
    }
  }
}
