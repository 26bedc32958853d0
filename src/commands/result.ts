import { nearest } from "../desired/schema/nearest.ts";
import type { Paint } from "../render/text/colour.ts";
import { visible } from "../render/text/printable.ts";
import { fields } from "./json/fields.ts";

/** What a verb answers: one document for `--json`, one text for people, one exit code (DESIGN §5). */
export interface CommandResult {
  readonly exitCode: number;
  readonly document: unknown;
  readonly text: (paint: Paint) => string;
  /** What to do with an answer that is a file, on stderr. */
  readonly aside?: (paint: Paint) => string;
}

/** Something asked for that cannot be done as asked: one line, a stable code, and what to do next. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

export const EXIT = { ok: 0, failed: 1, refused: 2, unreported: 3, notObserved: 4, usage: 64, internal: 70 } as const;

export function refused(refusal: Refusal, exitCode: number): CommandResult {
  return {
    exitCode,
    document: { ok: false, error: fields(refusal, "code", "message", "hint") },
    text: (paint) =>
      `${paint.red("error")} ${refusal.code}: ${shown(refusal.message)}\n  ${paint.dim(nextWords(refusal.hint))}\n`,
  };
}

/** The hint of a refusal: whether the nearest name was meant, or what else helps. */
export function meant(written: string, candidates: readonly string[], otherwise: string): string {
  const near = nearest(written, candidates);
  return near === undefined ? otherwise : `did you mean ${near}?`;
}

/** A command is told as everywhere; other advice speaks for itself. */
function nextWords(hint: string): string {
  return hint.startsWith("rollcall ") ? `next: ${shown(hint)}` : shown(hint);
}

/** What a remote's hook or a lock's record said stands in refusals too; only line breaks of theirs stay. */
function shown(text: string): string {
  return text.split("\n").map(visible).join("\n");
}
