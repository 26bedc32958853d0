import type { Paint } from "./colour.ts";
import { escapeUnprintable } from "./printable.ts";

/** A bypassed check and the reason for it, which is always displayed prominently. */
export interface ShownOverride {
  readonly gate: string;
  readonly reason: string;
  /** The author of the override. It is omitted for the current user. */
  readonly by?: string;
}

export function overrideLines(escapes: readonly ShownOverride[], paint: Paint): string {
  const lines = escapes.map(({ gate, reason, by }) => {
    const who = by === undefined ? "" : ` by ${escapeUnprintable(by)}`;
    return `${paint.red(paint.bold(`OVERRIDE ${gate}`))}${who}: "${escapeUnprintable(reason)}"\n`;
  });
  return lines.join("");
}
