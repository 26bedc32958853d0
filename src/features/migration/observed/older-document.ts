import { parseJson } from "../../../kit/parse-json.ts";
import { STORED_FORMAT } from "../../../model/observed/stored-format.ts";

/**
 * A stored object that nothing has validated. A conversion changes the fields that it recognizes and keeps all others, so
 * that the core still reports a document that is corrupt or has a newer field.
 */
export type Loose = Readonly<Record<string, unknown>>;

export function isLoose(value: unknown): value is Loose {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns the object in a text, or an empty one if there is none. */
export function parseLoose(text: string | undefined): Loose {
  const value = parseJson(text);
  return isLoose(value) ? value : {};
}

/** Returns a document of format 1 to 7 with today's `v`, or null for any other. */
export function raiseFormat(document: Loose): Loose | null {
  const { v } = document;
  const isOlder = typeof v === "number" && Number.isInteger(v) && v >= 1 && v < STORED_FORMAT;
  return isOlder ? { ...document, v: STORED_FORMAT } : null;
}

/** Like {@link raiseFormat}, for a line of a log. */
export function raiseEventFormat(line: string): Loose | null {
  const event = parseLoose(line);
  return "event" in event ? raiseFormat({ v: 1, ...event }) : null;
}
