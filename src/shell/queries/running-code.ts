import { compareText } from "../../kit/compare-text.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import type { RunningCode } from "../../model/node/running-code.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import kernels from "../functions/kernels.sh";
import staleModules from "../functions/stale-modules.sh";
import staleProcesses from "../functions/stale-processes.sh";
import script from "./running-code.sh";

/** Asks which code a node still runs although a newer version is installed. */
export const RUNNING_CODE_QUERY: ProbeQuery = {
  probe: defineProbe({
    name: "running-code",
    script: [staleProcesses, staleModules, kernels, script].join("\n"),
    simulate: (node) => node.values.get("running-code")?.split("\n") ?? ["listed"],
  }),
  key: "all",
};

export function readRunningCode(facts: NodeFacts): RunningCode {
  const lines = probeAnswerLines(RUNNING_CODE_QUERY, facts);
  const [, expected, running, attempt] =
    lines.map((line) => /^unbooted-kernel (\S{1,100}) (\S{1,100}) (\w+)$/.exec(line)).find((match) => match !== null) ??
    [];

  return {
    stale: lines.flatMap((line) => /^stale (.{1,200})$/.exec(line)?.[1] ?? []).sort(compareText),
    possiblyStale: lines.flatMap((line) => /^possibly-stale (.{1,200})$/.exec(line)?.[1] ?? []).sort(compareText),
    isComplete: lines.includes("listed") && !lines.includes("unchecked"),
    hasNewerKernel: lines.includes("newer-kernel"),
    unbootedKernel:
      expected === undefined || running === undefined
        ? null
        : { expected, running, isFirstAttempt: attempt === "first" },
  };
}
