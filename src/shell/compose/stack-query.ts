import { addToGroup } from "../../kit/add-to-group.ts";
import { parseJson } from "../../kit/parse-json.ts";
import type { ExitVerdict } from "../../model/node/crash-watch.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import {
  type ContainerFact,
  type Leftover,
  type NetworkFact,
  type PublishedPort,
  parseStackRecord,
  START_GRACE_SECONDS,
  type StackFacts,
  type StorageFact,
} from "../../model/node/stack-facts.ts";
import { EXCERPT_FUNCTION } from "../failures/excerpt.ts";
import { DOCKER_FUNCTIONS } from "../functions/containers.ts";
import { EXIT_FUNCTIONS, parseExitVerdicts } from "../services/judge-exits.ts";
import { parseServers, SERVER_FUNCTIONS } from "../services/servers.ts";
import { cleanLogLine } from "../services/service-logs.ts";
import { latin1ToText, quoteWords } from "../text.ts";
import listHidden from "./data/list-hidden.sh";
import readAllStorage from "./data/read-all-storage.sh";
import readStorage from "./data/read-storage.sh";
import findEngine from "./find-engine.sh";
import inspectStacks from "./inspect-stacks.sh";
import askCompose from "./project/ask-compose.sh";
import { parseOrigins, parseShippedLists } from "./project/parse-source.ts";
import readSource from "./project/read-source.sh";
import shippedFile from "./project/shipped-file.sh";
import sumStacks from "./project/sum-stacks.sh";
import readStacks from "./read-stacks.sh";
import networks from "./release/networks.sh";
import watchStacks from "./release/watch-stacks.sh";
import sharedNetworks from "./shared-networks.sh";

export const STACK_INSPECTION = `${DOCKER_FUNCTIONS}
rc_st_grace=${START_GRACE_SECONDS}
${EXCERPT_FUNCTION}
${EXIT_FUNCTIONS}
${findEngine}
${inspectStacks}
${sharedNetworks}
${askCompose}`;

/** Fewer stacks take fewer processes if each is read by itself. */
const SUMMED_TOGETHER = 3;

type StackQueries = Pick<NodeQueries, "stacks" | "stackFiles" | "stackStorage" | "stackLists" | "stackNetworks">;

/** Renders the query for these stacks, which calls the engine twice for all containers, and once for all volumes. Compose reads only files that have changed since the last deployment. */
export function renderStackQuery({
  stacks = [],
  stackFiles = {},
  stackStorage = {},
  stackLists = {},
  stackNetworks = [],
}: StackQueries): string {
  const withStorage = Object.keys(stackStorage).join(" ");
  const withFiles = Object.entries(stackFiles).map(([name, own]) => [name, ...own].join(" "));
  const calls = [
    `rc_st_read ${quoteWords(...stacks)}`,
    ...(withFiles.length < SUMMED_TOGETHER ? [] : [sumStacks, `rc_st_sum_stacks ${quoteWords(...withFiles)}`]),
    ...Object.entries(stackLists).map(([name, digest]) => `rc_st_print_source ${quoteWords(name, digest)}`),
    ...Object.entries(stackFiles).map(([name, own]) => `rc_st_print_reread ${quoteWords(name, ...own)}`),
    ...(withStorage === ""
      ? []
      : [`rc_st_print_storage ${quoteWords(withStorage, ...Object.values(stackStorage).flat())}`]),
    ...(stackNetworks.length === 0 ? [] : [networks, `rc_st_print_networks ${quoteWords(...stackNetworks)}`]),
  ];
  return [
    STACK_INSPECTION,
    SERVER_FUNCTIONS,
    readStacks,
    shippedFile,
    readSource,
    readStorage,
    readAllStorage,
    listHidden,
    ...calls,
  ].join("\n");
}

/** The functions with which a health wait follows containers. */
export const WATCH_STACKS = `${STACK_INSPECTION}\n${watchStacks}`;

const ENGINE = /^engine (running|missing|stopped|unreachable) (\d+)$/m;
const CONTAINER =
  /^container ([0-9a-f]{12}) (\S+) (\S+) ([a-z]+) ([a-z]+|-) (\d+) (-?\d+) "([\dTZ:.+-]+)" ((?:sha256:)?[0-9a-f]{64}) (\S+) (same|other)(?: (.*))?$/;

/** Parses the answer to {@link renderStackQuery}. A line that cannot be read makes the whole engine unreachable. */
export function parseStacks(section: string): StackFacts {
  const [, engine = "unreachable", now = "0"] = ENGINE.exec(section) ?? [];
  const recorded = new Map<string, string[]>();
  const logs = new Map<string, string[]>();

  const lines = section.split("\n");
  for (const line of lines) {
    const [, kind, key = "", rest = ""] = /^(record|log) (\S+) (.*)$/s.exec(line) ?? [];
    if (kind === "record") addToGroup(recorded, key, latin1ToText(rest).replace(/\p{Cc}/gu, " "));
    if (kind === "log" && cleanLogLine(rest) !== "") addToGroup(logs, key, cleanLogLine(rest));
  }

  const records = new Map(
    [...recorded].flatMap(([stack, own]) => {
      const record = parseStackRecord(own);
      return record === null ? [] : [[stack, record] as const];
    }),
  );

  const listed = lines.filter((line) => line.startsWith("container "));
  const exits = parseExitVerdicts(lines);
  const servers = parseServers(lines);

  const cutOff = new Set(lines.filter((line) => line.startsWith("cut-off ")));
  const restartOff = new Set(lines.filter((line) => line.startsWith("restart-off ")));
  const stopped = lines.flatMap((line) => /^stopped (\S+)$/.exec(line)?.[1] ?? []);
  const containers = listed
    .flatMap((line) => parseContainer(line, Number(now) * 1000, logs) ?? [])
    .map((container) => (cutOff.has(`cut-off ${container.id}`) ? { ...container, isCutOff: true } : container))
    .map((container) =>
      restartOff.has(`restart-off ${container.id}`) ? { ...container, isRestartOff: true } : container,
    )
    .map((container) => withLastExit(container, exits.get(container.id)))
    .map((container) =>
      container.status === "running" ? { ...container, server: servers.get(container.id) ?? null } : container,
    );
  if (containers.length < listed.length) return { engine: "unreachable", containers: [], records, storage: new Map() };

  return {
    engine: engine as StackFacts["engine"],
    ...(lines.includes("snap") && { hasSnap: true }),
    containers,
    records,
    storage: new Map(lines.flatMap(parseStorage)),
    leftovers: lines.flatMap(parseLeftover),
    ...(stopped.length > 0 && { stopped }),
    origins: parseOrigins(lines),
    shipped: parseShippedLists(lines),
    networks: new Map(lines.flatMap(parseNetwork)),
  };
}

/** The engine calls a container unhealthy from any exit until its next start. */
function withLastExit(container: ContainerFact, lastExit: ExitVerdict | undefined): ContainerFact {
  if (lastExit === undefined) return container;
  const isBetweenRuns = lastExit === "intended" && container.status === "restarting";
  return { ...container, lastExit, health: isBetweenRuns ? null : container.health };
}

function parseNetwork(line: string): readonly [name: string, fact: NetworkFact][] {
  const [, name, internal, ipv6, subnets = ""] = /^network (\S+) (\w+) (\w+)([ \w.:/]*)$/.exec(line) ?? [];
  const fact = { subnets: subnets.match(/\S+/g) ?? [], internal: internal === "true", ipv6: ipv6 === "true" };
  return name === undefined ? [] : [[name, fact]];
}

function parseLeftover(line: string): readonly Leftover[] {
  const [, stack, service] = /^switch ([\w-]+)\.switch-(\w[\w.-]*)$/.exec(line) ?? [];
  return stack === undefined || service === undefined ? [] : [{ stack, service }];
}

/** Parses the engine's port bindings. They are sent as JSON, because the types of their fields differ between versions. */
function parsePorts(word: string): readonly PublishedPort[] {
  return Object.entries(parseJson(decoded(word.slice(1))) ?? {}).flatMap(([inside, all]) => {
    const [target = "", protocol = "tcp"] = inside.split("/");
    const bindings: readonly (Readonly<Record<string, unknown>> | null)[] = Array.isArray(all) ? all : [];
    const text = (value: unknown): string => (typeof value === "string" ? value : "");
    return bindings.map((binding) => ({
      address: text(binding?.HostIp),
      published: text(binding?.HostPort),
      target,
      protocol,
    }));
  });
}

function parseStorage(line: string): readonly [source: string, fact: StorageFact][] {
  const [, state, identity = "", source = ""] = /^storage (missing|empty|filled|other) (\S+) (.+)$/s.exec(line) ?? [];
  return state === undefined ? [] : [[latin1ToText(source), { state: state as StorageFact["state"], identity }]];
}

function parseContainer(line: string, nowMs: number, logs: ReadonlyMap<string, string[]>): ContainerFact | null {
  const match = CONTAINER.exec(line);
  if (match === null) return null;

  const [, id = "", stack = "", service = "", status = "", health = "", restarts, exit, started = "", ...rest] = match;
  const [imageId = "", directory = "", configuration, more] = rest;
  const words = more?.split(" ") ?? [];
  return {
    id,
    stack: decoded(stack),
    service: decoded(service),
    directory: decoded(directory),
    status,
    health: health === "-" ? null : health,
    restarts: Number(restarts),
    exitCode: Number(exit),
    ageMs: Math.max(0, nowMs - Date.parse(started)),
    invocation: `${id}@${started}`,
    imageId,
    hasRecordedConfiguration: configuration === "same",
    writableMounts: words
      .filter((word) => !word.startsWith("@") && word !== "follower")
      .map((mount) => {
        const [source = "", target = ""] = mount.split(":");
        return { source: decoded(source), target: decoded(target) };
      }),
    ports: words.filter((word) => word.startsWith("@")).flatMap(parsePorts),
    replaced: false,
    said: logs.get(id)?.slice(-8) ?? [],
  };
}

/** Reverses Go's `urlquery`, and replaces control characters. */
function decoded(word: string): string {
  const latin1 = word
    .replaceAll("+", " ")
    .replace(/%([0-9A-F]{2})/g, (_, hex) => String.fromCharCode(Number(`0x${hex}`)));
  return latin1ToText(latin1).replace(/\p{Cc}/gu, " ");
}
