import type { Board, BoardDocument, PendingNode } from "../../model/document/board.ts";
import { formatAdvice } from "../../model/next-step.ts";
import { pickJsonFields, withHint } from "../../output/json/fields.ts";

/** Builds the document of `board --json`, in which advice is text. */
export function boardJson(board: Board): BoardDocument {
  const { refused, ...desired } = board.desired;
  return {
    ...board,
    desired:
      refused === undefined ? desired : { ...desired, refused: { ...refused, hint: formatAdvice(refused.hint) } },
    units: board.units.map((unit) => ({ ...unit, pending: unit.pending.map(pendingJson), next: withHint(unit.next) })),
    silent: board.silent.map(withHint),
  };
}

function pendingJson(node: PendingNode): BoardDocument["units"][number]["pending"][number] {
  return pickJsonFields(withHint(node), "node", "reason", "since", "detail", "hint");
}
