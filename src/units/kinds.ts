import { parseUnit } from "../model/unit.ts";
import { AGENT_KIND } from "./agent.ts";
import type { UnitKind } from "./contract.ts";
import { PARCEL_KIND } from "./parcel.ts";
import { ROLE_KIND } from "./role.ts";

/** The kinds of unit, in the order in which a run applies them. */
export const UNIT_KIND_CATALOGUE: readonly UnitKind[] = [ROLE_KIND, PARCEL_KIND, AGENT_KIND];

/** Returns the kind of a unit, or undefined if only a newer rollcall knows it. */
export function unitKindOf(unit: string): UnitKind | undefined {
  const kind = parseUnit(unit)?.kind;
  return UNIT_KIND_CATALOGUE.find(({ name }) => name === kind);
}

/** Returns whether a unit is a lasting state that is reverted in git, rather than a one-time change. */
export function isContinuousUnit(unit: string): boolean {
  return unitKindOf(unit)?.releases === true;
}
