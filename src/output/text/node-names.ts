import { compareText } from "../../kit/compare-text.ts";

/** The maximum number of names and ranges on one line. The rest are only counted. */
const MAX_PARTS = 6;
/** The minimum number of consecutive names that are abbreviated as a range. */
const RUN = 4;

/** Formats node names on one line, such as `web-01 … web-12 and 40 more`. A range never spans a missing name. */
export function formatNodeNames(names: readonly string[], max = MAX_PARTS): string {
  if (names.length < 2) return names.join();
  const runs = runsOf(names);
  const parts = runs.flatMap((run) => (run.length >= RUN ? [`${run[0]} … ${run.at(-1)}`] : run));
  if (parts.length <= max) return parts.join(" ");
  const shown = parts.slice(0, max - 1);
  const told = runs.flatMap((run) => (run.length >= RUN ? [run.length] : run.map(() => 1)));
  const left = names.length - told.slice(0, max - 1).reduce((sum, count) => sum + count, 0);
  return `${shown.join(" ")} and ${left} more`;
}

/** Sorts names by prefix and number, and splits them into runs of consecutive numbers. */
function runsOf(names: readonly string[]): string[][] {
  const runs: string[][] = [];
  let before: Numbered | null = null;
  const all = names.map(numbered);

  // The names are usually sorted already, so the sort is skipped when possible.
  const isSorted = all.every((entry, index) => index === 0 || compare(all[index - 1] as Numbered, entry) <= 0);
  for (const entry of isSorted ? all : all.sort(compare)) {
    if (before !== null && follows(before, entry)) runs.at(-1)?.push(entry.name);
    else runs.push([entry.name]);
    before = entry;
  }
  return runs;
}

interface Numbered {
  readonly name: string;
  readonly before: string;
  /** The last number in the name, or null if it has none. */
  readonly number: number | null;
  readonly width: number;
  readonly after: string;
}

function numbered(name: string): Numbered {
  let end = name.length;
  while (end > 0 && !isDigit(name, end - 1)) end--;
  if (end === 0) return { name, before: name, number: null, width: 0, after: "" };
  let begin = end;
  while (begin > 0 && end - begin < 15 && isDigit(name, begin - 1)) begin--;
  const number = Number(name.slice(begin, end));
  return { name, before: name.slice(0, begin), number, width: end - begin, after: name.slice(end) };
}

function isDigit(text: string, at: number): boolean {
  const code = text.charCodeAt(at);
  return code >= 48 && code <= 57;
}

function follows(a: Numbered, b: Numbered): boolean {
  if (a.number === null || b.number !== a.number + 1 || a.before !== b.before || a.after !== b.after) return false;
  // Zero padding must be consistent: web-10 follows web-9 and web-09, but only web-010 follows web-009.
  return a.width === b.width || (b.width === a.width + 1 && String(a.number).length === a.width);
}

function compare(a: Numbered, b: Numbered): number {
  const text = compareText(a.before, b.before) || compareText(a.after, b.after);
  return text || (a.number ?? -1) - (b.number ?? -1) || compareText(a.name, b.name);
}
