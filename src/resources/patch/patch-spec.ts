export interface PatchSpec {
  readonly type: "patch";
  readonly id: string;
  /** Where the node keeps the result, relative to its state directory. */
  readonly receipt: string;
  readonly updates: "all" | "security";
  /** Package names, which may have wildcards. */
  readonly exclude: readonly string[];
  readonly timeoutMs: number;
}
