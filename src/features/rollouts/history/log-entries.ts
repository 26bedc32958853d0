import { abbreviateList } from "../../../kit/text.ts";
import { isUnknownOutcome, type OutcomeCode } from "../../../model/node/node-outcome.ts";
import type { RolloutEvent } from "../../../model/observed/rollout-event.ts";
import { actionNameOf, OPERATOR_ACTIONS } from "../../../model/operator-action.ts";
import { describeSecretChange } from "../../../observed/recorded-items.ts";
import { isContinuousUnit } from "../../../units/kinds.ts";

/** One line of rollout history. */
export interface LogEntry {
  readonly at: string;
  /** The id of the rollout, such as `role:edge@0123456789ab`. */
  readonly rollout: string;
  readonly actor: string;
  /** The node that the entry concerns, or null for the rollout as a whole. */
  readonly node: string | null;
  readonly event: RolloutEvent["event"];
  /** A human-readable description in one line. */
  readonly what: string;
}

/** Returns rollout history, newest first, optionally limited to one unit and to the events of the nodes in `names`. */
export function logEntries(
  rollouts: ReadonlyMap<string, readonly RolloutEvent[]>,
  { unit, names }: { readonly unit: string | null; readonly names: ReadonlySet<string> | null },
): readonly LogEntry[] {
  const entries = [...rollouts].flatMap(([rollout, events]) => {
    if (unit !== null && rollout !== unit && !rollout.startsWith(`${unit}@`)) return [];
    // One log covers both applying and removing the unit, so track which nodes the current round removes it from.
    let leaving: ReadonlySet<string> = new Set();
    return events.flatMap((event) => {
      if (event.event === "created")
        leaving = new Set(event.targets.flatMap((target) => (target.action === "release" ? [target.node] : [])));
      return entryOf(rollout, event, leaving) ?? [];
    });
  });
  const asked = names === null ? entries : entries.filter(({ node }) => node !== null && names.has(node));
  // Reverse first, so that later events come first among those with equal timestamps.
  return asked.toReversed().sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
}

function entryOf(rollout: string, event: RolloutEvent, leaving: ReadonlySet<string>): LogEntry | null {
  const node = "node" in event ? event.node : null;
  const isLeaving = node === null ? leaving.size > 0 : leaving.has(node);
  const description =
    describeActionEvent(rollout, event) ??
    describeEvent(
      event,
      isLeaving ? (isContinuousUnit(rollout.slice(0, rollout.lastIndexOf("@"))) ? "unassigned" : "rolled back") : null,
    );
  if (description === null) return null;

  const { at, actor } = event;
  return { at, rollout, actor, node, event: event.event, what: description };
}

/**
 * Describes an event, or returns null if it is not worth showing. `left` is the word for a removal, or null if the unit
 * is being applied.
 */
function describeEvent(event: RolloutEvent, left: "unassigned" | "rolled back" | null): string | null {
  switch (event.event) {
    case "created":
      return `${left === null ? "started" : `to be ${left}, started`} by ${event.created_by}: ${abbreviateList(event.targets.map(({ node }) => node))}, generation ${event.generation}${event.commit === null ? ", not merged" : `, commit ${event.commit.slice(0, 7)}`}`;
    case "promoted":
      return `promoted to ${event.stage}`;
    case "escape":
      return `bypassed ${event.gate}: ${event.reason}`;
    case "reviewed":
      return event.pull_requests.map(describeReview).join("; ");
    case "node-succeeded":
      return left ?? (event.grade === "transition" ? "applied" : "already as declared");
    case "node-failed":
      return `${describeBadOutcome(event.outcome)}: ${event.message}`;
    case "drift-found":
      return describeFoundDrift(event.items, event.more);
    case "remark":
      return event.message;
    case "secrets-rotated":
      return event.secrets.map(describeSecretChange).join(", ");
    case "completed":
      return left === null ? "applied on all its nodes" : `${left} on all of them`;
    case "superseded":
      return `superseded by ${event.by}`;
    case "start-requested":
      return `restarted${event.reason === null ? "" : `: ${event.reason}`}`;
    case "round-started":
      return event.number === 0
        ? "the schedule took effect"
        : `round ${event.number} began, due at ${event.due_at}: ${abbreviateList(event.nodes)}`;
    case "round-requested":
      return `another round requested${event.reason === null ? "" : `: ${event.reason}`}`;
    case "signal": {
      const nodes = event.nodes.length === 0 ? "" : ` ${abbreviateList(event.nodes)}`;
      return `${event.signal}${nodes}${event.reason === null ? "" : `: ${event.reason}`}`;
    }
    case "run-ended":
      return `the run ended early (${event.reason}); the next one continues`;
    case "rollback-requested":
    case "rollback-ended":
      return describeRollbackEvent(event);
    case "restart-requested":
    case "wave-started":
    case "witnesses":
    case "node-started":
    case "node-postponed":
      return null;
  }
}

/** Describes the events that mean something else in the log of an operator's action, and returns null for all others. */
function describeActionEvent(rollout: string, event: RolloutEvent): string | null {
  const action = actionNameOf(rollout);
  if (action === null) return null;

  switch (event.event) {
    case "restart-requested":
      return `${action}${event.services ? ` of ${event.services.join(", ")}` : ""}${event.words ? ` ${event.words.join(" ")}` : ""} requested${event.reason === null ? "" : `: ${event.reason}`}`;
    case "node-succeeded":
      return OPERATOR_ACTIONS[action].done;
    case "completed":
      return `${OPERATOR_ACTIONS[action].done} on all its nodes`;
    case "superseded":
      return `ended unfinished: ${event.by}`;
    case "run-ended":
      return `the run ended early (${event.reason}); repeat the command to continue`;
    default:
      return null;
  }
}

function describeRollbackEvent(
  event: Extract<RolloutEvent, { event: "rollback-requested" | "rollback-ended" }>,
): string {
  const reason = event.reason === null ? "" : `: ${event.reason}`;
  if (event.event === "rollback-ended")
    return `the hold of the rollback ended with ${event.commit === null ? "start" : `commit ${event.commit.slice(0, 7)}`}${reason}`;
  const nodes = event.pins.flatMap(({ node, from }) => (from === null ? [] : node));
  const override = event.irreversible.length === 0 ? "" : " with --allow-irreversible";
  return `rollback of ${abbreviateList(nodes)} requested${override}${reason}`;
}

function describeReview({
  number,
  approved_by: by,
  approved_earlier: earlier,
}: Extract<RolloutEvent, { event: "reviewed" }>["pull_requests"][number]) {
  if (by === null) return `merged with #${number}, whose approvals are not known`;
  const words = [
    ...(by.length > 0 ? [`approved by ${by.join(", ")}`] : []),
    ...(earlier.length > 0 ? [`of which ${earlier.join(", ")} approved an earlier commit`] : []),
  ];
  return `merged with #${number}, ${words.join(", ") || "which nobody approved"}`;
}

function describeFoundDrift(items: readonly string[], more: number): string {
  const names = [...items, ...(more === 0 ? [] : [`${more} more`])].join(", ");
  return names === "" ? "as applied again" : `found changed on the node: ${names}`;
}

function describeBadOutcome(outcome: OutcomeCode): string {
  return isUnknownOutcome(outcome) ? outcome : `failed, ${outcome}`;
}
