import type { Fleet } from "../../desired/desired-state.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import type { NotificationType } from "../../model/document/cloud-event.ts";
import type { CommandResult } from "../../output/result.ts";
import type { Notification } from "../../plan/rollout/notifications.ts";
import { cloudEvent } from "./cloud-events.ts";
import { slackMessage } from "./slack-message.ts";

/** The time allowed for sending queued notifications at the end of a run, while the fleet lock is still held. */
const FLUSH_TIMEOUT_MS = 30_000;

/** The events that are attempted even after a delivery failed, and for this much longer at the end of a run. */
const URGENT: ReadonlySet<Notification["type"]> = new Set(["rollcall.rollout.failed", "rollcall.incident"]);
const URGENT_EXTRA_MS = 15_000;

/** The events that are sent whatever `notify.on` lists. */
const ALWAYS_SENT: ReadonlySet<Notification["type"]> = new Set([
  "rollcall.audit.completed",
  "rollcall.fleet.frozen",
  "rollcall.fleet.unfrozen",
]);

/** Sends a run's events to the `notify` webhook in the background. A delivery failure never fails the run. */
export class Notifier {
  readonly #fleet: Fleet;
  readonly #run: Pick<RunContext, "secrets" | "webhook" | "clock">;
  /** The queue of deliveries. It resolves to the first error, or to null if all succeeded. */
  #sent: Promise<string | null> = Promise.resolve(null);
  /** The deadline in epoch milliseconds after which no further delivery starts. */
  #until = Number.POSITIVE_INFINITY;

  constructor(fleet: Fleet, run: Pick<RunContext, "secrets" | "webhook" | "clock">) {
    this.#fleet = fleet;
    this.#run = run;
  }

  notify(notifications: readonly Notification[]): void {
    const { notify } = this.#fleet;
    for (const notification of notifications)
      if (
        notify !== null &&
        (ALWAYS_SENT.has(notification.type) || notify.on.some((word) => isAbout(word, notification)))
      )
        this.#sent = this.#sent.then(async (failure) => {
          const own =
            failure === null || URGENT.has(notification.type) ? await this.#post(notify.url, notification) : null;
          return failure ?? own;
        });
  }

  /** Waits for queued deliveries, and returns the reason for the first failure or null. */
  flush(): Promise<string | null> {
    this.#until = this.#run.clock.now().getTime() + FLUSH_TIMEOUT_MS;
    return this.#sent;
  }

  /** Waits for queued deliveries, and adds a warning to the result if one failed. */
  async withDeliveryResult(answer: CommandResult): Promise<CommandResult> {
    return withNotifyFailure(answer, await this.flush());
  }

  async #post(reference: string, notification: Notification): Promise<string | null> {
    const { secrets, webhook, clock } = this.#run;
    if (webhook === undefined) return null;

    const until = this.#until + (URGENT.has(notification.type) ? URGENT_EXTRA_MS : 0);
    if (clock.now().getTime() > until) return "it answers too slowly";

    const url = await secrets.resolve(reference, this.#fleet.secrets);
    if (url.kind === "absent") return `this run does not have ${reference}`;
    if (url.kind === "problem") return url.message;

    const event = cloudEvent(notification, this.#fleet);
    if (this.#fleet.notify?.format !== "slack") return webhook(url.value, event, "application/cloudevents+json");

    const message = slackMessage(event);
    return message === null ? null : webhook(url.value, message, "application/json");
  }
}

/** Adds a warning about a failed delivery to a result that has none yet. */
export function withNotifyFailure(answer: CommandResult, failure: string | null): CommandResult {
  if (failure === null || "notify_failed" in (answer.document as object)) return answer;
  const line = `warn notify-failed: the webhook was not notified: ${failure}`;
  const document = { ...(answer.document as object), notify_failed: failure };
  return { ...answer, document, text: (paint) => `${answer.text(paint).trimEnd()}\n${line}\n` };
}

function isAbout(word: NotificationType, { type }: Notification): boolean {
  if (word === "phase_changed") return type === "rollcall.node.upgrade_phase_changed";
  return type === (word === "incident" ? "rollcall.incident" : `rollcall.rollout.${word}`);
}
