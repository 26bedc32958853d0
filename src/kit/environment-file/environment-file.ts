import { decodeUtf8 } from "../text.ts";
import { type EnvironmentLineWarning, readAssignments } from "./environment-file-states.ts";
import { ENVIRONMENT_NAME } from "./environment-name.ts";

export interface EnvironmentEntry {
  readonly name: string;
  readonly value: string;
  /** The one-based line on which the assignment begins. */
  readonly line: number;
}

export type EnvironmentReading =
  | {
      readonly kind: "read";
      /** The valid variables that a unit receives, without duplicates and in systemd's order. */
      readonly entries: readonly EnvironmentEntry[];
      readonly oddities: readonly EnvironmentLineWarning[];
    }
  /** systemd rejects the whole file, and a unit that uses it fails to start. */
  | { readonly kind: "refused"; readonly code: "not-text" | "nul"; readonly line: number; readonly message: string };

/**
 * Parses a file as systemd's `EnvironmentFile=` does. Unlike in a shell, `$` and backquotes are literal, and CRLF is
 * accepted.
 */
export function parseEnvironmentFile(content: Uint8Array | string): EnvironmentReading {
  const bytes = typeof content === "string" ? new TextEncoder().encode(content) : content;
  const nul = bytes.indexOf(0);
  if (nul !== -1) {
    const line = bytes.subarray(0, nul).filter((byte) => byte === 10).length + 1;
    return { kind: "refused", code: "nul", line, message: "the file holds a NUL byte" };
  }

  const { assignments, oddities } = readAssignments(toLatin1(bytes));
  const found = [...oddities];
  const entries = new Map<string, EnvironmentEntry>();
  for (const { line, ...raw } of assignments) {
    const name = asSystemdText(raw.name);
    const value = asSystemdText(raw.value);
    if (name === undefined || value === undefined) {
      return { kind: "refused", code: "not-text", line, message: "an assignment holds bytes that are not UTF-8 text" };
    }
    if (entries.has(name)) found.push({ code: "duplicate-name", line, message: `${name} is assigned twice` });
    // A duplicate name keeps its original position, as it does in systemd.
    entries.set(name, { name, value, line });
  }

  for (const { name, line } of [...entries.values()]) {
    if (ENVIRONMENT_NAME.test(name)) continue;
    entries.delete(name);
    found.push({ code: "invalid-name", line, message: "the text before = is not a variable name" });
  }
  return { kind: "read", entries: [...entries.values()], oddities: found.sort((a, b) => a.line - b.line) };
}

/** Matches code points that systemd rejects as invalid UTF-8: noncharacters and surrogates. */
export const SYSTEMD_INVALID_CODE_POINTS = /\p{Noncharacter_Code_Point}|\p{Surrogate}/u;

function asSystemdText(latin1: string): string | undefined {
  const text = decodeUtf8(Uint8Array.from(latin1, (character) => character.charCodeAt(0)));
  return text === undefined || SYSTEMD_INVALID_CODE_POINTS.test(text) ? undefined : text;
}

function toLatin1(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += String.fromCharCode(byte);
  return text;
}
