import { setTimeout as delay } from "node:timers/promises";
import type { GitRefusal } from "../git/git-remote.ts";

/** Another writer updated the ref first. `words` is git's error message. */
export interface ConcurrentRefUpdate {
  readonly kind: "raced";
  readonly words: string;
}

/** The maximum number of attempts before a lost race is reported as a failure. */
const MAX_TRIES = 24;

/**
 * Repeats `attempt`, numbered from 1, until it no longer loses a race. Random backoff keeps writers from colliding
 * again.
 */
export async function retryOnConcurrentUpdate<Answer extends { readonly kind: string }>(
  attempt: (number: number) => Promise<Answer | ConcurrentRefUpdate>,
): Promise<Exclude<Answer, ConcurrentRefUpdate> | GitRefusal> {
  for (let number = 1; ; number++) {
    const answer = await attempt(number);
    if (!isRaced(answer)) return answer as Exclude<Answer, ConcurrentRefUpdate>;
    if (number === MAX_TRIES) {
      const message = `other writers pushed first ${MAX_TRIES} times: ${answer.words}`;
      return {
        kind: "failed",
        code: "race-lost",
        message,
        hint: "try again; check which other runs write to the observed state",
      };
    }

    await delay(Math.random() * Math.min(3000, 40 * 2 ** number));
  }
}

function isRaced(answer: { readonly kind: string }): answer is ConcurrentRefUpdate {
  return answer.kind === "raced";
}
