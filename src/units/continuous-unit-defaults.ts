import type { Unit } from "./contract.ts";

/**
 * The settings shared by units that describe a lasting state, such as roles and agents, rather than a one-time change.
 */
export const CONTINUOUS_UNIT_DEFAULTS = {
  provable: true,
  repeats: true,
  mustFailFirst: false,
  byHand: null,
  refusal: null,
  startsByHand: false,
  rollback: null,
  notes: [],
  recovery: null,
  reversible: false,
  onFailure: "print",
  reboot: "never",
  escapes: [],
} as const satisfies Partial<Unit>;
