import { type Advice, DISCARDS_WRITES, type NextStep, type RollBackRoleCommand } from "../../model/next-step.ts";
import type { Writer } from "../../model/node/release-record.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { moveTo } from "./fleet-moves.ts";
import { judgeMove, type Move } from "./judge-move.ts";
import { listUnverifiedWriters, releaseOn } from "./release-on.ts";
import type { RecordedFleet } from "./writers.ts";

export const CORRECT_RELEASE: NextStep = {
  do: "follow",
  text: "merge a corrected release (the earlier one may need its data restored)",
};

/** Advises the revert of a failed release, unless the release that it would restore is below the data on any node. */
export function adviseRevertOfFailure(unit: string, fleet: RecordedFleet): NextStep {
  const reverted = fleet.state.codeHistories?.get(unit)?.reverted;
  if (!reverted) return hasUnverifiedWriter(unit, fleet) ? CORRECT_RELEASE : { do: "revert", unit };

  const { generation, byNode } = reverted;
  const moves = Array.from(byNode, ([node, code]): Move => ({ node, unit, code, generation, purpose: "return" }));
  return areAllowed(moves, fleet) ? { do: "revert", unit } : CORRECT_RELEASE;
}

/** Advises the rollback that does the work of a merged revert on these nodes, unless it would be refused for their data. */
export function adviseRollbackToMain(
  unit: string,
  nodes: readonly string[],
  fleet: RecordedFleet,
  stage?: string,
): Advice {
  const moves = nodes.flatMap((node) => {
    const role = assignmentIn(fleet.state, unit, node);
    // The rollback takes that release from an earlier commit than any writer's.
    return role === undefined ? [] : { ...moveTo(role, node, "return", fleet.state), generation: 0 };
  });
  return areAllowed(moves, fleet) ? [{ do: "roll-back-role", unit, ...(stage !== undefined && { stage }) }] : [];
}

/** Advises a rollback, or a correction if a trial has shown that it would be refused for a step without rollback. */
export function adviseTriedRollback(command: Omit<RollBackRoleCommand, "do">, isIrreversible: boolean): Advice {
  return [isIrreversible ? CORRECT_RELEASE : { do: "roll-back-role", ...command }];
}

export type RevertTrial = "allowed" | "below-data" | "impossible";

/** Advises the revert of a commit, with the judge's warning. An empty `commit` stands for the pull request of a comment. */
export function adviseTriedRevert(commit: string, name: string, trial: RevertTrial): Advice {
  if (trial === "impossible") return [];

  const warning = trial === "below-data" ? ", and may start older code on newer data" : "";
  return [{ do: "revert", unit: commit.slice(0, 12), effect: `reverts ${name}${warning}` }];
}

/** Advises the revert of a held role. It only confirms a rollback that the judge has already seen. */
export function adviseRevertOfHeld(unit: string, changes: string): NextStep {
  return { do: "revert", unit, effect: `undoes ${changes}` };
}

/** Advises on a release with `rollback_data` that has failed after it took requests. */
export function adviseAfterOpening(unit: string): Advice {
  return [
    { do: "follow", text: "merge a corrected release, which keeps the data" },
    { do: "roll-back-role", unit, withData: true, effect: DISCARDS_WRITES },
    { do: "retry", unit },
  ];
}

/** Advises on a rollout that the judge has stopped. */
export function adviseBelowData(unit: string): Advice {
  return [
    { do: "follow", text: "merge a corrected release" },
    { do: "start", unit, allowsIrreversible: true, needsReason: true, effect: "starts main's release on that data" },
  ];
}

/** If the release that a revert restores is unknown, as in a shallow clone or after a rename, it counts as below such a writer. */
function hasUnverifiedWriter(unit: string, { state, observedState }: RecordedFleet): boolean {
  return [...observedState.states].some(([node, { markers }]) => {
    const marker = markers.find((other) => other.unit === unit);
    if (marker === undefined) return false;

    const writersOf = (role: string): readonly Writer[] => releaseOn(node, role, observedState).writers;
    const leaving = markers.filter((other) => other.result !== "released" && !assignmentIn(state, other.unit, node));
    const replacesRole = marker.proved === null && leaving.some((other) => writersOf(other.unit).length > 0);
    const unverified = replacesRole ? writersOf(unit) : listUnverifiedWriters(node, marker, observedState);
    return unverified.some((writer) => writer.code !== null && writer.unit === unit);
  });
}

function areAllowed(moves: readonly Move[], fleet: RecordedFleet): boolean {
  return moves.every((move) => judgeMove(move, fleet).verdict === "allowed");
}
