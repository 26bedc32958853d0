/**
 * For a resource that changes part of a file that it does not own. Validation asks it to find edits that undo each other,
 * and plans ask it so that they neither show nor remove the rest of the file.
 */
export interface EditCapability<Resource> {
  /**
   * Returns the lines that the resource keeps in its file, and a predicate for other lines that it would replace or
   * delete.
   */
  lines(resource: Resource): {
    readonly wanted: readonly string[];
    readonly displaces: ((line: string) => boolean) | null;
  };
  /** Returns those of a file's lines that the resource replaces or deletes now. */
  removed(resource: Resource, lines: readonly string[]): readonly string[];
}
