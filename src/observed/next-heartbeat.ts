import { type NodeOutcome, OUTCOMES } from "../model/node/node-outcome.ts";
import type { Heartbeat } from "../model/observed/node-record.ts";

export interface ContactAttempt {
  readonly outcome: NodeOutcome;
  /** The time of the attempt, in RFC 3339 format. */
  readonly at: string;
  /** The latest recheck result, if the node is marked as down. */
  readonly recheck: Heartbeat["recheck"];
  /** The drift counts from an audit that read the node. Any other attempt keeps the previous counts. */
  readonly driftAudits?: Heartbeat["drift_audits"];
}

/** Returns a node's heartbeat after an attempt to contact it. The outcome's message must already be redacted. */
export function nextHeartbeat(before: Heartbeat | undefined, attempt: ContactAttempt): Heartbeat {
  const { outcome, at, driftAudits = before?.drift_audits ?? {} } = attempt;
  const answered = OUTCOMES[outcome.outcome].observed;
  return {
    observed_at: answered ? at : (before?.observed_at ?? null),
    attempted_at: at,
    outcome: outcome.outcome,
    message: outcome.message.slice(0, MAX_MESSAGE_LENGTH),
    failing_since: answered ? null : (before?.failing_since ?? at),
    recheck: attempt.recheck,
    ...(Object.keys(driftAudits).length > 0 && { drift_audits: driftAudits }),
  };
}

const MAX_MESSAGE_LENGTH = 4000;

/** The tolerated difference between two clocks, in milliseconds. */
const CLOCK_TOLERANCE = 5 * 60_000;

/** Returns whether a stored heartbeat replaces our own. The one that we had `seen` before is older, whatever its clock said. */
export function isNewerHeartbeat(there: Heartbeat, own: Heartbeat, seen: Heartbeat | undefined, now: Date): boolean {
  return there.attempted_at !== seen?.attempted_at && hasNewerTimestamp(own.attempted_at, there.attempted_at, now);
}

/**
 * Returns whether another run's timestamp is later than ours, so that its data wins. Timestamps in the future are
 * ignored, because one wrong clock would otherwise block all later updates.
 */
export function hasNewerTimestamp(own: string, there: string, now: Date): boolean {
  const at = Date.parse(there);
  return at > Date.parse(own) && at <= now.getTime() + CLOCK_TOLERANCE;
}
