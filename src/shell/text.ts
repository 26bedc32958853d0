/**
 * One word of POSIX shell that stands for exactly `text`, whatever it holds: quotes, `$`, newlines, a leading dash (which
 * still needs a `--` before it). NUL cannot travel in an argument and is refused.
 */
export function quote(text: string): string {
  if (text.includes("\0")) throw new Error("a shell word cannot hold a NUL character");
  if (/^[A-Za-z0-9_./:@%+,-]+$/.test(text)) return text;
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Several shell words, each quoted. */
export function quoteWords(...all: readonly string[]): string {
  return all.map(quote).join(" ");
}

const CHUNK = 3 * 16_384;
const LINE = 1024;

/** Base64 in lines, for `base64 -d` on a node. Linear in time and memory, also for many megabytes. */
export function base64(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += CHUNK) {
    // Piece by piece, since a function takes a limited number of arguments; whole triples, so that pieces join.
    const text = btoa(String.fromCharCode(...bytes.subarray(at, at + CHUNK)));
    for (let from = 0; from < text.length; from += LINE) lines.push(text.slice(from, from + LINE));
  }
  return lines.join("\n");
}

/**
 * A node's answer is decoded as Latin-1, one character a byte, so that nothing in it is lost or refused; what is text for
 * people or a name is turned into real text here, only where it is needed.
 */
export function latin1Bytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** The text whose UTF-8 these bytes are; bytes that are none become U+FFFD. */
export function textOf(latin1: string): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(latin1Bytes(latin1));
}

/** A text as a node would print it, in the form in which its answer is read: what a name that was asked is found by. */
export function latin1Of(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
}

/** For `sleep`: POSIX knows whole seconds only, Debian's all. */
export function seconds(ms: number): string {
  return (ms / 1000).toFixed(2);
}
