import { randomBytes } from "node:crypto";
import type { Clock } from "../../ports/clock.ts";

export const systemClock: Clock = { now: () => new Date() };

/** Returns a run ID such as `20261130T182200Z-3f9c2a`, which sorts by time and is unique across controllers. */
export function newRunId(now: Date): string {
  const stamp = now.toISOString().replace(/[-:]|\.\d+/g, "");
  return `${stamp}-${randomBytes(3).toString("hex")}`;
}
