import { setTimeout as delay } from "node:timers/promises";
import { createCommandMap } from "../system/command-state.ts";
import { writeText } from "../system/streams.ts";
import { tryGit } from "./git-process.ts";

const DEFAULT_SECONDS = 60;
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 5000;

/**
 * The time at which each repository stops retrying its remote. All git commands share it, so an outage delays a run
 * only once.
 */
const deadlines = createCommandMap<number>();

/** Repeats `attempt` with backoff until `outageIn` reports no outage or the deadline passes. */
export async function retryDuringOutage<Answer>(
  directory: string,
  attempt: () => Promise<Answer>,
  outageIn: (answer: Answer) => string | null,
): Promise<Answer> {
  for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MS)) {
    const started = performance.now();
    const answer = await attempt();
    const cause = outageIn(answer);
    if (cause === null) {
      deadlines.delete(directory);
      return answer;
    }

    const deadline = deadlines.get(directory) ?? started + 1000 * (await retrySeconds(directory));
    deadlines.set(directory, deadline);
    const left = deadline - performance.now();
    if (left <= 0) return answer;

    if (pause === FIRST_PAUSE_MS)
      writeText(
        process.stderr,
        `the git remote is unreachable, retrying for ${Math.ceil(left / 1000)} s: ${cause.replace(/\p{C}/gu, "")}\n`,
      );
    await delay(Math.min(pause, left));
  }
}

async function retrySeconds(directory: string): Promise<number> {
  return Number((await tryGit(directory, "config", "--type=int", "rollcall.remoteRetrySeconds")) ?? DEFAULT_SECONDS);
}
