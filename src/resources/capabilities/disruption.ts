import type { Interruption, ResourceFinding } from "../contract.ts";

/**
 * For a resource whose change can take something down. Plans ask it for the blast radius, and `may-lock-out.ts` asks it
 * because a visit must confirm such a change over a new connection.
 */
export interface DisruptionCapability<Spec> {
  /** Returns how a change interrupts a service, or null if it does not. */
  interrupts?(change: Pick<ResourceFinding, "verb" | "reasons" | "params">): Interruption | null;
  /** Returns the services that a change may restart in a way that rollcall cannot see. */
  mayRestart?(spec: Spec, params?: ResourceFinding["params"]): readonly string[];
  /** Returns whether a change could break SSH access. */
  mayLockOut?(spec: Spec): boolean;
}
