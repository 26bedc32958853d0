import { BOARD_FILE, METRICS_FILE, RENDERED_ROLES_FILE } from "../../model/observed/observed-layout.ts";
import { STORED_FORMAT } from "../../model/observed/stored-format.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { boardOf } from "../../plan/fleet/board.ts";
import { describeRenderedRoles } from "../../plan/fleet/rendered-roles.ts";
import type { MergedState } from "../../workspace/merged-state.ts";
import { boardMarkdown } from "../board/board-markdown.ts";
import { metricProfileLookup } from "../monitoring/metrics.ts";
import { metricsText } from "../monitoring/metrics-text.ts";

/** Renders the board and metrics files that are committed with the observed state, keyed by path. */
export function renderBoardAndMetricsFiles(
  { state, branch, commit }: Pick<MergedState, "state" | "branch" | "commit">,
  observedState: ObservedState,
  now: Date,
): ReadonlyMap<string, string> {
  const board = boardOf(state, observedState, now, { source: "main", branch, commit, unmerged: false });
  return new Map([
    [BOARD_FILE, boardMarkdown(board)],
    [METRICS_FILE, metricsText(board, observedState.rollouts, metricProfileLookup(state))],
  ]);
}

/** Returns the file from which plans learn what main renders to, or no file if they could not use it. */
export function renderedRolesFile({ state, files, warnings }: MergedState): ReadonlyMap<string, string> {
  const rendered = describeRenderedRoles(state, files, warnings);
  return new Map(
    rendered === null ? [] : [[RENDERED_ROLES_FILE, `${JSON.stringify({ v: STORED_FORMAT, ...rendered }, null, 1)}\n`]],
  );
}
