import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { nextTimes } from "../../../kit/schedule.ts";
import type { PlannedSchedule } from "../../../model/document/planned-schedule.ts";
import { parseUnit } from "../../../model/unit.ts";
import { resourceType } from "../../../resources/index.ts";
import { declarationOf } from "../../../units/index.ts";
import { PARCEL_KIND } from "../../../units/parcel.ts";
import { isRecurring, type RecurringUnit } from "../../../units/unit-predicates.ts";

interface ScheduleSource {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly now: Date;
}

const SHOWN_ROUNDS = 3;

/** Returns the recurring parcels that the base lacks, or that run on nodes on which they did not run there. */
export function plannedSchedules({ state, baseState, now }: ScheduleSource): PlannedSchedule[] {
  const before = new Map(
    baseState === null ? [] : recurringUnits(baseState).map((unit) => [unit.id, targetsOf(unit, baseState)]),
  );
  return recurringUnits(state).flatMap((unit): PlannedSchedule[] => {
    const parcel = state.parcels.get(parseUnit(unit.id)?.name ?? "");
    if (parcel?.repeat === undefined) return [];

    const { repeat, change } = parcel;
    const known = new Set(before.get(unit.id)?.flatMap(namesOf));
    const targets = targetsOf(unit, state);
    const added = targets.filter((node) => !namesOf(node).some((name) => known.has(name)));
    if (before.has(unit.id) && added.length === 0) return [];

    const specs = declarationOf(unit.id, state)?.resources.map(({ spec }) => spec) ?? [];
    return [
      {
        unit: unit.id,
        title: unit.title,
        digest: parcel.digest,
        repeat: repeat.text,
        zone: repeat.zone,
        ...(unit.pace.window && { window: unit.pace.window.text }),
        next: nextTimes(repeat, now, SHOWN_ROUNDS).map((time) => time.toISOString()),
        is_new: !before.has(unit.id),
        nodes: added.map(({ name }) => name).sort(),
        targets: targets.length,
        updates: change.kind === "patch" ? change.updates : null,
        reboots: unit.reboot !== "never",
        ...(change.kind === "patch" && change.restart === "if-needed" && { restarts: true }),
        ...(change.kind === "patch" && change.autoremove !== "never" && { autoremove: change.autoremove }),
        runs: specs
          .flatMap((spec) => resourceType(spec.type).scripts?.runs(spec) ?? [])
          .map(({ step, text, as }) => ({ step, text, as })),
        payload: parcel.files.map(({ name }) => name),
      },
    ];
  });
}

function recurringUnits(state: DesiredState): readonly RecurringUnit[] {
  const hasAny = [...state.parcels.values()].some(({ recurrence }) => recurrence !== undefined);
  return hasAny ? PARCEL_KIND.units(state).filter(isRecurring) : [];
}

function targetsOf({ id, recurrence }: RecurringUnit, { nodes }: DesiredState): readonly Node[] {
  const selected = new Set(recurrence.targets);
  return nodes.filter(
    ({ name, inactive, declines }) =>
      selected.has(name) && inactive !== "retired" && !declines.some(({ unit }) => unit === id),
  );
}

/** A renamed node is no new target. */
function namesOf({ name, aliases }: Node): readonly string[] {
  return [name, ...aliases];
}
