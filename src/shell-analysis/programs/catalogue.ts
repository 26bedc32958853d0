import type { Advice } from "../world/advice.ts";
import { CONTAINER_PROGRAMS } from "./table/containers.ts";
import { DATABASE_PROGRAMS } from "./table/databases.ts";
import { DEVELOPMENT_PROGRAMS } from "./table/development.ts";
import { FILE_PROGRAMS } from "./table/files.ts";
import { HARDWARE_PROGRAMS } from "./table/hardware.ts";
import { NETWORK_PROGRAMS } from "./table/network.ts";
import { PACKAGE_PROGRAMS } from "./table/packages.ts";
import { SERVER_PROGRAMS } from "./table/servers.ts";
import { SERVICE_PROGRAMS } from "./table/services.ts";
import { ACCOUNT_PROGRAMS } from "./table/users.ts";

/** The rules that determine a known program's behaviour from its arguments. */
export interface KnownProgram {
  /** The options that take the next word as their value. */
  readonly valued: readonly string[];
  /** The program's rules. The first matching rule applies. */
  readonly rules: readonly ProgramRule[];
}

export interface ProgramRule {
  readonly behaviour: string;
  readonly patterns: readonly string[];
  readonly advice: Advice | undefined;
}

export const PROGRAM_TABLES: readonly string[] = [
  ...[
    FILE_PROGRAMS,
    ACCOUNT_PROGRAMS,
    SERVICE_PROGRAMS,
    PACKAGE_PROGRAMS,
    CONTAINER_PROGRAMS,
    NETWORK_PROGRAMS,
    HARDWARE_PROGRAMS,
    SERVER_PROGRAMS,
    DATABASE_PROGRAMS,
    DEVELOPMENT_PROGRAMS,
  ],
];

/** Maps each program name to its unparsed lines in the tables. It is built on first use. */
let index: ReadonlyMap<string, string> | undefined;
const programs = new Map<string, KnownProgram>();

/** Returns the rules for a program, or undefined if no table lists it. */
export function findKnownProgram(name: string): KnownProgram | undefined {
  const known = programs.get(name);
  if (known !== undefined) return known;
  index ??= new Map(PROGRAM_TABLES.flatMap(parseTableEntries));
  const lines = index.get(name);
  if (lines === undefined) return undefined;
  const program = programOf(lines);
  programs.set(name, program);
  return program;
}

/**
 * Splits a table into program names and their unparsed rule lines (see table/README.md). Rules are parsed on demand,
 * because a step needs few of them.
 */
export function parseTableEntries(table: string): (readonly [name: string, lines: string])[] {
  return table
    .trim()
    .split(/\n\n+/)
    .flatMap((paragraph) => {
      const end = paragraph.indexOf(":\n");
      if (end < 0) return paragraph.split("\n").flatMap(simpleEntries);
      const rules = paragraph.slice(end + 2);
      return paragraph
        .slice(0, end)
        .split(" ")
        .map((name) => [name, rules] as const);
    });
}

function simpleEntries(line: string): (readonly [string, string])[] {
  const [behaviour = "", ...names] = line.split(" ");
  return names.map((name) => [name, behaviour] as const);
}

function programOf(lines: string): KnownProgram {
  const valued: string[] = [];
  const rules: ProgramRule[] = [];
  for (const line of lines.trim().split("\n")) {
    const [words = "", ...adviceParts] = line.trim().split(" : ");
    const [behaviour = "", ...patterns] = words.split(" ");
    if (behaviour === "values") valued.push(...patterns);
    else
      rules.push({
        behaviour,
        patterns: patterns.length > 0 ? patterns : ["*"],
        advice: adviceOf(adviceParts.join(" : ")),
      });
  }
  return { valued, rules };
}

function adviceOf(text: string): Advice | undefined {
  const [reason = "", ...hint] = text.split("; ");
  return text === "" ? undefined : { reason, hint: hint.join("; ") };
}
