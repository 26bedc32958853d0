import type { Board, BoardDocument } from "../../model/document/board.ts";
import { formatAdvice } from "../../model/next-step.ts";
import { withHint } from "./fields.ts";

/** Builds the document of `board --json`, in which advice is text. */
export function boardJson(board: Board): BoardDocument {
  const { refused, ...desired } = board.desired;
  return {
    ...board,
    desired:
      refused === undefined ? desired : { ...desired, refused: { ...refused, hint: formatAdvice(refused.hint) } },
    units: board.units.map((unit) => ({ ...unit, pending: unit.pending.map(withHint), next: withHint(unit.next) })),
    silent: board.silent.map(withHint),
  };
}
