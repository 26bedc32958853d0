export interface PatchSpec {
  readonly type: "patch";
  readonly id: string;
  /** The directory in which the node stores the patch result, relative to its state directory. */
  readonly receipt: string;
  readonly updates: "all" | "security";
  /** The names of the packages not to update, which may contain wildcards. */
  readonly exclude: readonly string[];
  readonly timeoutMs: number;
}
