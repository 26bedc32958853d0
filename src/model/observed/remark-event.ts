import { STOPPED_MESSAGE_PREFIX } from "../node/baseline.ts";
import { SAVED_COPIES_MESSAGE_PREFIX } from "../node/saved-copy.ts";
import type { RolloutEventBody } from "./rollout-event.ts";

/**
 * Logs a remark on a visit as the items of a `drift-found` event. A new kind of event would increase the stored format
 * on a fleet that uses no new feature.
 */
export function remarkEvent(node: string, text: string): RolloutEventBody {
  return { event: "drift-found", node, items: text.match(/.{1,100}/gsu) ?? [], more: 0 };
}

/** Returns the remark that these items of a `drift-found` event hold, or null if they list drift. */
export function readRemark(
  items: readonly string[],
): { readonly kind: "saved" | "stopped"; readonly text: string } | null {
  const text = items.join("");
  if (text.startsWith(SAVED_COPIES_MESSAGE_PREFIX)) return { kind: "saved", text };
  return text.startsWith(STOPPED_MESSAGE_PREFIX) ? { kind: "stopped", text } : null;
}
