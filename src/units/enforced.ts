import type { ApplicableUnit } from "./contract.ts";

/** Leaves out the roles that only observe. */
export function enforcedOf<U extends Pick<ApplicableUnit, "mode">>(units: readonly U[]): readonly U[] {
  return units.filter(({ mode }) => mode === "enforce");
}
