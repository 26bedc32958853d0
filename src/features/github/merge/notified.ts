import { sha256Hex } from "../../../kit/digest.ts";

/** What people were last told on a pull request or issue. A hidden line there remembers it between runs. */
export interface Notified {
  /** The `situationKey` of each situation that needs an operator, such as a failed node. */
  readonly keys: readonly string[];
  /** When people were notified of them, in RFC 3339 format, or null if that is not known. */
  readonly at: string | null;
  readonly isReminded: boolean;
}

export const NOT_NOTIFIED: Notified = { keys: [], at: null, isReminded: false };

const REMIND_AFTER_MS = 2 * 86_400_000;

export function situationKey(situation: string): string {
  return sha256Hex(situation).slice(0, 8);
}

/** Decides whether to notify people: once for each new situation, and once more when it has lasted for two days. */
export function nextNotice(
  before: Notified,
  keys: readonly string[],
  now: Date,
): { readonly notice: "new" | "reminder" | null; readonly after: Notified } {
  if (keys.length === 0) return { notice: null, after: NOT_NOTIFIED };
  if (!keys.every((key) => before.keys.includes(key)))
    return { notice: "new", after: { keys, at: now.toISOString(), isReminded: false } };
  const at = before.at ?? now.toISOString();
  const isDue = !before.isReminded && now.getTime() - Date.parse(at) >= REMIND_AFTER_MS;
  return { notice: isDue ? "reminder" : null, after: { keys, at, isReminded: before.isReminded || isDue } };
}

/** Returns the hidden line, or none if there is nothing to remember. */
export function notifiedLines({ keys, at, isReminded }: Notified): readonly string[] {
  if (keys.length === 0 || at === null) return [];
  return [`<!-- rollcall:notified keys=${keys.join(",")} at=${at}${isReminded ? " reminded" : ""} -->`];
}

export function readNotified(line: string | undefined): Notified | undefined {
  const [, keys, at, reminded] =
    /^<!-- rollcall:notified keys=([0-9a-f,]+) at=(\S+)( reminded)? -->$/.exec(line ?? "") ?? [];
  return keys === undefined || at === undefined
    ? undefined
    : { keys: keys.split(","), at, isReminded: reminded !== undefined };
}
