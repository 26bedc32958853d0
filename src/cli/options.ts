import { InvalidArgumentError } from "commander";
import type { BoardPorts } from "../features/board/read-board.ts";
import { parseDuration } from "../kit/duration.ts";
import type { CommandResult } from "../output/result.ts";
import type { FleetContext } from "./fleet.ts";

/** Returns a parser that converts a duration option to milliseconds. Its error message shows `example`. */
export function parseDurationOption(example: string, least = 1): (text: string) => number {
  return (text) => {
    const milliseconds = parseDuration(text);
    if (milliseconds !== undefined && milliseconds >= least) return milliseconds;
    throw new InvalidArgumentError(`It must be a duration such as ${example}.`);
  };
}

/** Collects the values of a repeatable option into an array. */
export function collectOption(item: string, items: readonly string[] = []): readonly string[] {
  return [...items, item];
}

export function parseWholeNumber(text: string): number {
  if (!/^[1-9][0-9]{0,14}$/.test(text)) throw new InvalidArgumentError("It must be a positive whole number.");
  return Number(text);
}

/** The `--generation` option, which makes an edit fail unless the fleet is at the expected generation. */
export const GENERATION_OPTION = [
  "--generation <n>",
  "fail unless this is the current generation",
  parseWholeNumber,
] as const;

export const BUDGET_OPTION = [
  "--budget <duration>",
  "time limit, such as 50m; the next run continues",
  parseDurationOption("50m or 1h30m"),
] as const;

function oneName(text: string): string {
  if (/^[^\p{Cc}]{1,200}$/u.test(text.trim())) return text.trim();
  throw new InvalidArgumentError("It must be one line of at most 200 characters.");
}

export const BY_OPTION = ["--by <name>", "name of the operator (default: you)", oneName] as const;

/** Parses a date option. A date without a time means the end of that day in UTC. */
function moment(text: string): Date {
  const isDay = /^\d{4}-\d\d-\d\d$/.test(text);
  const at = new Date(isDay ? `${text}T23:59:59.999Z` : text);
  if (/^\d{4}-\d\d-\d\d/.test(text) && !Number.isNaN(at.getTime())) return at;
  throw new InvalidArgumentError("It must be a date such as 2026-10-01 or 2026-10-01T08:30Z.");
}

export const AT_OPTION = ["--at <date>", "as it was known then, such as 2026-10-01", moment] as const;

/** Returns the fleet as it was at the time `at`, or the current fleet if `at` is undefined. */
export async function fleetAsOf(fleet: FleetContext, at: Date | undefined): Promise<BoardPorts | CommandResult> {
  if (at === undefined) return fleet;
  const { fleetAtTime } = await import("../features/board/fleet-at-time.ts");
  return fleetAtTime(fleet, at);
}
