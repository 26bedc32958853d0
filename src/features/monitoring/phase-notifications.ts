import type { ProgressEvent } from "../../model/progress-event.ts";
import type { Notification } from "../../plan/rollout/notifications.ts";
import type { Clock } from "../../ports/clock.ts";
import type { Progress } from "../../ports/progress.ts";

const ENDS: Readonly<Partial<Record<string, string>>> = {
  converged: "COMPLETED",
  "rolled-back": "ROLLED_BACK",
  "failed-rollback": "FAILED_ROLLBACK",
};

/** These outcomes end an upgrade's phases only if the node has gone back. `failed` is then a failed `rollback parcel:ID`. */
const ENDS_OF_ROLLBACK: Readonly<Partial<Record<string, string>>> = {
  ...ENDS,
  "not-fetched": "ROLLED_BACK",
  failed: "FAILED_ROLLBACK",
};

interface NotifyingRun {
  readonly runId: string;
  readonly clock: Clock;
  readonly notify: (notifications: readonly Notification[]) => void;
}

/** Wraps a progress reporter so that each change of a node's upgrade phase also sends a notification. */
export function withPhaseNotifications(progress: Progress, { runId, clock, notify }: NotifyingRun): Progress {
  const phases = new Map<string, string>();
  let unit = "";
  let count = 0;
  return {
    event: (event) => {
      progress.event(event);
      // A new wave may belong to a different unit, so its nodes' earlier phases are discarded.
      if (event.kind === "wave") {
        unit = event.unit;
        for (const node of event.nodes) phases.delete(node);
      }

      const phase = phaseOf(event, phases);
      if (phase === null || !("node" in event) || phases.get(event.node) === phase) return;

      const { node } = event;
      phases.set(node, phase);

      const type = "rollcall.node.upgrade_phase_changed";
      const data = { node, unit, phase, run_id: runId };
      notify([{ id: `${runId}/phase/${++count}`, type, subject: node, time: clock.now().toISOString(), data }]);
    },
    end: () => progress.end(),
  };
}

function phaseOf(event: ProgressEvent, phases: ReadonlyMap<string, string>): string | null {
  if (event.kind === "finished") {
    const last = phases.get(event.node);
    if (last === undefined) return null;
    return (last === "ROLLBACKING" ? ENDS_OF_ROLLBACK : ENDS)[event.outcome] ?? null;
  }
  if (event.kind !== "acting") return null;
  return event.step > event.of && phases.has(event.node) ? "ROLLBACKING" : event.phase;
}
