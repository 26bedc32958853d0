import { stageNameOf } from "../../../desired/stage-of.ts";
import { TODAY } from "../../../engine/deployed/earlier-commits.ts";
import { withHistoryOfMove } from "../../../engine/releases/code-history.ts";
import type { FleetHistory } from "../../../engine/releases/fleet-history.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { Advice } from "../../../model/next-step.ts";
import { withCurrentNodeNames } from "../../../observed/observed-state.ts";
import { moveTo } from "../../../plan/record/fleet-moves.ts";
import { releaseOn } from "../../../plan/record/release-on.ts";
import { adviseRemovalOfTrial, UNDO_TRIAL } from "../../../plan/record/return-advice.ts";
import type { RoleRollback } from "../../../plan/rollback/role-rollback.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import type { RoleReleases } from "./role-releases.ts";
import { ambiguous, NOTHING_TO_ROLL_BACK, type RollbackAsked, type RollbackRefusal } from "./rollback-request.ts";

/** A trial is in no release until `reconcile` has recorded its merge, so the newest release may not be the last change. */
export function refuseUnrecordedTrial(role: RoleReleases): RollbackRefusal | null {
  if (listTrialNodes(role).length === 0) return null;

  const text = "roll back only the other nodes with --to (the change then stays while the role is held)";
  return {
    ...ambiguous(`the newest release of ${role.unit} may not be its last change`),
    hint: [...UNDO_TRIAL, { do: "follow", text }],
  };
}

/** Refusals describe the releases of stages, so each must also name the nodes that run something else. */
export function mentionTrial(refusal: RollbackRefusal, role: RoleReleases, asked: RollbackAsked): RollbackRefusal {
  const nodes = listTrialNodes(role);
  if (nodes.length === 0) return refusal;

  const message = `${refusal.message}; a change was applied unmerged on ${abbreviateList(nodes)}, and no rollback undoes it`;

  // A held role and a pull request get the advice to revert them.
  const needsRevert = role.last?.endedBy === null || asked.pullRequest !== null;
  const isOnlyChange = refusal.code === NOTHING_TO_ROLL_BACK && !needsRevert;
  return { ...(isOnlyChange && { hint: UNDO_TRIAL }), ...refusal, message };
}

/** Advises on each node that keeps an unmerged change, although the rest of its stage has gone back. */
export async function adviseOnLeftTrials(
  { unit, pins, span, isHolding }: RoleRollback,
  fleet: FleetHistory,
): Promise<readonly Advice[]> {
  const { state, observedState, commits } = fleet;
  const returning = new Set(state.nodes.filter(({ name }) => pins.get(name)?.from));
  const stages = new Set(Array.from(returning, (node) => stageNameOf(node, state)));
  const left = state.nodes
    .filter((node) => !returning.has(node) && stages.has(stageNameOf(node, state)))
    .filter(({ name }) => releaseOn(name, unit, observedState).present?.commit === null);
  const target = isHolding && left.length > 0 ? await commits.load(span.target, unit, TODAY) : null;
  if (target === null) return [];

  const advice: Advice[] = [];
  for (const { name } of left) {
    const role = assignmentIn(target, unit, name);
    if (role === undefined) continue;

    const move = moveTo(role, name, "return", target);
    advice.push([adviseRemovalOfTrial(move, await withHistoryOfMove(move, fleet))]);
  }
  return advice;
}

function listTrialNodes({ unit, stages, fleet }: RoleReleases): readonly string[] {
  const observedState = withCurrentNodeNames(fleet.observedState, fleet.state.nodes);
  return stages
    .flatMap((stage) => stage.nodes.map(({ name }) => name))
    .filter((node) => releaseOn(node, unit, observedState).present?.commit === null);
}
