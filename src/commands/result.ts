import { findClosestName } from "../desired/schema/nearest.ts";
import type { Paint } from "../render/text/colour.ts";
import { escapeUnprintable } from "../render/text/printable.ts";
import { pickJsonFields } from "./json/fields.ts";

/** The result of a command: an exit code, a document for `--json`, and human-readable text. */
export interface CommandResult {
  readonly exitCode: number;
  readonly document: unknown;
  readonly text: (paint: Paint) => string;
  /** Extra text for stderr, used when stdout holds a file's content. */
  readonly aside?: (paint: Paint) => string;
}

/** The reason why a request cannot be fulfilled: a stable code, a one-line message and a next step. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

export const EXIT = { ok: 0, failed: 1, refused: 2, unreported: 3, notObserved: 4, usage: 64, internal: 70 } as const;

export function refused(refusal: Refusal, exitCode: number): CommandResult {
  return {
    exitCode,
    document: { ok: false, error: pickJsonFields(refusal, "code", "message", "hint") },
    text: (paint) =>
      `${paint.red("error")} ${refusal.code}: ${shown(refusal.message)}\n  ${paint.dim(nextWords(refusal.hint))}\n`,
  };
}

/** Returns a "did you mean" hint for the closest candidate, or `otherwise` if none is close. */
export function didYouMeanHint(written: string, candidates: readonly string[], otherwise: string): string {
  const near = findClosestName(written, candidates);
  return near === undefined ? otherwise : `did you mean ${near}?`;
}

/** Formats a hint, prefixing it with "next:" if it is a rollcall command. */
function nextWords(hint: string): string {
  return hint.startsWith("rollcall ") ? `next: ${shown(hint)}` : shown(hint);
}

/** Escapes control characters except newlines, because a refusal can quote untrusted text from a remote. */
function shown(text: string): string {
  return text.split("\n").map(escapeUnprintable).join("\n");
}
