const KEYWORD = /^@(reboot|yearly|annually|monthly|weekly|daily|midnight|hourly)$/;

interface Field {
  readonly least: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const FIELDS: readonly Field[] = [
  { least: 0, max: 59 },
  { least: 0, max: 23 },
  { least: 1, max: 31 },
  { least: 1, max: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" ") },
  { least: 0, max: 7, names: "sun mon tue wed thu fri sat".split(" ") },
];

/** Validates a cron schedule. cron itself would ignore a file with a bad schedule and only log the error. */
export function isCronSchedule(schedule: string): boolean {
  const parts = schedule.toLowerCase().split(/ +/);
  if (parts.length !== FIELDS.length) return KEYWORD.test(schedule);
  return FIELDS.every((field, index) => parts[index]?.split(",").every((range) => isRange(range, field)));
}

function isRange(range: string, { least, max, names = [] }: Field): boolean {
  if (/^\*(\/[1-9]\d*)?$/.test(range)) return true;
  const [, first = "", last = first] = /^(\w+)(?:-(\w+)(?:\/[1-9]\d*)?)?$/.exec(range) ?? [];
  const numberOf = (word: string): number => (/^\d+$/.test(word) ? Number(word) : names.indexOf(word) + least);
  return least <= numberOf(first) && numberOf(first) <= numberOf(last) && numberOf(last) <= max;
}
