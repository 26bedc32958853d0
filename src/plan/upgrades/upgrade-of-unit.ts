import type { DesiredState } from "../../desired/desired-state.ts";
import { parseUnit } from "../../model/unit.ts";

export interface UpgradeSummary {
  readonly profile: string;
  readonly version: string;
}

/** Returns the service and the version that a unit installs, or null if it is no upgrade. */
export function upgradeOfUnit(unit: string, state: DesiredState | null): UpgradeSummary | null {
  const named = parseUnit(unit);
  const change = named?.kind === "parcel" ? state?.parcels.get(named.name)?.change : undefined;
  return change?.kind === "upgrade" ? { profile: change.profile, version: change.version } : null;
}
