import * as fc from "fast-check";
import type { DesiredState } from "../../../src/desired/desired-state.ts";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import type { MemoryFleet } from "../../../src/simulation/adapters/memory-transport.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { desired, type FleetSpec, fleetSpec, NODES, newNode, tamper, tampering } from "./generated-fleet.ts";
import { run } from "./run-in-memory.ts";

export interface History {
  /** What the nodes converged to earlier, or null for new nodes. */
  readonly before: FleetSpec | null;
  readonly tampering: readonly NodeOperation[];
  readonly after: FleetSpec;
}

export const history: fc.Arbitrary<History> = fc.record({ before: fc.option(fleetSpec), tampering, after: fleetSpec });

/** Deterministically builds nodes with this history. */
export async function fleetWith({ before, tampering: operations }: History): Promise<MemoryFleet> {
  const fleet = new Map(NODES.map((name) => [name, newNode(name)]));
  if (before !== null) {
    await applyUntilKnown(desired(before), fleet);
    await run("apply", desired(before), fleet);
  }
  for (const node of fleet.values()) tamper(node, operations);
  return fleet;
}

/**
 * The symlink that enables a systemd unit can outlive the unit's file. The unit appears enabled only after a run
 * restores the file, so disabling it takes one extra run.
 */
export async function applyUntilKnown(state: DesiredState, fleet: MemoryFleet): Promise<void> {
  const hidden = (node: MemoryNode) => [...node.files.links()].some((link) => node.files.follow(link) === undefined);
  if ([...fleet.values()].some(hidden)) await run("apply", state, fleet);
}
