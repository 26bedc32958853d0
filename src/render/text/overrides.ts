import type { Paint } from "./colour.ts";
import { visible } from "./printable.ts";

/** A named, reasoned bypass of one gate (DESIGN §2): printed loudly wherever it is spoken of. */
export interface ShownOverride {
  readonly gate: string;
  readonly reason: string;
  /** Left out where it is whoever runs this. */
  readonly by?: string;
}

export function overrideLines(escapes: readonly ShownOverride[], paint: Paint): string {
  const lines = escapes.map(({ gate, reason, by }) => {
    const who = by === undefined ? "" : ` by ${visible(by)}`;
    return `${paint.red(paint.bold(`OVERRIDE ${gate}`))}${who}: "${visible(reason)}"\n`;
  });
  return lines.join("");
}
