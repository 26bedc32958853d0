import type { DesiredState } from "../../../src/desired/desired-state.ts";
import { withFactsConverter } from "../../../src/engine/node/facts-converter.ts";
import { nodeWork } from "../../../src/engine/node/node-work.ts";
import type { RunContext } from "../../../src/engine/node/run-context.ts";
import { type CheckResult, checkNodes } from "../../../src/engine/run/check.ts";
import { convertNodeFacts } from "../../../src/features/migration/nodes/convert-node-facts.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import type { Fault } from "../../../src/simulation/adapters/faults.ts";
import { type MemoryFleet, MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import { givenSecrets } from "../../support/engine/given-secrets.ts";
import { applyWorks } from "../../support/engine/run/apply-works.ts";

export interface Ran {
  readonly result: CheckResult;
  readonly outcomes: readonly string[];
  readonly calls: (node: string) => { readonly observe: number; readonly change: number };
}

let runs = 0;

/** The number of runs per property. A long run sets a higher one. */
export const PROPERTY_RUNS = { numRuns: Number(process.env.ROLLCALL_PROPERTY_RUNS ?? 15) };

/** Runs the engine once on simulated nodes, as a command would. */
export async function run(
  verb: "check" | "apply",
  state: DesiredState,
  fleet: MemoryFleet,
  faults: readonly Fault[] = [],
): Promise<Ran> {
  const transport = new MemoryTransport(fleet, faults);
  const result = await runOver(verb, state, transport);
  return { result, outcomes: result.outcomes.map(({ outcome }) => outcome), calls: (node) => transport.calls(node) };
}

export function runOver(verb: "check" | "apply", state: DesiredState, transport: Transport): Promise<CheckResult> {
  const works = state.nodes.map((node) => nodeWork(state, node, null, givenSecrets()));
  const context = runContext(transport);
  return verb === "check" ? checkNodes(works, context) : applyWorks(works, context);
}

export function runContext(transport: Transport): RunContext {
  return {
    runId: `run-${++runs}`,
    transport: withFactsConverter(transport, convertNodeFacts),
    secrets: givenSecrets(),
    clock: { now: () => new Date(0) },
    progress: { event: () => {}, end: () => {} },
    parallel: 2,
  };
}
