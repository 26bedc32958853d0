/** The state of a run's fleet lock, as seen by a process that can read but not renew it. */
export type LockStatus =
  | { readonly kind: "held" }
  | { readonly kind: "lost"; readonly by: string }
  /** The remote is unreachable, so the lock's state is unknown. */
  | { readonly kind: "unknown"; readonly why: string };
