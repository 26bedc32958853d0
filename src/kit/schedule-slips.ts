/** A part of a valid schedule that probably means something other than what its author wanted. */
export interface ScheduleSlip {
  readonly message: string;
  readonly hint: string;
  /** False if some people do mean it. */
  readonly isMistake: boolean;
}

/** The names without an area that mean the same everywhere, and follow daylight saving time where people expect it. */
const CLEAR_ABBREVIATIONS = /^(UTC|UCT|GMT|[CEW]ET)$/i;

export function zoneSlips(zone: string): readonly ScheduleSlip[] {
  const hint = "Name the zone by its city, such as Europe/London or America/New_York.";
  if (/^[a-z]{3}$/i.test(zone) && !CLEAR_ABBREVIATIONS.test(zone)) {
    const { timeZone } = new Intl.DateTimeFormat("en", { timeZone: zone }).resolvedOptions();
    const reading = timeZone.includes("/") ? timeZone : "one offset for the whole year";
    return [{ message: `the time zone ${zone} is ambiguous, and is read as ${reading}`, hint, isMistake: true }];
  }
  const [, sign, hours] = /^Etc\/GMT([+-])([1-9]\d?)$/i.exec(zone) ?? [];
  if (sign === undefined) return [];
  return [{ message: `${zone} is ${hours} hours ${sign === "+" ? "behind" : "ahead of"} UTC`, hint, isMistake: false }];
}

/** Finds the slips in the five cron fields of a parcel's schedule. */
export function roundSlips(fields: string): readonly ScheduleSlip[] {
  const [minute = "", hour = "", day = "", month = "", weekday = ""] = fields.split(" ");
  const slips: ScheduleSlip[] = [];
  if (minute.split(",").some((part) => /^(\*|0-59)(\/1)?$/.test(part))) {
    const hint = `Name the minute, as in "0 ${hour} ${day} ${month} ${weekday}".`;
    slips.push({ message: `the minute field ${minute} starts a round every minute`, hint, isMistake: true });
  }

  if (day !== "*" && weekday !== "*") {
    const [, first, last] = /^(\d+)-(\d+)$/.exec(day) ?? [];
    const isWeek = Number(first) % 7 === 1 && Number(last) === Number(first) + 6 && /^\w+$/.test(weekday);
    const hint = isWeek
      ? `For the weekday within those days, write "${minute} ${hour} * ${month} ${weekday}#${Number(last) / 7}".`
      : "Put * in one of them. For the second Tuesday of a month, the last three fields are `* * 2#2`.";
    slips.push({ message: describeBothDays(day, weekday), hint, isMistake: false });
  }
  return slips;
}

export function describeBothDays(day: string, weekday: string): string {
  return `both day fields are restricted, so it runs on the days ${day} and also on every weekday ${weekday}`;
}
