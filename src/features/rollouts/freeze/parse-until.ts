import { parseDuration } from "../../../kit/duration.ts";
import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import type { Refusal } from "../../../output/result.ts";

const DAY_MS = 86_400_000;
/** RFC 3339 has four digits for the year. */
const MAX_TIME = Date.UTC(9999, 11, 31);
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[t ](\d\d?):(\d\d)(?::(\d\d)(?:\.\d+)?)? ?(.*))?$/is;
const OFFSET = /^(?:z|utc|gmt|([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)$/i;
const FORMS = "write a duration such as 2h or 3d, a date such as 2027-01-04, or a time such as 2027-01-04T08:00+01:00";

/** Parses the end of a freeze. A date means the end of that day in UTC, as for `board --at`. */
export function parseUntil(text: string, now: Date): Date | Refusal {
  const refusal = (problem: string, hint: string = FORMS): Refusal => ({
    code: "until-invalid",
    message: `--until ${JSON.stringify(text.slice(0, 60))} ${problem}`,
    hint,
  });

  const written = text.trim();
  const duration = parseDuration(written.replace(/^(\d+)w/, (_, weeks) => `${Number(weeks) * 7}d`));
  const time = duration === undefined ? parseTimestamp(written) : now.getTime() + duration;
  if (typeof time !== "number") return refusal(time.problem, time.hint);
  if (time > MAX_TIME) return refusal("is too far ahead", "leave out --until for a freeze without an end");
  if (time <= now.getTime())
    return refusal(`is not in the future: it is now ${formatTimestamp(now.toISOString())}`, "give a later time");
  return new Date(time);
}

function parseTimestamp(text: string): number | { readonly problem: string; readonly hint?: string } {
  const [, date, hour, minute = "00", second = "00", zone = ""] = TIMESTAMP.exec(text) ?? [];
  if (date === undefined) return { problem: "is not a time" };

  const local = `${date}T${(hour ?? "0").padStart(2, "0")}:${minute}:${second}`;
  const time = Date.parse(`${local}Z`);
  // Date.parse turns 30 February into 2 March.
  if (Number.isNaN(time) || !new Date(time).toISOString().startsWith(local))
    return { problem: "does not exist in the calendar" };
  if (hour === undefined) return time + DAY_MS;

  const offset = OFFSET.exec(zone);
  if (offset === null) {
    const example = local.slice(0, 16);
    const problem = zone === "" ? "has no time zone" : "has a time zone that is ambiguous or unknown";
    return { problem, hint: `write ${example}Z for UTC, or an offset such as ${example}+01:00` };
  }

  const [, sign, hours = "0", minutes = "0"] = offset;
  return time - (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
