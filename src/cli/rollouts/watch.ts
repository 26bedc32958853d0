import { setTimeout as sleep } from "node:timers/promises";
import { type CommandResult, EXIT } from "../../output/result.ts";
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
    if (!isMoving(result)) return result;
    const text = result.text(PLAIN);
    if (text !== shown) process.stderr.write(`${text}\n`);
    shown = text;
  }
}

interface WithStatus {
  readonly status?: { readonly standing: string } | null;
}

/** A group has no status of its own. It moves with its components, unless it has stopped. */
function isMoving({ exitCode, document }: CommandResult): boolean {
  const shown = document as WithStatus & { readonly components?: readonly WithStatus[] };
  return exitCode === EXIT.ok && (shown.components ?? [shown]).some(({ status }) => MOVING.has(status?.standing));
}
