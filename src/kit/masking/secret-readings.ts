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

/** Decodes every percent escape, such as `%2F` to `/`. */
export function percentDecoded(text: DecodedText): DecodedText {
  return replaced(text, /%[0-9A-Fa-f]{2}/g, (match) => String.fromCharCode(Number.parseInt(match.slice(1), 16)));
}

/** Removes the characters that quoting, wrapping and indenting may have inserted. */
export function stripFormattingCharacters(text: DecodedText, noise: RegExp): DecodedText {
  return replaced(text, noise, () => "");
}

function replaced(text: DecodedText, pattern: RegExp, replacement: (match: string) => string): DecodedText {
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
