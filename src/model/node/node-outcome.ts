import type { SavedCopy } from "./saved-copy.ts";

/**
 * What became of one node in one run: values, never exceptions. The codes are stable and closed. `observed`: it answered.
 * `open`: no run knows what became of the steps that it was sent.
 */
export const OUTCOMES = {
  /** Everything declared was read back. */
  converged: { observed: true, good: true, open: false },
  /** `check` found drift. */
  drift: { observed: true, good: false, open: false },
  /** An action failed. */
  failed: { observed: true, good: false, open: false },
  /** All actions went through and a fact still differs. */
  "not-converged": { observed: true, good: false, open: false },
  /** It failed, and is as it was before the visit. */
  "rolled-back": { observed: true, good: false, open: false },
  /** It failed, and so did its way back: part of the change is still there. */
  "failed-rollback": { observed: true, good: false, open: false },
  /** Its verify passed before anything ran, so that it does not show that the change works. */
  inconclusive: { observed: true, good: false, open: false },
  /** What the change needs could not be had at this moment: nothing was touched, and the next run tries again. */
  "not-fetched": { observed: true, good: false, open: false },
  /** Its new version runs, and a health check did not say how it is: neither a success nor a failure. */
  "health-unknown": { observed: true, good: false, open: false },
  /** It is applied, and something else on the node no longer is. */
  conflict: { observed: true, good: false, open: false },
  /** Nothing is done to this node: it has none of the roles asked for. */
  skipped: { observed: true, good: true, open: false },
  "unsupported-os": { observed: false, good: false, open: false },
  /** A node on which the questions cannot be asked or the actions cannot run (a missing program is named). */
  "unsupported-node": { observed: false, good: false, open: false },
  /** No answer, connection refused, name not found. */
  unreachable: { observed: false, good: false, open: false },
  "host-key-unknown": { observed: false, good: false, open: false },
  "host-key-changed": { observed: false, good: false, open: false },
  "auth-failed": { observed: false, good: false, open: false },
  /** `sudo -n` was refused, apart from the failure of any step. */
  "sudo-refused": { observed: false, good: false, open: false },
  /** The connection stood, but the node stopped answering. */
  "timed-out": { observed: false, good: false, open: true },
  /** Its steps took longer than a visit may: it goes on by itself, and the next run reads what became of them. */
  "in-work": { observed: true, good: false, open: true },
  /** The link was lost before the end mark: never success, never replayed; the next run reads what happened. */
  unknown: { observed: false, good: false, open: true },
  /** It did all steps, and lets no new connection in since: the change did it, so the next machine is not tried. */
  "locked-out": { observed: true, good: false, open: true },
  /** A newer run took this node over. */
  fenced: { observed: false, good: false, open: true },
  /** Another run is still at work on the node and did not stop in time. */
  busy: { observed: false, good: false, open: true },
  /** The node obeys another fleet (DESIGN §3.7). */
  "foreign-fleet": { observed: false, good: false, open: false },
  /** The node is not the machine that the roster says it is, or two nodes are one machine. */
  "identity-mismatch": { observed: false, good: false, open: false },
  "duplicate-machine": { observed: false, good: false, open: false },
} as const satisfies Record<string, { observed: boolean; good: boolean; open: boolean }>;

export type OutcomeCode = keyof typeof OUTCOMES;

/** It answered, and its steps have ended: where that is not success, it is failure. */
export function hasEnded(outcome: OutcomeCode): boolean {
  return OUTCOMES[outcome].observed && outcome !== "in-work" && outcome !== "not-fetched";
}

export interface NodeOutcome {
  readonly node: string;
  readonly outcome: OutcomeCode;
  /** One line: what happened and what to do next. Empty when there is nothing to add. */
  readonly message: string;
  /** What was copied on the node before it was overwritten. Only results have this, never observed state. */
  readonly saved?: readonly SavedCopy[];
}
