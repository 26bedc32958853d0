import type { FileWrite } from "../../ports/desired-editor.ts";
import type { Paint } from "../text/colour.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { renderEdit } from "./edit.ts";

export interface PreparedRevert {
  readonly generation: number | null;
  readonly writes: readonly FileWrite[];
  /** A one-line description of what is reverted, and to which state. */
  readonly why: string;
  /** The commands to run next, in order. */
  readonly next: readonly string[];
}

export function renderRevert({ generation, writes, why, next }: PreparedRevert, paint: Paint): string {
  return `${escapeUnprintable(why)}\n${renderEdit(generation, writes, paint, next)}`;
}
