import { ExpectedError } from "../../kit/expected-error.ts";

export const POLL_MS = 10_000;

/** GitHub asks clients to wait a minute after a rate limit. */
const LIMIT_PAUSE_MS = 60_000;

const LIMIT_CODES: readonly string[] = ["rate-limited", "secondary-limit"];
const OUTAGE_CODES: readonly string[] = ["server", "network", "remote-unreachable"];

/** These are usually final. GitHub also gives them for a moment after a write, or when its check of a rule times out. */
const DOUBTFUL_CODES: readonly string[] = ["not-found", "validation", "push-declined", "push-protected"];
const MAX_DOUBTS = 5;

/** Decides after which errors a job with `--merge` tries again. */
export class RetryPolicy {
  #doubts = 0;

  /** Returns the pause before the next attempt, or null if the error is final. */
  pauseAfter(error: unknown): { readonly code: string; readonly milliseconds: number } | null {
    if (!(error instanceof ExpectedError)) return null;

    const { code } = error;
    if (LIMIT_CODES.includes(code)) return { code, milliseconds: LIMIT_PAUSE_MS };
    if (OUTAGE_CODES.includes(code)) return { code, milliseconds: POLL_MS };

    this.#doubts += 1;
    return DOUBTFUL_CODES.includes(code) && this.#doubts <= MAX_DOUBTS ? { code, milliseconds: POLL_MS } : null;
  }

  noteSuccess(): void {
    this.#doubts = 0;
  }
}
