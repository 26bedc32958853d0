import { secretReason } from "./secret.ts";

/** A line of a text that looks like a secret. */
export interface SecretLine {
  /** The line number, starting at 1. */
  readonly line: number;
  readonly reason: string;
}

/**
 * Returns the first line that looks like a secret, or null. It applies the `inline-secret` rule to name-value pairs and
 * to single words. It is meant for text about to be displayed, so it prefers false positives.
 */
export function secretInText(text: string): SecretLine | null {
  let line = 0;
  for (const written of text.split("\n")) {
    line++;
    const reason = secretInLine(written);
    if (reason !== null) return { line, reason };
  }
  return null;
}

function secretInLine(line: string): string | null {
  const whole = secretReason("", line);
  if (whole !== null) return whole;

  const words = line.split(/[\s"'=,;<>()[\]{}]+/);
  for (const word of words) {
    const reason = secretFormReason(word);
    if (reason !== null) return reason;
  }

  return (
    pairs(line)
      .map(({ name, value }) => secretReason(name, value))
      .find((reason) => reason !== null) ?? null
  );
}

/** Returns why a word is a secret by its form alone. Password hashes and web tokens appear in files but rarely in variables. */
export function secretFormReason(word: string): string | null {
  const reason = secretReason("", word);
  if (reason !== null) return reason;
  if (/^[^:]{0,64}:?\$(1|2[aby]?|5|6|7|y|gy)\$[./A-Za-z0-9$=,-]{20}/.test(word)) return "the value is a password hash";
  return /^eyJ[A-Za-z0-9_-]{10,2048}\.eyJ[A-Za-z0-9_-]{10}/.test(word) ? "the value is a web token" : null;
}

/** The maximum lengths, in characters, of a name and a value in a name-value pair. */
const NAME_LIMIT = 120;
const VALUE_LIMIT = 4096;
/** How many `=` or `:` characters of a line are tried as the separator, for lines such as `Environment=DB=x:y`. */
const MAX_PAIRS = 8;

interface Pair {
  readonly name: string;
  readonly value: string;
}

/**
 * Extracts name-value pairs from lines such as `db.password: x` or `requirepass x`, with names in the style of
 * environment variables.
 */
function pairs(line: string): readonly Pair[] {
  const trimmed = line.trim();
  if (trimmed.length > NAME_LIMIT + VALUE_LIMIT) return [];
  const words = trimmed.split(/\s+/);
  if (words.length === 2) return [pair(words[0] ?? "", words[1] ?? ""), ...signedPairs(trimmed)];
  return signedPairs(trimmed);
}

function signedPairs(text: string): readonly Pair[] {
  return [...text.matchAll(/[:=]/g)].slice(0, MAX_PAIRS).map(({ index }) => {
    const [name = ""] = text
      .slice(0, index)
      .trim()
      .split(/[\s:=]/)
      .slice(-1);
    return pair(name, text.slice(index + 1));
  });
}

function pair(written: string, value: string): Pair {
  const name = written.slice(0, NAME_LIMIT).replace(/["']/g, "");
  const asVariable = name
    .replace(/([a-z0-9])([A-Z])/g, "$1_$2")
    .replace(/[^A-Za-z0-9]+/g, "_")
    .replace(/([a-z])(pass|passwd|password|passphrase|secret|token)$/, "$1_$2");
  return { name: asVariable, value: unquoted(value) };
}

function unquoted(value: string): string {
  const bare = value.trim().replace(/[,;]$/, "");
  const quote = bare[0];
  return (quote === '"' || quote === "'") && bare.endsWith(quote) && bare.length > 1 ? bare.slice(1, -1) : bare;
}
