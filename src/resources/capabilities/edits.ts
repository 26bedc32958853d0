/** Changes part of a file that the resource does not own. */
export interface EditCapability<Resource> {
  /**
   * Returns the lines that the resource keeps in its file, and a predicate for other lines that it would replace or
   * delete.
   */
  lines(resource: Resource): {
    readonly wanted: readonly string[];
    readonly displaces: ((line: string) => boolean) | null;
  };
}
