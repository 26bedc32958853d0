import type { Fleet } from "../../desired/desired-state.ts";
import type { CloudEvent } from "../../model/document/cloud-event.ts";
import type { Notification } from "../../plan/rollout/notifications.ts";

export function cloudEvent(notification: Notification, { identity }: Pick<Fleet, "identity">): CloudEvent {
  const source = identity === null ? "rollcall" : `rollcall:${identity.home ?? identity.id}`;
  return { specversion: "1.0", source, datacontenttype: "application/json", ...notification };
}
