import { groupBy } from "../../kit/group-by.ts";
import type { Advice } from "../../model/next-step.ts";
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
  return { ...hold, advice: [...rollbackSteps(unit, context), ...hold.advice, exceptionStep(freeze, [unit.id])] };
}

/** No freeze holds a rollback, which does the work of a revert in each stage that the revert has not reached. */
function rollbackSteps({ id, targets }: Unit, context: PlanContext): Advice {
  const { stages, stageOf } = context.staging;
  if (context.holds.rollbacks.get(id)?.isHolding) return [];
  const byStage = [...groupBy(targets, ({ node }) => stageOf.get(node) ?? 0)];
  const reverted = byStage.filter(([, own]) => own.every(({ node }) => context.state.reverts?.get(id)?.has(node)));
  if (reverted.length === 0) return [];

  const nodesOf = (those: Unit["targets"]): readonly string[] => those.map(({ node }) => node);
  if (reverted.length === byStage.length) return adviseRollbackToMain(id, nodesOf(targets), context);
  return reverted.flatMap(([index, own]) => {
    const stage = stages[index]?.name;
    return stage === undefined ? [] : adviseRollbackToMain(id, nodesOf(own), context, stage);
  });
}
