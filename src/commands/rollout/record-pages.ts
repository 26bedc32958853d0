import { BOARD_RECORD, METRICS_RECORD } from "../../model/observed/observed-layout.ts";
import type { ObservedRecord } from "../../observed/observed-record.ts";
import { boardOf } from "../../plan/fleet/board.ts";
import { boardMarkdown } from "../../render/board/board-markdown.ts";
import { metricsText } from "../../render/telemetry/metrics.ts";
import type { MergedState } from "../merged-state.ts";
import { profileOf } from "./metrics.ts";

/** What people and monitoring read in the record itself, by path. */
export function recordPages(
  { state, branch, commit }: Pick<MergedState, "state" | "branch" | "commit">,
  record: ObservedRecord,
  now: Date,
): ReadonlyMap<string, string> {
  const board = boardOf(state, record, now, { source: "main", branch, commit, unmerged: false });
  return new Map([
    [BOARD_RECORD, boardMarkdown(board)],
    [METRICS_RECORD, metricsText(board, record.rollouts, profileOf(state))],
  ]);
}
