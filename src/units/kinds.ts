import { parseUnit } from "../model/unit.ts";
import { AGENTS } from "./agent.ts";
import type { UnitKind } from "./contract.ts";
import { PARCELS } from "./parcel.ts";
import { ROLES } from "./role.ts";

/** In the order in which a run takes them. */
export const KINDS: readonly UnitKind[] = [ROLES, PARCELS, AGENTS];

/** undefined: of a newer rollcall. */
export function kindOf(unit: string): UnitKind | undefined {
  const kind = parseUnit(unit)?.kind;
  return KINDS.find(({ name }) => name === kind);
}

/** A state that nodes keep, and that git takes back; else it happens once. */
export function isContinuous(unit: string): boolean {
  return kindOf(unit)?.releases === true;
}
