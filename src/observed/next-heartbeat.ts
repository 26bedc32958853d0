import { type NodeOutcome, OUTCOMES } from "../model/node/node-outcome.ts";
import type { Heartbeat } from "../model/observed/node-record.ts";

export interface ContactAttempt {
  readonly outcome: NodeOutcome;
  /** RFC 3339. */
  readonly at: string;
  /** Of a down verdict, when it was asked just now. */
  readonly recheck: Heartbeat["recheck"];
  /** Set by an audit that read the node. Any other attempt keeps the counts. */
  readonly driftAudits?: Heartbeat["drift_audits"];
}

/** What an attempt at reading a node makes of its sign of life (DESIGN §4). Messages are as the record takes them. */
export function nextHeartbeat(before: Heartbeat | undefined, attempt: ContactAttempt): Heartbeat {
  const { outcome, at, driftAudits = before?.drift_audits ?? {} } = attempt;
  const answered = OUTCOMES[outcome.outcome].observed;
  return {
    observed_at: answered ? at : (before?.observed_at ?? null),
    attempted_at: at,
    outcome: outcome.outcome,
    message: outcome.message.slice(0, MAX_WORDS),
    failing_since: answered ? null : (before?.failing_since ?? at),
    recheck: attempt.recheck,
    ...(Object.keys(driftAudits).length > 0 && { drift_audits: driftAudits }),
  };
}

const MAX_WORDS = 4000;

/** Milliseconds that two clocks may differ. */
const CLOCK_TOLERANCE = 5 * 60_000;

/**
 * Whether another run turned to the node after ours did, so that its word stays (both RFC 3339). One that is ahead of this moment was written
 * by a wrong clock: it would silence every later run until that day.
 */
export function isOvertaken(own: string, there: string, now: Date): boolean {
  const at = Date.parse(there);
  return at > Date.parse(own) && at <= now.getTime() + CLOCK_TOLERANCE;
}
