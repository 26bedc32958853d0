import { setTimeout as sleep } from "node:timers/promises";
import type { CommandResult } from "../../output/result.ts";
import { PLAIN } from "../../output/text/colour.ts";

const EVERY_MS = 5_000;

/** The rollout statuses that can change without an operator's action. */
const MOVING: ReadonlySet<unknown> = new Set(["due", "waiting"]);

/**
 * Polls a rollout's status and prints each change to stderr. Returns the final result once the rollout has ended or
 * stopped.
 */
export async function watchRolloutStatus(
  read: () => Promise<CommandResult>,
  everyMs = EVERY_MS,
): Promise<CommandResult> {
  for (let shown = ""; ; await sleep(everyMs)) {
    const result = await read();
    const { status } = result.document as { readonly status?: { readonly standing: string } | null };
    if (!MOVING.has(status?.standing)) return result;
    const text = result.text(PLAIN);
    if (text !== shown) process.stderr.write(`${text}\n`);
    shown = text;
  }
}
