import type { OwnedResource } from "../model/node/owned-resource.ts";
import type { KnownEntry, SimulatedFault, SimulatedPrerequisites } from "../model/node/simulated-machine.ts";
import type { MemoryNode } from "../simulation/memory-node.ts";
import type { Clock } from "./clock.ts";
import type { ObservedFiles, ObservedStore } from "./observed-store.ts";
import type { Transport } from "./transport.ts";

/**
 * Provides deterministic simulated machines, so that plans run the same engine as real rollouts without touching any
 * node.
 */
export interface Simulator {
  assume(needs: SimulatedPrerequisites): SimulatedMachine;
  /** Returns a transport to the given simulated machines, which are keyed by node name. */
  transport(machines: ReadonlyMap<string, SimulatedMachine>, faults: readonly SimulatedFault[]): Transport;
  /** Returns an in-memory store that starts from the given observed state. */
  store(observed: ObservedFiles, live: ObservedFiles, clock: Clock): ObservedStore;
}

export interface SimulatedMachine {
  /** Adds `resources` to the machine's list of owned resources, and corrects the `known` ones. */
  owns(resources: readonly OwnedResource[], known: readonly KnownEntry[]): void;
  readonly node: MemoryNode;
}
