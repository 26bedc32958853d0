import type { FileWrite } from "../../ports/desired-editor.ts";
import type { Paint } from "../text/colour.ts";
import { visible } from "../text/printable.ts";
import { renderEdit } from "./edit.ts";

export interface PreparedRevert {
  readonly generation: number | null;
  readonly writes: readonly FileWrite[];
  /** One line: what goes back to where. */
  readonly why: string;
  /** What to do next, in order. */
  readonly next: readonly string[];
}

export function renderRevert({ generation, writes, why, next }: PreparedRevert, paint: Paint): string {
  return `${visible(why)}\n${renderEdit(generation, writes, paint, next)}`;
}
