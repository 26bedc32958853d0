import { NOISES, utf8Bytes } from "./secret-readings.ts";

/** The minimum length of a masked secret. Shorter strings would match unrelated text everywhere. */
const SHORTEST_MASKED = 4;

const HEX_DIGITS = "0123456789ABCDEF";

/**
 * Yields the encodings of a whole value as byte strings. They find it even if it is short, or consists of quotes.
 * Each is made when it is asked for, because all forms of a large secret together are a hundred times its size.
 */
export function* secretForms(value: string): Generator<string> {
  // A character has at most two units, so the start of a value decides.
  if ([...value.slice(0, 2 * SHORTEST_MASKED)].length < SHORTEST_MASKED) return;

  yield* withoutNoise(utf8Bytes(value));
  for (const spelling of spellings(value)) if (spelling !== value) yield* withoutNoise(utf8Bytes(spelling));
  yield* base64Forms(utf8Bytes(value));
}

/** Yields a form, and what remains of it without each kind of quoting and whitespace, unless that is too short. */
function* withoutNoise(form: string): Generator<string> {
  yield form;
  for (const noise of NOISES) {
    const rest = form.replace(noise, "");
    if (rest !== form && rest.length >= SHORTEST_MASKED) yield rest;
  }
}

function* spellings(text: string): Generator<string> {
  // A secret in a Compose file is written with `$$`, and reaches its container with `$`.
  yield text.replaceAll("$$", "$");
  yield text.replaceAll("'", "'\\''");
  yield text.replaceAll("'", `'"'"'`);
  yield text.replace(/["\\$`]/g, "\\$&");
  yield text.replace(/[^A-Za-z0-9\n]/gu, "\\$&");
  yield* jsonSpellings(jsonString(text));
  yield escapedBytes(text);
  yield pythonBytes(text);
  yield* urlSpellings(text);
}

function* jsonSpellings(json: string): Generator<string> {
  yield json;
  yield jsonString(json);
  yield escapedUnits(json, /[^ -~]/g);
  yield escapedUnits(json, /[^ -~]/g).replace(/\\u[0-9a-f]{4}/g, (unit) => `\\u${unit.slice(2).toUpperCase()}`);
  yield escapedUnits(json, /[<>&\u2028\u2029]/g);
}

function jsonString(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

/** Escapes the matching characters as `\uXXXX`, as some JSON encoders do for non-ASCII or HTML characters. */
function escapedUnits(json: string, units: RegExp): string {
  return json.replace(units, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Escapes text as C, git and `ls` do, with `\t` and octal codes for unprintable bytes. */
function escapedBytes(text: string): string {
  return utf8Bytes(text).replace(/[^ !#-[\]-~]/g, (byte) => {
    const code = byte.charCodeAt(0);
    const letter = { 7: "a", 8: "b", 9: "t", 10: "n", 11: "v", 12: "f", 13: "r", 34: '"', 92: "\\" }[code];
    return `\\${letter ?? code.toString(8).padStart(3, "0")}`;
  });
}

function pythonBytes(text: string): string {
  return utf8Bytes(text).replace(/['\\]|[^ -~]/g, (byte) => {
    const letter = { "\t": "t", "\n": "n", "\r": "r", "'": "'", "\\": "\\" }[byte];
    return `\\${letter ?? `x${hex(byte).toLowerCase()}`}`;
  });
}

function* urlSpellings(text: string): Generator<string> {
  // A lone surrogate cannot be URL-encoded, so it becomes the replacement character, as in any UTF-8 encoder.
  const component = encodeURIComponent(text.toWellFormed());
  const strict = component.replace(/[!'()*]/g, (character) => `%${hex(character)}`);
  const form = strict.replaceAll("%20", "+").replaceAll("%2A", "*").replaceAll("~", "%7E");
  for (const url of new Set([component, strict, form, text.replaceAll(" ", "+")])) yield* [url, smallHex(url)];

  const whole = escapeEveryByte(text);
  yield* [whole, whole.toLowerCase()];
}

/** Fills a buffer, because a replacement for each byte of a large secret leaves many megabytes of garbage. */
function escapeEveryByte(text: string): string {
  const bytes = utf8Bytes(text);
  const escaped = new Uint8Array(3 * bytes.length).fill("%".charCodeAt(0));
  for (let index = 0; index < bytes.length; index++) {
    const byte = bytes.charCodeAt(index);
    escaped[3 * index + 1] = HEX_DIGITS.charCodeAt(byte >> 4);
    escaped[3 * index + 2] = HEX_DIGITS.charCodeAt(byte & 15);
  }
  return new TextDecoder().decode(escaped);
}

function smallHex(url: string): string {
  return url.replace(/%[0-9A-F]{2}/g, (byte) => byte.toLowerCase());
}

function hex(byte: string): string {
  return byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0");
}

/**
 * Yields the base64 forms of the bytes, both alone and at each of the three alignments inside a longer value such as
 * `user:password`.
 */
function* base64Forms(bytes: string): Generator<string> {
  const whole = btoa(bytes);
  for (const form of new Set([whole, whole.replace(/=+$/, "")])) yield* withUrlForms(form);

  for (const before of [0, 1, 2]) {
    const digits = btoa("\0".repeat(before) + bytes);
    yield* withUrlForms(digits.slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6)));
  }
}

function withUrlForms(base64: string): string[] {
  const escaped = encodeURIComponent(base64);
  return escaped === base64
    ? [base64]
    : [base64, base64.replaceAll("+", "-").replaceAll("/", "_"), escaped, smallHex(escaped)];
}
