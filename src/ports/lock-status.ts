/** What a process that cannot renew a run's lock reads of it. */
export type LockStatus =
  | { readonly kind: "held" }
  | { readonly kind: "lost"; readonly by: string }
  /** The remote does not answer. */
  | { readonly kind: "unknown"; readonly why: string };
