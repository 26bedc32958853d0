import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";
import { readStacks } from "../../simulation/stacks/read-stacks.ts";
import { DOCKER_FUNCTIONS } from "../functions/containers.ts";
import findEngineScript from "./find-engine.sh";
import recordedStacksScript from "./recorded-stacks.sh";

/** A stack that rollcall has deployed on a node. The query for all facts of stacks is sent only to nodes that declare one. */
export interface RecordedStack {
  readonly name: string;
  readonly directory: string;
  readonly isRunning: boolean;
  readonly ports: readonly string[];
}

const probe = defineProbe({
  name: "recorded-stacks",
  script: `${DOCKER_FUNCTIONS}\n${findEngineScript}\n${recordedStacksScript}`,
  simulate: simulateAnswer,
});

/** Asks for the directories of all recorded stacks, without the engine. */
export const STACK_DIRECTORIES: ProbeQuery = { probe, key: "-" };

/** Asks for the recorded stacks other than these, and what they run. */
export function otherStacksQuery(declared: readonly string[]): ProbeQuery {
  return { probe, key: `,${declared.join()}` };
}

export function parseRecordedStacks(query: ProbeQuery, facts: NodeFacts): readonly RecordedStack[] {
  const stacks = new Map<string, { name: string; directory: string; isRunning: boolean; ports: string[] }>();
  for (const line of probeAnswerLines(query, facts)) {
    const [, name = "", kind, rest = ""] = /^([\w-]+) (path|ports) ?(\P{Cc}*)$/u.exec(line) ?? [];
    if (kind === "path" && rest.startsWith("/"))
      stacks.set(name, { name, directory: rest, isRunning: false, ports: [] });

    const stack = stacks.get(name);
    if (kind !== "ports" || stack === undefined) continue;
    stack.isRunning = true;
    for (const [, port = ""] of rest.matchAll(/:(\d{1,5}(?:-\d{1,5})?)->/g)) stack.ports.push(port);
  }
  return [...stacks.values()];
}

function simulateAnswer(node: MemoryNode, key: string): readonly string[] {
  const { records, containers } = readStacks(node);
  const others = [...records].filter(([name]) => !key.split(",").includes(name));
  const running = key === STACK_DIRECTORIES.key ? [] : containers.filter(({ status }) => status !== "exited");
  return [
    ...others.map(([name, { directory }]) => `${name} path ${directory}`),
    ...running.map(({ stack, ports }) => `${stack} ports ${ports.map(({ published }) => `:${published}->`).join()}`),
  ];
}
