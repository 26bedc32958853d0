import { formatCommand } from "../../model/next-step.ts";
import type { Paint } from "../../output/text/colour.ts";
import { fitText } from "../../output/text/fit-lines.ts";
import { nextSteps } from "../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { renderEdit } from "../../output/text/render-edit.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";

export interface PreparedRevert {
  readonly generation: number | null;
  readonly writes: readonly FileWrite[];
  /** A one-line description of what is reverted, and to which state. */
  readonly why: string;
  /** What else the revert does, or cannot undo. */
  readonly notes: readonly string[];
  /** The commands to run next, in order. */
  readonly next: readonly string[];
}

export function renderRevert({ generation, writes, why, notes, next }: PreparedRevert, paint: Paint): string {
  if (!paint.isBrief || writes.length === 0)
    return [...notes, escapeUnprintable(why), renderEdit(generation, writes, paint, next)].join("\n");

  const paths = writes.map(({ path, text }) => (text === null ? `${path} (deleted)` : path));
  // The edit has been validated already.
  const steps = next.filter((step) => step !== formatCommand("validate"));
  const lines = [
    escapeUnprintable(why),
    escapeUnprintable(`  Edited ${paths.join(", ")}. Nothing is committed, and no node has changed yet.`),
    ...notes.map((note) => `  ${note}`),
    ...nextSteps(steps, paint),
  ];
  return fitText(lines, paint);
}
