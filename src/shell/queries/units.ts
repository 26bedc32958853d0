import { addTo } from "../../kit/group-by.ts";
import { UNKNOWN_UNIT, type UnitFact } from "../../model/node/node-facts.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { QueryBlock } from "../block.ts";
import { FIND_FAILED } from "../services/service-logs.ts";
import { DEPENDENT_PROPERTIES, managers, onManagers } from "../services/service-managers.ts";
import { textOf } from "../text.ts";
import unitQuery from "./units.sh";

/**
 * What the managers say of units: one `systemctl show` of all. It remembers the state of the links that it saw first, so that units whose links
 * or file are others now are asked about by one `is-enabled`. For each user's manager that is always so, and one `id` more. A manager that does not answer leaves no block, and its units are not known (pitfall 16).
 *
 *     manager <index> <uptime>      index into the managers asked, seconds since boot
 *     <Property>=<value>            of each unit in turn; values may repeat
 *     shown <number>…               units whose links are as it says
 *     enabled <number>…             units whose state follows, one a line, until something is amiss
 */
export const units: QueryBlock<UnitName, UnitFact> = {
  render: (names) => [FIND_FAILED, SHOW, onManagers(names, "rc_units_and_dependents")].join("\n"),
  parse(section, names) {
    const asked = managers(names);
    const answers = readAnswers(section);
    return new Map(
      asked.flatMap(({ user, units: unitNames }, manager) => [
        ...dependentFacts(answers.get(`${manager}+`), user),
        ...unitNames.map((name, number): [string, UnitFact] => [
          unitKey({ name, user }),
          factOf(name, answers.get(`${manager}`), number),
        ]),
      ]),
    );
  },
};

/** Dependents are not known in advance, so the node lists them in a block of their own, `manager <index>+`. */
function dependentFacts(answer: Answer | undefined, user: string | null): [string, UnitFact][] {
  return (answer?.blocks ?? []).map((_, number) => {
    const fact = factOf("", answer, number);
    return [unitKey({ name: fact.id, user }), fact];
  });
}

const PROPERTIES = [
  "Id",
  "LoadState",
  "ActiveState",
  "SubState",
  "UnitFileState",
  "FragmentPath",
  "DropInPaths",
  "Type",
  "RemainAfterExit",
  "Result",
  "NRestarts",
  "InvocationID",
  "NeedDaemonReload",
  "EnvironmentFiles",
  "TimeoutStartUSec",
  "TimeoutStopUSec",
  "ExecMainStartTimestampMonotonic",
  "ActiveEnterTimestampMonotonic",
  "ConditionResult",
  "ConditionTimestampMonotonic",
  "WantedBy",
  "UpheldBy",
  "TriggeredBy",
  ...DEPENDENT_PROPERTIES,
];

const SHOW = `rc_properties=${PROPERTIES.join(",")} rc_relations=${DEPENDENT_PROPERTIES.join(",")}\n${unitQuery}`;

interface Answer {
  readonly uptimeMs: number | null;
  /** Of each unit that was asked, in order. */
  readonly blocks: readonly ReadonlyMap<string, readonly string[]>[];
  /** What `is-enabled` says, by the unit's number from 0; null: what `show` says counts. */
  readonly enabled: ReadonlyMap<number, string | null>;
}

function readAnswers(section: string): Map<string, Answer> {
  const answers = new Map<string, Answer>();
  for (const part of section.split(/^manager /m).slice(1)) {
    const [head = "", ...lines] = part.split("\n");
    const [index = "", uptime = ""] = head.split(" ");
    const found = lines.findIndex((line) => /^shown( |$)/.test(line));
    const list = found === -1 ? lines.length : found;
    answers.set(index, {
      uptimeMs: uptime === "" ? null : Math.round(Number(uptime) * 1000),
      blocks: readBlocks(lines.slice(0, list)),
      enabled: new Map([
        ...numbersIn(lines[list]).map((number) => [number, null] as const),
        ...readEnabled(lines.slice(list + 1)),
      ]),
    });
  }
  return answers;
}

/** Properties of one unit stand together, in the manager's order; an empty line stands between two units. */
function readBlocks(lines: readonly string[]): ReadonlyMap<string, readonly string[]>[] {
  return lines
    .join("\n")
    .split(/\n\n+/)
    .map((block) => {
      const values = new Map<string, string[]>();
      for (const line of block.split("\n")) {
        const at = line.indexOf("=");
        if (at === -1) continue;
        const key = line.slice(0, at);
        addTo(values, key, line.slice(at + 1));
      }
      return values;
    })
    .filter((values) => values.has("Id"));
}

/** One that was asked about, and not reached, is as `show` says. */
function readEnabled([head, ...lines]: readonly string[]): (readonly [number, string | null])[] {
  const said = lines.filter((line) => line !== "");
  return numbersIn(head).map((number, at) => [number, said[at] ?? null]);
}

/** From 0; written they begin with 1. */
function numbersIn(line = ""): readonly number[] {
  return line
    .split(" ")
    .slice(1)
    .map((number) => Number(number) - 1);
}

/**
 * Of an alias `is-enabled` only says that it is one; `show` speaks of the unit behind it (pitfall 11). Of a unit whose file is
 * gone, and which was not asked for that reason, `show` says what was so when the file was there.
 */
function unitFileState(shown: string, fragmentPath: string, enabled: string | null | undefined): string {
  if (typeof enabled === "string" && enabled !== "alias") return enabled;
  return enabled === undefined && fragmentPath !== "" && !fragmentPath.startsWith("/run/systemd/generator")
    ? ""
    : shown;
}

function factOf(name: string, answer: Answer | undefined, number: number): UnitFact {
  const block = answer?.blocks[number];
  if (answer === undefined || block === undefined) return { ...UNKNOWN_UNIT, id: name };
  const value = (key: string): string => textOf(block.get(key)?.[0] ?? "");
  const since = (key: string): number => Number(value(key)) / 1000;
  const services = (key: string): string[] =>
    value(key)
      .split(" ")
      .filter((unit) => unit.endsWith(".service"));
  const dependents = [...new Set(DEPENDENT_PROPERTIES.flatMap(services))];
  return {
    reachable: true,
    ...(dependents.length === 0 ? {} : { dependents, parts: services("ConsistsOf") }),
    id: value("Id"),
    loadState: value("LoadState"),
    activeState: value("ActiveState"),
    subState: value("SubState"),
    unitFileState: unitFileState(value("UnitFileState"), value("FragmentPath"), answer.enabled.get(number)),
    fragmentPath: value("FragmentPath"),
    type: value("Type"),
    remainAfterExit: value("RemainAfterExit") === "yes",
    result: value("Result"),
    restarts: Number(value("NRestarts") || "0"),
    invocation: value("InvocationID"),
    replaced: false,
    said: [],
    needDaemonReload: value("NeedDaemonReload") === "yes",
    hasRun: since("ExecMainStartTimestampMonotonic") > 0,
    referenced: ["WantedBy", "RequiredBy", "UpheldBy", "TriggeredBy"].some((key) => value(key) !== ""),
    skipped: since("ConditionTimestampMonotonic") > 0 && value("ConditionResult") === "no",
    activeForMs: activeFor(value("ActiveState"), since("ActiveEnterTimestampMonotonic"), answer.uptimeMs),
    startTimeoutMs: spanOf(value("TimeoutStartUSec")),
    stopTimeoutMs: spanOf(value("TimeoutStopUSec")),
    environmentFiles: (block.get("EnvironmentFiles") ?? []).flatMap((entry) => environmentFile(textOf(entry))),
    ...(value("DropInPaths") === "" ? {} : { dropIns: value("DropInPaths").split(" ") }),
  };
}

const UNITS: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  day: 86_400_000,
  w: 604_800_000,
  week: 604_800_000,
};

/** `1min 30s` → milliseconds; null for `infinity`. */
function spanOf(text: string): number | null {
  const parts = [...text.matchAll(/([0-9.]+)([a-z]+)/g)].map(
    ([, count, unit = ""]) => Number(count) * (UNITS[unit] ?? 0),
  );
  return parts.length === 0 ? null : parts.reduce((sum, part) => sum + part, 0);
}

/** Hundredths of a second are what /proc/uptime tells, rounded down. */
const UPTIME_STEP_MS = 10;

/**
 * Null also where the clock of /proc is another one than the manager's, as in some containers. The clock is read after the
 * manager has answered, so that a unit that came up this moment is not taken for one of those.
 */
function activeFor(state: string, sinceMs: number, uptimeMs: number | null): number | null {
  if (state !== "active" || sinceMs === 0 || uptimeMs === null || uptimeMs + UPTIME_STEP_MS < sinceMs) return null;
  return Math.max(0, Math.round(uptimeMs - sinceMs));
}

/** `/etc/default/caddy (ignore_errors=yes)` → the path. */
function environmentFile(entry: string): string[] {
  const path = /^(\/.*) \(ignore_errors=(?:yes|no)\)$/.exec(entry)?.[1];
  return path === undefined ? [] : [path];
}
