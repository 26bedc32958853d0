import { utf8Bytes } from "./secret-readings.ts";

/** The minimum length of a masked secret. Shorter strings would match unrelated text everywhere. */
const SHORTEST_MASKED = 4;

const HEX_DIGITS = "0123456789ABCDEF";

/** Lists the encodings of a whole value as byte strings. They find it even if it is short, or consists of quotes. */
export function* secretForms(value: string): Generator<string> {
  // A character has at most two units, so the start of a value decides.
  if ([...value.slice(0, 2 * SHORTEST_MASKED)].length < SHORTEST_MASKED) return;
  for (const spelling of new Set(spellings(value))) yield utf8Bytes(spelling);
  yield* new Set(base64Forms(utf8Bytes(value)));
}

/** Strips each kind of quoting and whitespace from a form, and drops results that are too short to search for. */
export function withoutNoise(form: string, noises: readonly RegExp[]): string[] {
  return noises.map((noise) => form.replace(noise, "")).filter((rest) => rest.length >= SHORTEST_MASKED);
}

function spellings(text: string): string[] {
  const json = jsonString(text);
  return [
    text,
    // A secret in a Compose file is written with `$$`, and reaches its container with `$`.
    text.replaceAll("$$", "$"),
    text.replaceAll("'", "'\\''"),
    text.replaceAll("'", `'"'"'`),
    text.replace(/["\\$`]/g, "\\$&"),
    text.replace(/[^A-Za-z0-9\n]/gu, "\\$&"),
    json,
    jsonString(json),
    escapedUnits(json, /[^ -~]/g),
    escapedUnits(json, /[^ -~]/g).replace(/\\u[0-9a-f]{4}/g, (unit) => `\\u${unit.slice(2).toUpperCase()}`),
    escapedUnits(json, /[<>&\u2028\u2029]/g),
    escapedBytes(text),
    pythonBytes(text),
    ...urlSpellings(text),
  ];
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

function urlSpellings(text: string): string[] {
  // A lone surrogate cannot be URL-encoded, so it becomes the replacement character, as in any UTF-8 encoder.
  const component = encodeURIComponent(new TextDecoder().decode(new TextEncoder().encode(text)));
  const strict = component.replace(/[!'()*]/g, (character) => `%${hex(character)}`);
  const whole = escapeEveryByte(text);
  const form = strict.replaceAll("%20", "+").replaceAll("%2A", "*").replaceAll("~", "%7E");
  const capital = [...new Set([component, strict, form, text.replaceAll(" ", "+")])];
  return [...capital, ...capital.map(smallHex), whole, whole.toLowerCase()];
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
 * Lists the base64 forms of the bytes, both alone and at each of the three alignments inside a longer value such as
 * `user:password`.
 */
function base64Forms(bytes: string): string[] {
  const inside = [0, 1, 2].map((before) => {
    const digits = btoa("\0".repeat(before) + bytes);
    return digits.slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6));
  });
  const whole = btoa(bytes);
  const standard = [whole, whole.replace(/=+$/, ""), ...inside];
  const forUrls = standard.map((form) => form.replaceAll("+", "-").replaceAll("/", "_"));
  const capital = standard.map((form) => encodeURIComponent(form));
  return [...standard, ...forUrls, ...capital, ...capital.map(smallHex)];
}
