/** A weekly time window in a given time zone, during which work may start. */
export interface TimeWindow {
  /** The original text of the window. */
  readonly text: string;
  /** The days of the week, with Monday as 0. */
  readonly days: readonly number[];
  /** The start in minutes after midnight. If `to` is not later than `from`, the window ends on the next day. */
  readonly from: number;
  readonly to: number;
  readonly zone: string;
}

const DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
const DAY = 24 * 60;

/** Parses a window such as `Mon-Fri 08:00-17:00 Europe/Berlin`. Returns undefined if it is invalid. */
export function parseHours(text: string): TimeWindow | undefined {
  const match = /^([A-Za-z,-]+) (\d\d):(\d\d)-(\d\d):(\d\d) ([A-Za-z][\w/+-]*)$/.exec(text);
  if (match === null) return undefined;
  const [, words = "", fromHour, fromMinute, toHour, toMinute, zone = ""] = match;
  const days = words.split(",").flatMap(daysOf);
  const minutes = [Number(fromHour) * 60 + Number(fromMinute), Number(toHour) * 60 + Number(toMinute)] as const;
  const isTime = Number(fromMinute) < 60 && Number(toMinute) < 60 && minutes.every((minute) => minute <= DAY);
  if (!isTime || days.includes(-1) || !isTimeZone(zone)) return undefined;
  return { text, days: [...new Set(days)], from: minutes[0] % DAY, to: minutes[1], zone };
}

function daysOf(words: string): readonly number[] {
  const [first = -1, last = first, ...others] = words.split("-").map((word) => DAYS.indexOf(word));
  if (first === -1 || last === -1 || others.length > 0) return [-1];
  return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, index) => (first + index) % 7);
}

export function isTimeZone(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat("en", { timeZone }) !== null;
  } catch {
    return false;
  }
}

/** Returns when the window next opens, such as `Mon 08:00 Europe/Berlin`, or null if it is open now. */
export function nextWindowOpening({ days, from, to, zone }: TimeWindow, now: Date): string | null {
  const { day, minute } = localTime(now, zone);
  const length = to > from ? to - from : to - from + DAY;
  const isOpen = [0, 1].some((ago) => {
    const since = minute + ago * DAY - from;
    return days.includes((day - ago + 7) % 7) && since >= 0 && since < length;
  });
  if (isOpen) return null;

  const ahead = [0, 1, 2, 3, 4, 5, 6, 7].find(
    (offset) => days.includes((day + offset) % 7) && (offset > 0 || from > minute),
  );
  const time = [Math.floor(from / 60), from % 60].map((part) => String(part).padStart(2, "0")).join(":");
  return `${DAYS[(day + (ahead ?? 0)) % 7]} ${time} ${zone}`;
}

function localTime(now: Date, timeZone: string): { readonly day: number; readonly minute: number } {
  const shown = new Intl.DateTimeFormat("en-GB", {
    timeZone,
    weekday: "short",
    hour: "2-digit",
    minute: "2-digit",
    hourCycle: "h23",
  });

  const parts = new Map(shown.formatToParts(now).map(({ type, value }) => [type, value]));
  return {
    day: DAYS.indexOf(parts.get("weekday") ?? ""),
    minute: Number(parts.get("hour")) * 60 + Number(parts.get("minute")),
  };
}
