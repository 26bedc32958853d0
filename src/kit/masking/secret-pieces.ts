import { findOrdinaryText, findWords } from "./ordinary-text.ts";
import { listLikelyPasswords, listLines, listPasswords, listSecretWording } from "./secret-fields.ts";
import { ESCAPES, NOISES, utf8Bytes } from "./secret-readings.ts";

/** Shorter pieces of a hexadecimal token would match commit ids and digests by chance. */
const PIECE_LENGTH = 8;
/** A piece of a password that consists of words. It is longer than most words, which so stay readable. */
const WORDY_PIECE_LENGTH = 12;
/** A random value that is shorter than a piece is masked whole, from this length. */
const MIN_RANDOM_LENGTH = 6;

const SEPARATORS = /^[\s"'=:,;@&?/.<>(){}[\]]{1,40}|[\s"'=:,;@&?/.<>(){}[\]]{1,40}$/g;
const BASE64_FIELD = /[A-Za-z0-9+/]{12,}/g;
const NOT_TEXT = /\uFFFD|[^\P{Cc}\t\r\n]/u;

/** Lists what is masked only as a whole: the secret, its lines, its passwords and its short random values. */
export function listWholeValues(secret: string): ReadonlySet<string> {
  const lines = listLines(secret);
  const passwords = lines.flatMap(listPasswords).flatMap(listUnescaped);
  const likely = lines.flatMap(listLikelyPasswords).filter(({ length }) => length >= PIECE_LENGTH);
  const short = lines
    .flatMap(listRandomParts)
    .flatMap((part) => part.split(/[^A-Za-z0-9]+/))
    .filter(({ length }) => length >= MIN_RANDOM_LENGTH && length < PIECE_LENGTH);
  return new Set([secret, ...lines, ...passwords, ...likely, ...short]);
}

/** Lists the texts that a secret has in base64, as a whole or in a field. A program prints them decoded. */
export function listEncodedTexts(secret: string): string[] {
  const words = new Set([secret.replace(/\s/g, ""), ...(secret.match(BASE64_FIELD) ?? [])]);
  return [...words]
    .map((word) => word.replace(/={1,2}$/, ""))
    .filter((digits) => /^[A-Za-z0-9+/]+$/.test(digits) && digits.length % 4 !== 1)
    .map((digits) => decodeUtf8(atob(digits)))
    .filter((text) => !NOT_TEXT.test(text));
}

/** Yields every piece of a secret that is long enough to matter, as a byte string. A longer one consists of these. */
export function* secretPieces(secret: string): Generator<string> {
  const lines = listLines(secret);
  const isOnlyLine = !/[\r\n]/.test(secret.trim());

  for (const line of lines) {
    // A program may take a password for a host name or an identifier of SQL, and print it in small letters.
    const random = [line, ...listPasswords(line)]
      .flatMap(listRandomParts)
      .flatMap(splitInsideWords)
      .flatMap((part) => [part, ...splitInsideWords(part.toLowerCase())]);
    for (const part of new Set(random)) yield* slices(part, PIECE_LENGTH);

    const wordy = listSecretWording(line, isOnlyLine).filter((field) => !random.includes(field));
    for (const field of new Set(wordy)) yield* slices(field, WORDY_PIECE_LENGTH);
  }
}

/** Lists the tokens and keys inside a secret, for a masker that finds only the exact values that it is given. */
export function listRandomFields(secret: string): string[] {
  const lines = new Set(listLines(secret));
  const parts = new Set([...lines].flatMap(listRandomParts));
  return [...parts].filter((part) => part.length >= PIECE_LENGTH && !lines.has(part));
}

/** Returns what remains of a line without its ordinary text. */
function listRandomParts(line: string): string[] {
  const ordinary = findOrdinaryText(line);
  if (ordinary.length === 0) return [line];

  const starts = [0, ...ordinary.map(({ end }) => end)];
  return starts.map((start, index) => line.slice(start, ordinary[index]?.start).replace(SEPARATORS, ""));
}

/** Splits a text into overlapping parts that have all its pieces, except those that are inside one word. */
function splitInsideWords(text: string): string[] {
  const words = findWords(text).filter(({ start, end }) => end - start >= PIECE_LENGTH);
  const starts = [0, ...words.map(({ end }) => end - PIECE_LENGTH + 1)];
  const ends = words.map(({ start }) => start + PIECE_LENGTH - 1);
  return starts.map((start, index) => text.slice(start, ends[index]));
}

function* slices(text: string, length: number): Generator<string> {
  const readings = [...listUnescaped(text), text.replaceAll(" ", "+")];
  const stripped = readings.flatMap((reading) => NOISES.map((noise) => reading.replace(noise, "")));
  for (const reading of new Set([...readings, ...stripped])) {
    const bytes = utf8Bytes(reading);
    // The offsets of the last characters. A byte of the form 10xxxxxx continues a character.
    const starts: number[] = [];
    for (let offset = 0; offset <= bytes.length; offset++) {
      if ((bytes.charCodeAt(offset) & 0xc0) === 0x80) continue;
      if (starts.push(offset) > length) yield bytes.slice(starts.shift(), offset);
    }
  }
}

/** A program prints a field as it has parsed it: `p%40ss` of a URL as `p@ss`, and `$$` of a Compose file as `$`. */
function listUnescaped(field: string): string[] {
  const decoded = ESCAPES.filter(({ pattern }) => field.search(pattern) !== -1).map(({ pattern, replacement }) =>
    decodeUtf8(utf8Bytes(field).replace(pattern, replacement)),
  );
  return [...new Set([field, field.replaceAll("$$", "$"), ...decoded])];
}

function decodeUtf8(bytes: string): string {
  // `Uint8Array.from` would first make an array of all characters.
  return new TextDecoder().decode(new Uint8Array(bytes.length).map((_, index) => bytes.charCodeAt(index)));
}
