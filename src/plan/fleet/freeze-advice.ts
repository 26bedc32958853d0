import { type Advice, discarding, type NextStep } from "../../model/next-step.ts";
import { activeFreeze, exceptionStep } from "../../observed/freeze.ts";
import type { Unit } from "../../units/contract.ts";
import { adviseRollbackToMain } from "../record/return-advice.ts";
import type { Hold } from "../waves/hold.ts";
import type { PlanContext } from "./plan-context.ts";

/** Extends the advice of a freeze that holds a role with the steps that leave it in force for everything else. */
export function withFreezeAdvice(hold: Hold | null, unit: Unit, context: PlanContext): Hold | null {
  if (hold?.kind !== "freeze" || unit.kind !== "role") return hold;
  const freeze = activeFreeze(context.observedState, context.now);
  if (freeze === null) return hold;

  const rollbacks = rollbackSteps(unit, context);
  const exception = exceptionStep(freeze, [unit.id]);
  if (rollbacks.length === 0) return { ...hold, advice: [...hold.advice, exception] };

  // During an incident, nobody should lift the whole freeze before trying the steps for this role.
  const unfreeze: NextStep = { do: "unfreeze", ...discarding("ends the freeze for all units") };
  return { ...hold, advice: [exception, ...rollbacks, unfreeze] };
}

/** No freeze holds a rollback, which does the work of a revert in each stage that the revert has not reached. */
function rollbackSteps({ id, targets }: Unit, context: PlanContext): Advice {
  const { stages, stageOf } = context.staging;
  if (context.holds.rollbacks.get(id)?.isHolding) return [];
  const byStage = [...Map.groupBy(targets, ({ node }) => stageOf.get(node) ?? 0)];
  const reverted = byStage.filter(([, own]) => own.every(({ node }) => context.state.reverts?.get(id)?.has(node)));
  if (reverted.length === 0) return [];

  const nodesOf = (those: Unit["targets"]): readonly string[] => those.map(({ node }) => node);
  if (reverted.length === byStage.length) return adviseRollbackToMain(id, nodesOf(targets), context);
  return reverted.flatMap(([index, own]) => {
    const stage = stages[index]?.name;
    return stage === undefined ? [] : adviseRollbackToMain(id, nodesOf(own), context, stage);
  });
}
