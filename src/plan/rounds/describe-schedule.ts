import { formatStep } from "../../model/next-step.ts";
import { isRecurring } from "../../units/unit-predicates.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";

/** Says when a recurring parcel's next round begins, or why it has not. */
export function describeSchedule({ unit, nextRound }: Pick<UnitPlan, "unit" | "nextRound">): string {
  if (nextRound === undefined || !isRecurring(unit)) return "";

  const { schedule, round } = unit.recurrence;
  const { at, isDue, starts, obstacle } = nextRound;

  const current = round?.number ?? 0;
  const name = `round ${current + 1}`;
  if (isDue) {
    const since = `since ${withoutFraction(at ?? "")}`;
    if (starts) return `${name} is due ${since}`;
    return `${name} is overdue ${since}: ${obstacle?.detail ?? `it waits for round ${current}`}`;
  }

  if (obstacle !== null) return `${name} cannot begin: ${obstacle.detail}`;
  if (schedule.fields === null) return `${name} waits for ${formatStep({ do: "start", unit: unit.id })}`;
  return at === null ? "the schedule takes effect with the next run" : `${name} is due at ${withoutFraction(at)}`;
}

function withoutFraction(moment: string): string {
  return moment.replace(/\.\d+/, "");
}
