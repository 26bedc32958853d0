import type { CloudEvent } from "../../model/document/cloud-event.ts";
import { formatAdvice } from "../../model/next-step.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { applyEventToDraft, rolloutState } from "./fold-rollout.ts";
import { unblockAdvice } from "./fold-rollout-signal.ts";
import type { Rollout, RolloutState } from "./rollout.ts";
import type { RolloutDraft } from "./rollout-draft.ts";

/** A rollout event that is sent to the fleet's webhook. */
export type Notification = Pick<CloudEvent, "id" | "type" | "subject" | "time" | "data">;

const EVENT_TYPE_BY_STATE: Readonly<Partial<Record<RolloutState, CloudEvent["type"]>>> = {
  paused: "rollcall.rollout.paused",
  failed: "rollcall.rollout.failed",
  completed: "rollcall.rollout.completed",
  canceled: "rollcall.rollout.completed",
  superseded: "rollcall.rollout.completed",
  rolled_back: "rollcall.rollout.rollback_completed",
};

/**
 * The outcomes that need an operator, with their incident categories. The message includes an upgrade's recovery plan.
 */
const INCIDENTS: Readonly<Partial<Record<OutcomeCode, string>>> = {
  "failed-rollback": "upgrade_failed",
  "health-unknown": "upgrade_stalled",
};

/** Converts an event log to notifications, in order. Events before the index `from` produce none. */
export function notificationsOf(events: readonly RolloutEvent[], from = 0): readonly Notification[] {
  const found: Notification[] = [];
  let draft: RolloutDraft | null = null;
  let state: RolloutState | null = null;
  events.forEach((event, index) => {
    const isFirst = draft === null;
    draft = applyEventToDraft(draft, event);
    if (draft === null) return;
    const before = state;
    // Skip recomputing the state after each successful node, which is slow and matters only during a rollback.
    if (event.event !== "node-succeeded" || draft.rolledBack !== null)
      state = rolloutState(draft, draft.supersededBy).state;
    if (index >= from)
      found.push(...notificationsForEvent(event, draft, { isFirst, before, state: state ?? "pending" }));
  });
  return found;
}

/**
 * Returns the notifications for a run's events after the first `told`, and the run's total event count as `own`.
 * Operator signals that came just before those events are included.
 */
export function runNotifications(events: readonly RolloutEvent[], runId: string, notifiedCount: number) {
  const own = events.flatMap(({ run_id }, index) => (run_id === runId ? [index] : []));
  const first = own[notifiedCount];
  if (first === undefined) return { notifications: [], own: own.length };
  const before = events.findLastIndex(({ event }, index) => index < first && event !== "signal");
  return { notifications: notificationsOf(events, before + 1), own: own.length };
}

function notificationsForEvent(
  event: RolloutEvent,
  draft: RolloutDraft,
  change: { readonly isFirst: boolean; readonly before: RolloutState | null; readonly state: RolloutState },
): readonly Notification[] {
  const notification = (type: CloudEvent["type"], subject: string, data: CloudEvent["data"]): Notification => ({
    id: `${draft.id}/${event.seq}/${type}`,
    type,
    subject,
    time: event.at,
    data: { rollout: draft.id, unit: draft.unit, run_id: event.run_id, actor: event.actor, ...data },
  });

  const { isFirst, before, state } = change;
  const ofRollout = (type: CloudEvent["type"]) => {
    const current = rolloutState(draft, draft.supersededBy);
    const next = formatAdvice(unblockAdvice({ ...draft, ...current }));
    const why = {
      ...(current.reason !== null && { reason: current.reason.detail }),
      ...(current.reason?.code === "no-answer" && { unknown: true }),
    };
    return notification(type, draft.id, { state, ...why, ...(next === "" ? {} : { next }), ...rolloutProgress(draft) });
  };

  const changed = EVENT_TYPE_BY_STATE[state];
  const stopped = changed === undefined || state === before ? [] : [ofRollout(changed)];
  switch (event.event) {
    case "node-started":
      // A wave that was logged after a hold is postponed, and visits no node.
      if (draft.hold !== null) return [];
      return [notification("rollcall.node.upgrade_started", event.node, { node: event.node })];
    case "node-succeeded":
      return [
        notification("rollcall.node.upgrade_completed", event.node, { node: event.node, outcome: "converged" }),
        ...stopped,
      ];
    case "node-failed": {
      const { node, outcome, message } = event;
      const data = { node, outcome, message };
      const category = draft.rolledBack === null ? INCIDENTS[outcome] : "upgrade_rollback_failed";
      const incident = category === undefined ? [] : [notification("rollcall.incident", node, { category, ...data })];
      return [notification("rollcall.node.upgrade_completed", node, data), ...incident, ...stopped];
    }
    case "created":
      return isFirst ? [ofRollout("rollcall.rollout.started")] : [];
    case "wave-started":
      return event.wave === 1 || draft.hold !== null ? [] : [ofRollout("rollcall.rollout.progress")];
    case "signal":
      if (event.signal === "rollback") return [ofRollout("rollcall.rollout.rollback_initiated")];
  }
  return stopped;
}

/** Counts a rollout's waves and nodes. These numbers are derived and never stored. */
export function rolloutProgress({ nodes, wave, waves }: Pick<Rollout, "nodes" | "wave" | "waves">) {
  const all = [...nodes.values()];
  const count = (state: string) => all.filter((node) => node.state === state).length;
  return { wave, waves: waves.length, nodes: all.length, succeeded: count("succeeded"), failed: count("failed") };
}
