import type { DesiredState } from "../../../desired/desired-state.ts";
import type { PlannedUnit, PlannedWork } from "../../../model/document/plan-document.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { resourceType } from "../../../resources/index.ts";
import { declarationOf } from "../../../units/index.ts";

/** Returns whether a command only guards a change, as a validator, a health check or a drain does. */
export function isGuardCommand({ step }: { readonly step: string }): boolean {
  return step === "validate" || step === "health" || step === "drain out" || step === "drain in";
}

/** Adds the guards of a unit's work that were reviewed before, because the base declares them in the same words. */
export function withRoutineChecks(
  planned: PlannedUnit,
  parts: readonly PlannedWork[],
  { state, baseState }: { readonly state: DesiredState; readonly baseState: DesiredState | null },
): PlannedUnit {
  const { unit } = planned;
  const groups = [...planned.groups, ...parts.filter((work) => work.unit === unit)];
  const before = baseState === null ? [] : (declarationOf(unit, baseState)?.resources ?? []);
  const declared = before
    .flatMap(({ spec }) => resourceType(spec.type).scripts?.runs(spec) ?? [])
    .filter(isGuardCommand);
  const drains = [...(baseState?.roles.values() ?? [])].flatMap(({ name, drain }) =>
    drain === undefined || drain.on.join() !== state.roles.get(name)?.drain?.on.join() ? [] : [drain.out, drain.in],
  );
  const known = new Set([...declared.map(({ text }) => text), ...drains]);

  const guards = groups.flatMap(({ items }) => items.flatMap(({ runs }) => runs.filter(isGuardCommand)));
  const routine = {
    notes: planned.routine?.notes ?? [],
    commands: [...new Set(guards.map(({ text }) => text))].filter((text) => known.has(text)),
    health: declarationOf(unit, state)?.resources.some(({ spec }) => isHealthCheck(spec)) ?? false,
  };
  return { ...planned, routine };
}
