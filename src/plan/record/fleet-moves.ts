import type { DesiredState } from "../../desired/desired-state.ts";
import { parseUnit } from "../../model/unit.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";
import { judgeMove, listConflicts, type Move } from "./judge-move.ts";
import { codeOfRole } from "./role-code.ts";
import type { RecordedFleet } from "./writers.ts";

/** Describes how a node gets a role as a state declares it. */
export function moveTo(role: Assignment, node: string, purpose: Move["purpose"], { fleet }: DesiredState): Move {
  return { node, unit: role.unit, purpose, code: codeOfRole(role), generation: fleet.generation, digest: role.digest };
}

/** Lists the rollouts that nodes with a past still have before them. */
export function listPendingMoves({ state, observedState }: RecordedFleet): readonly Move[] {
  return state.nodes.flatMap((node) => {
    const markers = observedState.states.get(node.name)?.markers;
    if (markers === undefined) return [];

    const applied = new Map(
      markers.filter(({ result }) => result === "converged").map(({ unit, digest }) => [unit, digest]),
    );
    return assignmentsOf(node, state)
      .filter(({ unit, digest }) => applied.get(unit) !== digest && parseUnit(unit)?.kind === "role")
      .map((role) => moveTo(role, node.name, "rollout", state));
  });
}

/** Nodes on which a desired state is below the data for one reason. */
export interface ReturnBelowData {
  readonly unit: string;
  readonly nodes: readonly string[];
  readonly reason: string;
  /** Whether a run needs `rollout start --allow-irreversible`, because no merge has chosen that code. */
  readonly waits: boolean;
}

export function listReturnsBelowData(fleet: RecordedFleet): readonly ReturnBelowData[] {
  const found = listMovesWithHistory(fleet).flatMap((move) => {
    const { verdict, objections } = judgeMove(move, fleet);
    return objections.map(({ text }) => ({
      unit: move.unit,
      node: move.node,
      reason: text,
      waits: verdict !== "warned",
    }));
  });

  const groups = Map.groupBy(found, ({ unit, reason, waits }) => `${unit} ${waits} ${reason}`);
  return [...groups.values()].flatMap((alike) => {
    const nodes = [...new Set(alike.map(({ node }) => node))];
    return alike.slice(0, 1).map(({ unit, reason, waits }) => ({ unit, nodes, reason, waits }));
  });
}

/** Lists the roles whose rollout replaces code that has written data. */
export function listConvertingUnits(fleet: RecordedFleet): ReadonlySet<string> {
  const converting = listMovesWithHistory(fleet).filter((move) => listConflicts(move, fleet).length > 0);
  return new Set(converting.map(({ unit }) => unit));
}

function listMovesWithHistory(fleet: RecordedFleet): readonly Move[] {
  const { codeHistories } = fleet.state;
  return codeHistories === undefined ? [] : listPendingMoves(fleet).filter(({ unit }) => codeHistories.has(unit));
}
