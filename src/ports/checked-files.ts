import type { FileContent } from "../model/file-content.ts";

/** A file without any finding of its own, and what it says, as plain JSON. */
export interface CheckedFile {
  readonly path: string;
  readonly value: object;
}

/** What files say, by their content: what was checked once, whatever commit or run it was for, is not checked again (docs/decisions/035). */
export interface CheckedFiles {
  get(content: FileContent): CheckedFile | undefined;
  set(content: FileContent, file: CheckedFile): unknown;
}
