import type { Fleet } from "../../../desired/desired-state.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { markFreezesNotified, readFreezeLog } from "../../../observed/freeze-log.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import { Notifier } from "../../monitoring/notifier.ts";
import { freezeNotifications } from "./freeze-history.ts";

/** A fleet that adds a webhook later must not get its whole history. */
const MAX_AGE_MS = 86_400_000;

/**
 * Sends the freezes and unfreezes that the webhook has not received, and returns the reason for a failure or null.
 * Whoever freezes often lacks the webhook's secret, as the comment job does, so every `reconcile` calls this too.
 */
export async function notifyFreezes(
  fleet: Fleet,
  store: Pick<ObservedStore, "read" | "record">,
  run: Pick<RunContext, "secrets" | "webhook" | "clock">,
): Promise<string | null> {
  if (fleet.notify === null) return null;

  const { observed: files } = await store.read();
  const { freezes, notified } = readFreezeLog(files);
  const pending = freezeNotifications(freezes)
    .slice(notified)
    .filter(({ time }) => run.clock.now().getTime() - Date.parse(time) < MAX_AGE_MS);
  if (pending.length === 0) return null;

  const notifier = new Notifier(fleet, run);
  notifier.notify(pending);
  const failure = await notifier.flush();
  if (failure !== null) return failure;

  // If this write fails, the next run sends the same events again, with the same ids.
  await store.record((current) => markFreezesNotified(current, freezes.length), {
    message: "chore(freeze): notified",
    lock: null,
  });
  return null;
}
