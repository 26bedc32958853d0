import type { DesiredState } from "../../../desired/desired-state.ts";
import type { Parcel } from "../../../desired/parcels/parcel.ts";
import { selectorMatchesNode } from "../../../desired/selectors.ts";
import { parseUnit, unitId } from "../../../model/unit.ts";
import { isManualParcel } from "../../../units/command-parcel.ts";

export interface RehearsedParcels {
  readonly parcels: DesiredState["parcels"];
  readonly notes: readonly string[];
}

/**
 * Selects the parcels that the change adds or edits, drafts included. Earlier ones are history: they were written for
 * machines as those were at the time.
 */
export function selectRehearsedParcels(base: DesiredState | null, head: DesiredState, now: Date): RehearsedParcels {
  const withdrawn = new Set(head.fleet.withdrawn.map(({ parcel }) => parcel));
  const added = [...head.parcels.values()].filter((parcel) => !withdrawn.has(parcel.id) && isNew(parcel, base));
  const obstacles = new Map(added.map((parcel) => [parcel.id, obstacleOf(parcel)]));
  const isLeftOut = (unit: string): boolean => {
    const parsed = parseUnit(unit);
    return parsed?.kind === "parcel" && obstacles.get(parsed.name) !== null;
  };

  // Each pass may leave out a parcel that a further one waits for.
  for (let pass = 0; pass < added.length; pass++)
    for (const { id, after } of added) {
      const missing = obstacles.get(id) === null ? after.find(isLeftOut) : undefined;
      if (missing !== undefined) obstacles.set(id, `it needs ${missing}, which the machines do not get`);
    }

  const runnable = added.filter(({ id }) => obstacles.get(id) === null);
  return {
    parcels: new Map(runnable.map((parcel) => [parcel.id, readyToRun(parcel, head, now)])),
    notes: [...obstacles].flatMap(([id, why]) =>
      why === null ? [] : `${unitId("parcel", id)} did not run, because ${why}.`,
    ),
  };
}

function isNew({ id, digest, registration }: Parcel, base: DesiredState | null): boolean {
  const before = base?.parcels.get(id);
  return before?.digest !== digest || (before.registration === null && registration !== null);
}

function obstacleOf(parcel: Parcel): string | null {
  const { kind } = parcel.change;
  if (kind === "upgrade" || kind === "group") return "an upgrade needs the service as it runs today";
  if (parcel.repeat !== undefined) return "it runs in rounds";
  return isManualParcel(parcel) ? "it is applied by hand" : null;
}

function readyToRun({ window: _window, ...parcel }: Parcel, { nodes, roles, fleet }: DesiredState, now: Date): Parcel {
  const targets = nodes
    .filter((node) => parcel.selectors.some((selector) => selectorMatchesNode(selector, node, roles)))
    .map(({ name }) => name);
  const draft = { generation: fleet.generation, by: "rehearsal", targets, escapes: [] };

  return {
    ...parcel,
    risk: "safe",
    canary: null,
    start: "on-merge",
    // A check skips a parcel that was registered long ago.
    registration: { ...(parcel.registration ?? draft), at: now.toISOString() },
  };
}
