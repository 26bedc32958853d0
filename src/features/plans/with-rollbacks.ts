import type { DesiredState } from "../../desired/desired-state.ts";
import type { FleetHistory } from "../../engine/releases/fleet-history.ts";
import { findRestoredReleases, type RestoredRelease } from "../../engine/releases/restored-releases.ts";
import type { PlanDocument, PlannedUnit } from "../../model/document/plan-document.ts";
import type { RoleChange } from "../../model/observed/rollback-events.ts";

/** Adds to a plan what its change has to do with earlier rollbacks. `fleet` has the planned state. */
export async function withRollbacks(
  document: PlanDocument,
  base: DesiredState | undefined,
  fleet: FleetHistory,
): Promise<PlanDocument> {
  if (base === undefined) return document;

  const restored = await findRestoredReleases({ main: base, changed: fleet.state }, fleet);
  const units: PlannedUnit[] = [];
  for (const planned of document.units) {
    const own = restored.filter(({ unit }) => unit === planned.unit);
    const described = await Promise.all(own.map((release) => describeRestored(release, fleet)));
    const distinct = [...new Map(described.map((rollback) => [JSON.stringify(rollback), rollback])).values()];
    units.push({
      ...planned,
      ...(distinct.length > 0 && { brings_back: distinct }),
    });
  }
  return { ...document, units };
}

/** A request may have undone several releases, each with changes of its own. */
async function describeRestored(
  { stage, release, rollback }: RestoredRelease,
  { commits }: FleetHistory,
): Promise<NonNullable<PlannedUnit["brings_back"]>[number]> {
  const previous = stage.releases[stage.releases.indexOf(release) + 1]?.commit;
  const changes: RoleChange[] = [];
  for (const change of rollback.span.changes) {
    const isOlder = previous !== undefined && (await commits.isAncestor(change.commit, previous));
    if (!isOlder && (await commits.isAncestor(change.commit, release.commit))) changes.push(change);
  }
  return { changes: changes.length > 0 ? changes : [...rollback.span.changes], reason: rollback.request.reason };
}
