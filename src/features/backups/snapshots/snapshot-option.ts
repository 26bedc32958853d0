import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import type { Refusal } from "../../../output/result.ts";
import { isFutureTime, parseSnapshotChoice } from "./choose-snapshot.ts";

export function checkSnapshotOption(snapshot: string, now: Date): Refusal | null {
  const usage = (message: string, hint: string): Refusal => ({ code: "usage", message, hint });
  if (parseSnapshotChoice(snapshot) === null)
    return usage(
      `${snapshot} is neither a snapshot's id nor a time`,
      "write at least 8 digits of the id, or a time such as 2026-12-30T02:30Z",
    );

  if (isFutureTime(snapshot, now))
    return usage(
      `${snapshot} is in the future; it is now ${formatTimestamp(now.toISOString())}`,
      "correct the date, add your zone as in 14:30+01:00, or write --snapshot latest",
    );

  return null;
}
