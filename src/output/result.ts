import { findClosestName } from "../desired/schema/nearest.ts";
import { type Advice, adviceOf, formatAdvice, type Hint, leadOf, type NextStep } from "../model/next-step.ts";
import type { Paint } from "./text/colour.ts";
import { fitText } from "./text/fit-lines.ts";
import { adviceText } from "./text/next-steps.ts";
import { escapeUnprintable } from "./text/printable.ts";

/** The result of a command: an exit code, a document for `--json`, and human-readable text. */
export interface CommandResult {
  readonly exitCode: number;
  readonly document: unknown;
  readonly text: (paint: Paint) => string;
  /** Extra text for stderr, used when stdout holds a file's content. */
  readonly aside?: (paint: Paint) => string;
  /** Set if the command has printed its result itself. `text` then has only later notes, for stderr. */
  readonly isPrinted?: true | undefined;
  /** The next steps of a refusal that names commands. The document has them only as text. */
  readonly advice?: Advice | undefined;
}

/** The reason why a request cannot be fulfilled: a stable code, a one-line message and a next step. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
  readonly hint: Hint;
}

export const EXIT = { ok: 0, failed: 1, refused: 2, unreported: 3, notObserved: 4, usage: 64, internal: 70 } as const;

export function refused({ code, message, hint }: Refusal, exitCode: number): CommandResult {
  return {
    exitCode,
    document: { ok: false, error: { code, message, hint: formatAdvice(hint) } },
    text: (paint) =>
      fitText([`${paint.red("error")} ${code}: ${shown(message)}`, `  ${paint.dim(nextWords(hint, paint))}`], paint),
    ...(typeof hint !== "string" && { advice: hint }),
  };
}

/** Returns a "did you mean" hint for the closest candidate, or `otherwise` if none is close. */
export function didYouMeanHint<Other extends Hint>(
  written: string,
  candidates: readonly string[],
  otherwise: Other,
): Other | string {
  const near = findClosestName(written, candidates);
  return near === undefined ? otherwise : `did you mean ${near}?`;
}

const STEPS_IN_WORDS: ReadonlySet<NextStep["do"]> = new Set(["follow", "bump", "accept"]);

/** Formats a hint, prefixing it with "next:" if it is a rollcall command. */
function nextWords(hint: Hint, paint: Paint): string {
  const choices = adviceOf(hint);
  // Commands that each say what they do are read side by side.
  if (choices.length > 1 && choices.every((step) => step.do === "roll-back-role" && step.effect !== undefined))
    return ["next: one of", ...choices.map((step) => `    ${shown(adviceText([step], paint))}`)].join("\n");

  const [first] = choices;
  const isCommand = first !== undefined && leadOf(first) === "" && !STEPS_IN_WORDS.has(first.do);
  const text = shown(adviceText(hint, paint));
  return isCommand ? `next: ${text}` : text;
}

/** Escapes control characters except newlines, because a refusal can quote untrusted text from a remote. */
function shown(text: string): string {
  return text.split("\n").map(escapeUnprintable).join("\n");
}
