import { parseUnit } from "../model/unit.ts";
import { AGENTS } from "./agent.ts";
import type { UnitKind } from "./contract.ts";
import { PARCELS } from "./parcel.ts";
import { ROLES } from "./role.ts";

/** The kinds of unit, in the order in which a run applies them. */
export const KINDS: readonly UnitKind[] = [ROLES, PARCELS, AGENTS];

/** Returns the kind of a unit, or undefined if only a newer rollcall knows it. */
export function kindOf(unit: string): UnitKind | undefined {
  const kind = parseUnit(unit)?.kind;
  return KINDS.find(({ name }) => name === kind);
}

/** Returns whether a unit is a lasting state that is reverted in git, rather than a one-time change. */
export function isContinuous(unit: string): boolean {
  return kindOf(unit)?.releases === true;
}
