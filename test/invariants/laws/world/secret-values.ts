import { createHash } from "node:crypto";

/** Matches every value that the secret can have. A `wrong` one fails health checks. */
export const SECRET_VALUE = /\b(?:token|wrong)-\d+,postgres:\/\/shop:(\w+)@localhost\/shop,sign=(\w+)/;

const PIECE_LENGTH = 8;
const generatedPieces = new Set<string>();

/** Generates a structured value: its name, a URL with a password, and a key. */
export function secretValue(word: "token" | "wrong", count: number): string {
  const digits = createHash("sha256").update(`${word} ${count}`).digest("hex");
  for (let start = 0; start + PIECE_LENGTH <= digits.length; start++)
    generatedPieces.add(digits.slice(start, start + PIECE_LENGTH));
  return `${word}-${count},postgres://shop:${digits.slice(0, 12)}@localhost/shop,sign=${digits.slice(-32)}`;
}

/** Returns what a program prints of a value that it has parsed: the password, and the start and the middle of the key. */
export function printedParts(value: string): string[] {
  const [, password, key] = SECRET_VALUE.exec(value);
  return [password, `${key.slice(0, 10)}...`, key.slice(14, 23)];
}

/** Returns true if a text has a piece of the password or the key of any value. */
export function hasSecretPart(text: string): boolean {
  return text.matchAll(/[0-9a-f]{8,}/g).some(([digits]) => {
    const starts = Array.from({ length: digits.length - PIECE_LENGTH + 1 }, (_, start) => start);
    return starts.some((start) => generatedPieces.has(digits.slice(start, start + PIECE_LENGTH)));
  });
}
