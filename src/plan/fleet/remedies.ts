import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { contestedBy } from "../rollout/conflicts.ts";
import { acceptCommand, withdrawCommand } from "../rollout/fold-rollout-signal.ts";
import { lastCompletedBefore, wasCompleted } from "../rollout/last-completed.ts";
import type { Rollout } from "../rollout/rollout.ts";
import type { DueTarget } from "./due-targets.ts";

interface Surroundings {
  readonly observedState: ObservedState;
  /** All that are declared. */
  readonly units: ReadonlyMap<string, Unit>;
  /** Some node has it as it is declared. */
  readonly isSomewhere: boolean;
}

/**
 * The commands that help where a unit has failed, the best first. The change is fixed or taken back first; the same again helps where
 * the node was at fault (DESIGN §3.4), which is likelier where it had just this before.
 */
export function remediesOf(
  { id, digest, repeats, reversible, rollback }: Unit,
  failed: readonly DueTarget[],
  rollout: Rollout | null,
  { observedState, units, isSomewhere }: Surroundings,
): readonly string[] {
  if (rollout?.reason?.code === "inconclusive") return [acceptCommand(id)];
  const retry = `rollcall rollout retry ${id}`;
  if (rollout?.rolledBack) return [retry, `rollcall rollout force ${id} --reason "…"`];
  // Its health is asked again, and the service goes on running.
  if (rollout?.reason?.code === "health-unknown") return [retry];
  if (!repeats) {
    const undone = rollout === null ? [] : contestedBy(rollout);
    // Withdrawn, an upgrade stays where it is.
    if (undone.length === 0)
      return [reversible && isSomewhere ? `rollcall rollout rollback ${id}` : withdrawCommand(id), retry];
    // The same again would undo them on the next node too: one of them is not meant any more.
    return [id, ...undone.filter((unit) => units.get(unit)?.repeats === false)].map(withdrawCommand);
  }
  const before = lastCompletedBefore(observedState.rollouts, id, digest);
  const hasWorked = wasCompleted(observedState.rollouts, id, digest);
  const isRequired = () => [...units.values()].some(({ requires }) => requires.includes(id));
  // It is in no file, as it last worked, or new and not to be missed.
  if (rollback !== null || before?.isSame === true || (before === null && (hasWorked || isRequired()))) return [retry];
  const revert = `rollcall revert ${id}`;
  if (failed.every(({ isOwn }) => isOwn)) return [retry, revert];
  // Where only nodes have failed that joined, the others would lose what works.
  return hasWorked ? [retry] : [revert, retry];
}
