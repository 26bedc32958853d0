import { parseJson } from "../../kit/parse-json.ts";
import {
  type ContainerState,
  type ContainerStates,
  extractEngineCause,
  OUT_OF_MEMORY,
} from "../../model/node/container-state.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";
import { readStacks } from "../../simulation/stacks/read-stacks.ts";
import { DOCKER_FUNCTIONS } from "../functions/containers.ts";
import containerStatesScript from "./container-states.sh";
import findEngineScript from "./find-engine.sh";

const probe = defineProbe({
  name: "container-states",
  script: `${DOCKER_FUNCTIONS}\n${findEngineScript}\n${containerStatesScript}`,
  simulate: simulateAnswer,
});

/** Asks for all containers with two calls of Docker. */
export const CONTAINER_STATES: ProbeQuery = { probe, key: "-" };

const ENGINE_STATES = ["running", "missing", "stopped"] as const;

export function readContainerStates(facts: NodeFacts): ContainerStates {
  const lines = probeAnswerLines(CONTAINER_STATES, facts);
  const valuesOf = (kind: string): string[] =>
    lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.slice(kind.length + 1));

  const nowMs = Number(valuesOf("now")[0]) * 1000;
  const containers = valuesOf("container").map((line) => parseContainer(line, nowMs));
  const engine = ENGINE_STATES.find((state) => valuesOf("engine").includes(state));

  // A list with a gap would report a running service as missing.
  if (engine === undefined || containers.some(({ status }) => status === ""))
    return { engine: "unreachable", containers: [] };
  return { engine, containers };
}

function parseContainer(line: string, nowMs: number): ContainerState {
  const fields: Readonly<Record<string, unknown>> = Object(parseJson(line));
  const text = (key: string): string => (typeof fields[key] === "string" ? fields[key].slice(0, 300) : "");
  const count = (key: string): number => (typeof fields[key] === "number" ? fields[key] : 0);

  const isRunning = text("status") === "running";
  const sinceMs = Date.parse(text(isRunning ? "started" : "finished"));
  const lastRunMs = Date.parse(text("finished")) - Date.parse(text("started"));
  const error = typeof fields.error === "string" ? extractEngineCause(fields.error) : "";
  const cause = error || (fields.oom === true ? OUT_OF_MEMORY : null);

  // A container can inherit the labels of a project from its image, but not the hash.
  const isOfProject = fields.hash === true && fields.oneoff !== "True";
  return {
    name: text("name").replace(/^\//, ""),
    service: isOfProject ? `${text("stack")}/${text("service")}` : null,
    image: text("image"),
    status: text("status"),
    health: (isRunning && text("health")) || null,
    restarts: count("restarts"),
    exitCode: count("exit"),
    cause: isRunning ? null : cause,
    ageMs: sinceMs >= 0 && Number.isFinite(nowMs) ? Math.max(0, nowMs - sinceMs) : null,
    lastRunMs: !isRunning && lastRunMs >= 0 ? lastRunMs : null,
  };
}

function simulateAnswer(node: MemoryNode): readonly string[] {
  const { engine, containers, records } = readStacks(node);
  const entries = containers.map(({ stack, service, imageId, status, restarts, ageMs }) => ({
    name: `${stack}-${service}-1`,
    image: records.get(stack)?.services.get(service)?.image ?? imageId,
    stack,
    service,
    hash: true,
    status,
    restarts,
    exit: status === "restarting" ? 1 : 0,
    started: new Date(node.nowMs - ageMs).toISOString(),
  }));
  return [
    ...entries.map((entry) => `container ${JSON.stringify(entry)}`),
    `engine ${engine}`,
    `now ${node.nowMs / 1000}`,
  ];
}
