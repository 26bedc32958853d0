import type { OwnedResource } from "../model/node/owned-resource.ts";
import type { SimulatedFault, SimulatedPrerequisites } from "../model/node/simulated-machine.ts";
import type { MemoryNode } from "../simulation/memory-node.ts";
import type { Clock } from "./clock.ts";
import type { ObservedFiles, ObservedStore } from "./observed-store.ts";
import type { Transport } from "./transport.ts";

/**
 * Machines that are only imagined (DESIGN §1): the loop runs over them as it does over real ones, so that nothing decides a
 * second time what would happen. Nothing real is touched; the same needs give the same machine.
 */
export interface Simulator {
  assume(needs: SimulatedPrerequisites): SimulatedMachine;
  /** Reaches them by name. */
  transport(machines: ReadonlyMap<string, SimulatedMachine>, faults: readonly SimulatedFault[]): Transport;
  /** A record that begins as these refs and is kept nowhere. */
  store(observed: ObservedFiles, live: ObservedFiles, clock: Clock): ObservedStore;
}

export interface SimulatedMachine {
  /** Its own record of what is rollcall's says these too, and nothing of what was adopted. */
  owns(resources: readonly OwnedResource[], adopted: readonly Pick<OwnedResource, "role" | "type" | "id">[]): void;
  readonly node: MemoryNode;
}
