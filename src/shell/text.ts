import { quote } from "../kit/quote.ts";

export { quote };

/** Quotes each text as a shell word, and joins the words with spaces. */
export function quoteWords(...all: readonly string[]): string {
  return all.map(quote).join(" ");
}

const CHUNK = 3 * 16_384;
const LINE = 1024;

/** Encodes bytes as lines of base64 for `base64 -d` on a node, in linear time and memory. */
export function encodeBase64Lines(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += CHUNK) {
    // Chunks keep the argument count within limits. Their size is a multiple of three, so the encoded pieces can be
    // concatenated.
    const text = btoa(String.fromCharCode(...bytes.subarray(at, at + CHUNK)));
    for (let from = 0; from < text.length; from += LINE) lines.push(text.slice(from, from + LINE));
  }
  return lines.join("\n");
}

/**
 * Converts a Latin-1 string back to bytes. Node output is decoded as Latin-1, one character per byte, so that no byte
 * is lost.
 */
export function latin1Bytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** Decodes a Latin-1 string of node output as UTF-8. Invalid bytes become U+FFFD. */
export function latin1ToText(latin1: string): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(latin1Bytes(latin1));
}

/** Encodes text as UTF-8 in a Latin-1 string, so that it can be compared with raw node output. */
export function textToLatin1(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
}

/**
 * Formats milliseconds as fractional seconds for `sleep`. POSIX requires only whole seconds, but Debian's accepts
 * fractions.
 */
export function formatSleepSeconds(ms: number): string {
  return (ms / 1000).toFixed(2);
}

/** Serializes a value for a file on a node, whose lines are read back as single bytes. */
export function asciiJson(value: object): string {
  return JSON.stringify(value).replace(
    /[\u007f-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
