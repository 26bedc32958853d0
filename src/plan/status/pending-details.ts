import type { PendingCause } from "./pending-target-context.ts";

type Details = Pick<PendingCause, "detail" | "ownDetail" | "shortDetail">;

/** Describes an outcome that makes a node pending for `reason`. */
export function describeOutcome(reason: string, outcome: string, message: string): Details {
  if (message === "") return { detail: outcome };
  return { detail: `${outcome}: ${message}`, shortDetail: outcome === reason ? message : undefined };
}

/** Puts notes around each form of a detail. */
export function withNotes({ detail, ownDetail, shortDetail }: Details, before: string, after = ""): Details {
  const beginsWithReason = shortDetail !== undefined && before === "";
  return {
    detail: joinNotes(before, detail, after),
    ownDetail: ownDetail === undefined ? undefined : joinNotes(before, ownDetail, after),
    shortDetail: beginsWithReason ? joinNotes(shortDetail, after) : undefined,
  };
}

export function joinNotes(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join("; ");
}
