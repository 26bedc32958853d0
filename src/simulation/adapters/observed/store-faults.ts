import type { ObservedWrites } from "../../../ports/observed-store.ts";

/** The store calls into which a fault can be injected. */
export const STORE_CALLS = ["read", "record", "publish", "lock", "keep", "confirm", "release"] as const;
export type StoreCall = (typeof STORE_CALLS)[number];

/** A failure to inject into the in-memory observed-state store. */
export type StoreFault = {
  readonly on: StoreCall;
  /** The zero-based index of the call, counted per kind. If omitted, every call matches. */
  readonly nth?: number;
} & (
  | { readonly fault: "controller-killed"; readonly at: "before" | "after" }
  /** Another writer updates the branch between this call's read and its write. */
  | { readonly fault: "race"; readonly writes: ObservedWrites }
  /** The remote rejects the write, or is unreachable in the case of `read`. */
  | { readonly fault: "refused"; readonly message: string }
  /** Another run takes over the lock just before this call. */
  | { readonly fault: "lock-lost"; readonly by: string }
);
