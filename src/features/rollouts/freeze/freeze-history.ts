import { formatCommand } from "../../../model/next-step.ts";
import type { FreezeEvent } from "../../../model/observed/freeze-event.ts";
import { describeFreezeTerms } from "../../../observed/freeze.ts";
import type { Notification } from "../../../plan/rollout/notifications.ts";
import type { LogLine } from "../history/render-log.ts";

/** What `history` and notifications name where other events have a rollout. */
const SUBJECT = "fleet";

export function freezeLogLine(event: FreezeEvent): LogLine {
  const what =
    event.event === "freeze"
      ? `frozen${describeFreezeTerms(event)}`
      : `unfrozen${event.reason === null ? "" : `: ${event.reason}`}`;
  return { at: event.at, rollout: SUBJECT, actor: event.actor, node: null, event: event.event, what };
}

/** Converts the freeze log to notifications, one for each event. */
export function freezeNotifications(freezes: readonly FreezeEvent[]): readonly Notification[] {
  return freezes.map((event, index) => {
    const type = event.event === "freeze" ? "rollcall.fleet.frozen" : "rollcall.fleet.unfrozen";
    const terms = event.event === "freeze" && {
      until: event.until,
      except: event.except,
      next: formatCommand("unfreeze"),
    };

    return {
      id: `${SUBJECT}/${index + 1}/${type}`,
      type,
      subject: SUBJECT,
      time: event.at,
      data: { actor: event.actor, ...(event.reason !== null && { reason: event.reason }), ...terms },
    };
  });
}
