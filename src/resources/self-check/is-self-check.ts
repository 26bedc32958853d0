/** Returns whether a resource installs the node's self-check, whose records runs and audits refresh. */
export function isSelfCheck({ type }: { readonly type: string }): boolean {
  return type === "self_check";
}
