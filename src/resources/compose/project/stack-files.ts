import type { FileContent } from "../../../model/file-content.ts";

/** A file of a stack's source. `file` is its path in the repository. */
export interface StackFile {
  readonly file: string;
  readonly content: FileContent;
}

/** The files of a stack's source, by their paths on the node. */
export type StackFiles = ReadonlyMap<string, StackFile>;
