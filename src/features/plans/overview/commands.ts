import type { PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { PlannedSchedule } from "../../../model/document/planned-schedule.ts";
import { isGuardCommand } from "../document/routine-checks.ts";
import { distinct, effectsOf, groupAlike, itemLabel, nodesOf } from "./effects.ts";

/** A shell command that a plan runs or installs on nodes. */
export interface PlannedCommand {
  readonly step: string;
  readonly text: string;
  readonly as: string;
  readonly units: readonly string[];
  readonly nodes: readonly string[];
  /** The id of a command, the name of a resource that runs it later, or null if the step says enough. */
  readonly name: string | null;
  /** Whether it is a validator, health check or drain command that was reviewed before. */
  readonly isRoutine: boolean;
}

/** Lists each distinct command once, in plan order. */
export function commandsOf({ schedules = [] }: PlanDocument, units: readonly PlannedUnit[]): readonly PlannedCommand[] {
  const scheduled = new Set(schedules.map(({ unit }) => unit));
  return [...schedules.flatMap(scheduledCommands), ...itemCommands(units.filter(({ unit }) => !scheduled.has(unit)))];
}

function itemCommands(units: readonly PlannedUnit[]): readonly PlannedCommand[] {
  const all = units
    .flatMap((unit) => effectsOf(unit))
    .flatMap(({ unit, item, nodes }) =>
      item.runs.map((run) => ({
        ...run,
        unit: unit.unit,
        nodes,
        name: item.id !== undefined || (run.step === "apply" && item.verb === "write") ? itemLabel(item) : null,
        isRoutine: isGuardCommand(run) && (unit.routine?.commands.includes(run.text) ?? false),
      })),
    );
  return groupAlike(all, ({ name, step, text, as, isRoutine }) => [name, step, text, as, isRoutine]).map((those) => {
    const { name, step, text, as, isRoutine } = those[0];
    return { name, step, text, as, isRoutine, units: distinct(those.map(({ unit }) => unit)), nodes: nodesOf(those) };
  });
}

function scheduledCommands({ unit, nodes, runs }: PlannedSchedule): readonly PlannedCommand[] {
  return runs.map(({ step, text, as }) => ({ step, text, as, units: [unit], nodes, name: null, isRoutine: false }));
}
