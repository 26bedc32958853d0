import type { Board } from "../../../model/document/board.ts";
import type { RolloutEvent } from "../../../model/observed/rollout-event.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { GRADE_LABELS } from "../../../output/text/grade-words.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { renderBoard } from "../../board/render-board.ts";
import { formatNames } from "../overview/plan-words.ts";

export interface SimulationView {
  /** The faults as the user typed them. */
  readonly simulated: string;
  readonly runs: readonly {
    readonly run_id: string;
    readonly rollouts: readonly { readonly id: string; readonly events: readonly RolloutEvent[] }[];
    /** The run's result, or null if the simulated controller was killed. */
    readonly result: { readonly stopped: { readonly reason: string } | null } | null;
  }[];
  readonly board: Board;
  readonly boardExit: number;
}

/** Renders a simulated merge run: the events of each rollout, followed by the resulting board. */
export function renderSimulation({ simulated, runs, board, boardExit }: SimulationView, paint: Paint): string {
  const what = simulated.trim() === "" ? "nothing goes wrong" : simulated;
  return [
    paint.bold(`simulated: ${escapeUnprintable(what)} · no real node was contacted`),
    ...runs.flatMap(({ run_id, rollouts, result }) => [
      "",
      paint.bold(run_id),
      ...(rollouts.length === 0 ? ["  no rollout was started"] : []),
      ...rollouts.flatMap(({ id, events }) => [
        `  ${escapeUnprintable(id)}`,
        ...events.map((event) => `    ${escapeUnprintable(line(event))}`),
      ]),
      ...(result === null ? [paint.red("  the controller was killed")] : []),
      ...(result?.stopped ? [paint.yellow(`  the run ended early: ${result.stopped.reason}`)] : []),
    ]),
    ...(board.units.some(({ standing }) => standing === "staged")
      ? [paint.yellow("  the simulation ends at the first soak or approval: faults in later stages were not tried")]
      : []),
    "",
    renderBoard(board, boardExit, paint),
  ].join("\n");
}

function line(event: RolloutEvent): string {
  switch (event.event) {
    case "created":
      return `waves: ${event.waves.map(formatNames).join(" → ")}`;
    case "round-started":
      return event.number === 0 ? "the schedule takes effect" : `round ${event.number} begins`;
    case "restart-requested":
      return "a restart is requested";
    case "rollback-requested":
      return "a rollback is requested";
    case "rollback-ended":
      return "the hold of the rollback ends";
    case "round-requested":
      return "another round is requested";
    case "promoted":
      return `promoted to ${event.stage}`;
    case "escape":
      return `gate ${event.gate} bypassed: ${event.reason}`;
    case "reviewed":
      return `merged with ${event.pull_requests.map(({ number }) => `#${number}`).join(", ")}`;
    case "wave-started":
      return `wave ${event.wave} starts`;
    case "witnesses":
      return `  health checks on ${formatNames(Object.keys(event.checks))} ${event.have_failed ? "fail" : "guard it"}`;
    case "node-started":
      return `  ${event.node} starts`;
    case "node-postponed":
      return `  ${event.node} waits for the next run`;
    case "node-succeeded":
      return `  ${event.node} applied (${GRADE_LABELS[event.grade]})`;
    case "node-failed":
      return `  ${event.node} ${event.outcome}: ${event.message}`;
    case "drift-found":
      return `  ${event.node} found changed`;
    case "remark":
      return `  ${event.node}: ${event.message}`;
    case "secrets-rotated":
      return `  ${event.node} gets new values of ${event.secrets.join(", ")}`;
    case "completed":
      return "completed";
    case "superseded":
      return `superseded: ${event.by}`;
    case "start-requested":
      return "restarted by an operator";
    case "run-ended":
      return `the run ended: ${event.reason}`;
    case "signal":
      return `signal ${event.signal} ${event.nodes.join(" ")}`.trimEnd();
  }
}
