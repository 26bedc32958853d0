/**
 * The content diff that `--diff` shows for one drift item. It is kept out of drift reports because they may be
 * committed, and a diff quotes files from the node (docs/decisions/010).
 */
export type ContentDiff = {
  readonly node: string;
  readonly role: string;
  /** The resource's id. */
  readonly resource: string;
} & ContentComparison;

export type ContentComparison =
  /**
   * A unified diff from the node's content to the declared content. It must be sanitized before it is printed to a
   * terminal.
   */
  | { readonly status: "text"; readonly diff: string }
  /** Only the sizes are compared, in bytes. A size is null if the file is absent on that side. */
  | { readonly status: "binary"; readonly from_bytes: number | null; readonly to_bytes: number | null }
  | { readonly status: "too-large"; readonly from_bytes: number | null; readonly to_bytes: number | null }
  /** Too many lines differ for a readable diff, so only the line counts are given. */
  | { readonly status: "rewritten"; readonly from_lines: number; readonly to_lines: number }
  /** The diff is hidden because it may contain a secret. `message` gives the reason. */
  | { readonly status: "withheld"; readonly message: string }
  /** The file could not be read from the node. `message` gives the reason. */
  | { readonly status: "unread"; readonly message: string };
