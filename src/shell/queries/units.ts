import { addToGroup } from "../../kit/add-to-group.ts";
import type { ExitVerdict } from "../../model/node/crash-watch.ts";
import { UNKNOWN_UNIT, type UnitFact } from "../../model/node/node-facts.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { RunningServer } from "../../model/node/servers.ts";
import type { QueryBlock } from "../block.ts";
import followUnitsScript from "../services/follow-units.sh";
import { EXIT_FUNCTIONS, parseExitVerdicts } from "../services/judge-exits.ts";
import { parseServers, SERVER_FUNCTIONS } from "../services/servers.ts";
import { FAILED_SERVICE_FUNCTIONS } from "../services/service-logs.ts";
import { DEPENDENT_PROPERTIES, groupUnitsByManager, renderForEachManager } from "../services/service-managers.ts";
import { latin1ToText } from "../text.ts";
import unitQuery from "./units.sh";

/**
 * Queries systemd units with one `systemctl show` per manager. systemd caches enablement, so units whose links may have
 * changed are also checked with `is-enabled`. The units of an unresponsive manager are unknown. The output is:
 *
 *     manager <index> <uptime in seconds>
 *     <Property>=<value> (for each unit in turn; properties may repeat)
 *     exit <number> <verdict> (for each unit that systemd restarts)
 *     missed <number> <count> (for each timer whose service is running)
 *     server <number> <name> <has workers> <is a proxy> (for each unit that runs one)
 *     needs <number> <unit>… (for each such unit, those with which systemd stops it)
 *     shown <number>… (units whose links match the cached state)
 *     enabled <number>… (units whose `is-enabled` results follow, one per line)
 */
export const unitsQueryBlock: QueryBlock<UnitName, UnitFact> = {
  render: (names) =>
    [
      FAILED_SERVICE_FUNCTIONS,
      EXIT_FUNCTIONS,
      SERVER_FUNCTIONS,
      followUnitsScript,
      SHOW,
      renderForEachManager(names, "rc_units_and_dependents"),
    ].join("\n"),
  parse(section, names) {
    const asked = groupUnitsByManager(names);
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

/**
 * Returns the facts of dependent units. They are not known in advance, so the node lists them in a separate `manager
 * <index>+` block.
 */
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
  "SourcePath",
  "DropInPaths",
  "Type",
  "RemainAfterExit",
  "Result",
  "NRestarts",
  "MainPID",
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
  "Triggers",
  "TimersCalendar",
  "TimersMonotonic",
  "LastTriggerUSec",
  "LastTriggerUSecMonotonic",
  ...DEPENDENT_PROPERTIES,
];

const SHOW = `rc_properties=${PROPERTIES.join(",")} rc_relations=Triggers,${DEPENDENT_PROPERTIES.join(",")}\n${unitQuery}`;

interface Answer {
  readonly uptimeMs: number | null;
  /** The properties of each queried unit, in order. */
  readonly blocks: readonly ReadonlyMap<string, readonly string[]>[];
  /** The `is-enabled` result for each unit index, or null if the state from `systemctl show` applies. */
  readonly enabled: ReadonlyMap<number, string | null>;
  /** By the unit's number, which starts at 1. */
  readonly exits: ReadonlyMap<string, ExitVerdict>;
  readonly servers: ReadonlyMap<string, RunningServer>;
  readonly needs: ReadonlyMap<string, readonly string[]>;
  readonly missed: ReadonlyMap<string, readonly string[]>;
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
      exits: parseExitVerdicts(lines),
      servers: parseServers(lines),
      needs: readWordsByUnit("needs", lines),
      missed: readWordsByUnit("missed", lines),
      enabled: new Map([
        ...numbersIn(lines[list]).map((number) => [number, null] as const),
        ...readEnabled(lines.slice(list + 1)),
      ]),
    });
  }
  return answers;
}

/** Splits `systemctl show` output into one property map per unit. Units are separated by an empty line. */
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
        addToGroup(values, key, line.slice(at + 1));
      }
      return values;
    })
    .filter((values) => values.has("Id"));
}

function readWordsByUnit(kind: string, lines: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const listed = lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.split(" "));
  return new Map(listed.map(([, number = "", ...words]) => [number, words]));
}

/** Parses the `is-enabled` results. A unit without a result gets null, so its state from `systemctl show` applies. */
function readEnabled([head, ...lines]: readonly string[]): (readonly [number, string | null])[] {
  const results = lines.filter((line) => line !== "");
  return numbersIn(head).map((number, at) => [number, results[at] ?? null]);
}

/** Converts the 1-based unit numbers in a line to 0-based indexes. */
function numbersIn(line = ""): readonly number[] {
  return line
    .split(" ")
    .slice(1)
    .map((number) => Number(number) - 1);
}

/**
 * Chooses a unit's enablement state. `systemctl show` is used for aliases, which `is-enabled` does not resolve, and is
 * ignored if the unit file is gone, because it is then outdated.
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

  const value = (key: string): string => latin1ToText(block.get(key)?.[0] ?? "");
  const since = (key: string): number => Number(value(key)) / 1000;
  const services = (key: string): string[] =>
    value(key)
      .split(" ")
      .filter((unit) => unit.endsWith(".service"));
  const dependents = [...new Set(DEPENDENT_PROPERTIES.flatMap(services))];

  const lastExit = answer.exits.get(String(number + 1));
  const stopsWith = answer.needs.get(String(number + 1));
  const stall = findStall(block, Number(answer.missed.get(String(number + 1))?.[0]), answer.uptimeMs);
  return {
    reachable: true,
    ...(stall && { stall }),
    ...(value("SubState") === "running" && isRepeatingTimer(block) && { awaitsJob: true as const }),
    ...(lastExit && { lastExit }),
    ...(value("MainPID") === "" ? {} : { server: answer.servers.get(String(number + 1)) ?? null }),
    ...(stopsWith && { stopsWith }),
    ...(dependents.length === 0 ? {} : { dependents, parts: services("ConsistsOf") }),
    ...(services("Triggers").length === 0 ? {} : { triggers: services("Triggers") }),
    id: value("Id"),
    loadState: value("LoadState"),
    activeState: value("ActiveState"),
    subState: value("SubState"),
    unitFileState: unitFileState(value("UnitFileState"), value("FragmentPath"), answer.enabled.get(number)),
    fragmentPath: value("FragmentPath"),
    ...(value("SourcePath") === "" ? {} : { sourcePath: value("SourcePath") }),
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
    environmentFiles: (block.get("EnvironmentFiles") ?? []).flatMap((entry) => environmentFile(latin1ToText(entry))),
    ...(value("DropInPaths") === "" ? {} : { dropIns: value("DropInPaths").split(" ") }),
  };
}

/** A job that merely outlasts one of its times is no fault. */
const MAX_MISSED_TIMES = 1;

/** A timer that only follows the boot or its own start is meant to elapse. */
function isRepeatingTimer(block: Answer["blocks"][number]): boolean {
  return block.has("TimersCalendar") || (block.get("TimersMonotonic") ?? []).some((timer) => timer.includes("OnUnit"));
}

function findStall(block: Answer["blocks"][number], missedTimes: number, uptimeMs: number | null): UnitFact["stall"] {
  const [state] = block.get("SubState") ?? [];
  const monotonic = block.get("TimersMonotonic") ?? [];
  const repeats = isRepeatingTimer(block);
  if (state === "elapsed" && repeats) return "unscheduled";
  if (state !== "running" || !repeats) return undefined;

  const startedMs = spanOf(block.get("LastTriggerUSecMonotonic")?.[0] ?? "");
  const runningMs = startedMs === null || uptimeMs === null ? 0 : uptimeMs - startedMs;
  const intervals = monotonic.flatMap((timer) => spanOf(/OnUnitActiveUSec=([^;]*)/.exec(timer)?.[1] ?? "") ?? []);
  const missed = [missedTimes, ...intervals.map((intervalMs) => Math.floor(runningMs / intervalMs))];
  return missed.some((count) => count > MAX_MISSED_TIMES) ? "blocked" : undefined;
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
  month: 2_629_800_000,
  y: 31_557_600_000,
};

/** Converts a systemd time span such as `1min 30s` to milliseconds. Returns null for `infinity`. */
function spanOf(text: string): number | null {
  const parts = [...text.matchAll(/([0-9.]+)([a-z]+)/g)].map(
    ([, count, unit = ""]) => Number(count) * (UNITS[unit] ?? 0),
  );
  return parts.length === 0 ? null : parts.reduce((sum, part) => sum + part, 0);
}

/** The resolution of /proc/uptime, which is rounded down to hundredths of a second. */
const UPTIME_STEP_MS = 10;

/**
 * Returns how long a unit has been active in milliseconds. Returns null if it is not active, or if /proc/uptime uses a
 * different clock than systemd, as in some containers.
 */
function activeFor(state: string, sinceMs: number, uptimeMs: number | null): number | null {
  if (state !== "active" || sinceMs === 0 || uptimeMs === null || uptimeMs + UPTIME_STEP_MS < sinceMs) return null;
  return Math.max(0, Math.round(uptimeMs - sinceMs));
}

/** Extracts the path from an entry such as `/etc/default/caddy (ignore_errors=yes)`. */
function environmentFile(entry: string): string[] {
  const path = /^(\/.*) \(ignore_errors=(?:yes|no)\)$/.exec(entry)?.[1];
  return path === undefined ? [] : [path];
}
