import type { Marker } from "../../model/observed/marker.ts";
import { compareVersions, outputHasVersion } from "../../resources/upgrade/version-text.ts";
import type { NodeObservedSummary } from "../status/proof-status.ts";
import type { RecordedUpgrade } from "./upgrade-history.ts";

/** The last visit of one upgrade to a node. */
export interface UpgradeVisit {
  readonly upgrade: RecordedUpgrade;
  readonly marker: Marker;
  /** False if the node has been rebuilt since. */
  readonly isOnThisMachine: boolean;
}

/** Where a node is in the history of a profile. */
export interface NodePosition {
  /** The index of the last upgrade that the node has behind it, or -1. */
  readonly index: number;
  /** The version that it runs, or null if nothing says. */
  readonly version: string | null;
}

/** Returns the visits of a profile's upgrades that have not been rolled back, oldest first. */
export function upgradeVisits(
  history: readonly RecordedUpgrade[],
  { state, machine }: NodeObservedSummary,
): readonly UpgradeVisit[] {
  const visits = history.flatMap((upgrade) => {
    const marker = state?.markers.find(({ unit }) => unit === upgrade.unit);
    if (marker === undefined || marker.result === "released") return [];
    return { upgrade, marker, isOnThisMachine: (marker.machine_id ?? machine) === machine };
  });
  return visits.sort((a, b) => Date.parse(a.marker.at) - Date.parse(b.marker.at));
}

export function isVerified({ marker }: UpgradeVisit): boolean {
  return marker.result === "converged";
}

/** Determines a node's position from the upgrades that were verified on its machine, and the version that it reports. */
export function nodePosition(
  history: readonly RecordedUpgrade[],
  visits: readonly UpgradeVisit[],
  reported: string | undefined,
): NodePosition {
  const own = visits.filter(({ isOnThisMachine }) => isOnThisMachine);
  const last = own.at(-1);
  const verified = own.findLast(isVerified)?.upgrade;
  const marked = { index: verified?.index ?? -1, version: verified?.parcel.change.version ?? null };
  // An upgrade that runs but was never verified is not behind the node yet.
  if (reported === undefined || [last?.upgrade, verified].some((upgrade) => upgrade && hasVersion(upgrade, reported)))
    return marked;

  const isKnown = history.some(
    (upgrade) =>
      hasVersion(upgrade, reported) || upgrade.parcel.change.sources?.some((from) => outputHasVersion(reported, from)),
  );
  // The first number that a program prints need not be its own version.
  if (verified !== undefined && !isKnown) return marked;

  const programs = history.filter(({ parcel }) => parcel.change.artifacts.length > 0);
  const isOlder = ({ parcel }: RecordedUpgrade): boolean => (compareVersions(parcel.change.version, reported) ?? 0) < 0;
  const reached = programs.findLast((upgrade) => hasVersion(upgrade, reported) && !upgrade.isSkipped);
  const firstAhead = programs.find((upgrade) => !isOlder(upgrade))?.index ?? history.length;
  return { index: reached?.index ?? firstAhead - 1, version: reported };
}

function hasVersion({ parcel }: RecordedUpgrade, version: string): boolean {
  return outputHasVersion(version, parcel.change.version);
}
