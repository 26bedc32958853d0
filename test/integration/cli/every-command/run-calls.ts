// Runs every call in every state, and writes what each printed to DIRECTORY/results.json.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assignmentsOf } from "../../../../src/units/index.ts";
import { callsIn, type FleetState } from "./calls.ts";
import { callsOf } from "./command-calls.ts";
import { type Printed, runCommand } from "./command-runner.ts";
import { enterStates } from "./fleet-states.ts";
import { createKey, MemoryFleet, RELEASE } from "./memory-fleet.ts";

export interface StateResults {
  /** The resource types and the units that the nodes have. */
  readonly types: readonly string[];
  readonly units: readonly string[];
  readonly calls: readonly (Printed & { readonly command: string })[];
}

const root = process.argv[2] ?? "";
const fleet = new MemoryFleet(root);

async function runCalls(state: FleetState): Promise<StateResults> {
  const desired = await fleet.desiredState();
  const units = desired.nodes.flatMap((node) => assignmentsOf(node, desired));
  const scratch = join(root, state);
  mkdirSync(scratch);
  createKey(join(scratch, "signer"));
  const environment = { ...process.env };
  const site = { release: RELEASE, repository: fleet, scratch, keyFile: fleet.keyFile, environment: process.env };
  const calls: StateResults["calls"][number][] = [];
  for await (const { command, words, input } of callsOf(site, callsIn(state), fleet.save()))
    calls.push({ command, ...(await runCommand(fleet.directory, words, input)) });
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  return {
    types: units.flatMap(({ resources }) => resources.map(({ spec }) => spec.type)),
    units: units.map(({ unit }) => unit),
    calls,
  };
}

const results: Partial<Record<FleetState, StateResults>> = {};
for await (const state of enterStates(fleet)) results[state] = await runCalls(state);
writeFileSync(join(root, "results.json"), JSON.stringify(results));
