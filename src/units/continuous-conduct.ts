import type { Unit } from "./contract.ts";

/** What holds of every unit that is a state to keep, not something that happens once. */
export const CONTINUOUS_CONDUCT = {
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
