import type { NodeTarget } from "../../model/node/node.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import type { KnownEntry, SimulatedFault, SimulatedPrerequisites } from "../../model/node/simulated-machine.ts";
import type { ObservedFiles } from "../../ports/observed-store.ts";
import type { SimulatedMachine, Simulator } from "../../ports/simulator.ts";
import type { Transport } from "../../ports/transport.ts";
import type { MemoryNode } from "../memory-node.ts";
import type { Fault } from "./faults.ts";
import { MemoryTransport } from "./memory-transport.ts";
import { type MemoryBranch, MemoryRefs } from "./observed/memory-refs.ts";
import { MemoryStore } from "./observed/memory-store.ts";
import { simulatedNode } from "./simulated-node.ts";

class Machine implements SimulatedMachine {
  readonly node: MemoryNode;

  constructor(needs: SimulatedPrerequisites) {
    this.node = simulatedNode(needs);
  }

  owns(resources: readonly OwnedResource[], known: readonly KnownEntry[]): void {
    const keyOf = ({ role, type, id }: KnownEntry): string => `${role} ${type} ${id}`;
    const byKey = new Map(known.map((entry) => [keyOf(entry), entry]));
    const corrected = this.node.owned.flatMap((resource): readonly OwnedResource[] => {
      const real = byKey.get(keyOf(resource));
      if (real === undefined) return [resource];

      const { access: _access, ...entry } = resource;
      const { origin, access, isPackaged } = real;
      return origin === undefined
        ? []
        : [{ ...entry, origin, ...(access && { access }), ...(isPackaged && { isPackaged }) }];
    });
    this.node.owned = [...corrected, ...resources];
  }
}

/** Implements the `Simulator` port with in-memory nodes. */
export const memorySimulator: Simulator = {
  assume: (needs) => new Machine(needs),
  transport: (machines, faults) => {
    const fleet = new Map([...machines].map(([name, machine]) => [name, nodeOf(machine)]));
    const reach = (fault: readonly Fault[]) => new MemoryTransport(fleet, fault);
    const all = faults.flatMap(connectionFault);
    return {
      observe: (target, queries) => reach(all).observe(target, queries),
      change: (target, request, onStep) =>
        reach([...all, ...faults.flatMap((fault) => stepFault(fault, target, request))]).change(
          target,
          request,
          onStep,
        ),
      confirm: (target, visit) => reach(all).confirm(target, visit),
      isSameHost: (one, other) => reach([]).isSameHost(one, other),
      close: async () => {},
    } satisfies Transport;
  },
  store: (observed, live, clock) => {
    const refs = new MemoryRefs();
    refs.observed = seeded(observed);
    refs.live = seeded(live);
    return new MemoryStore(refs, clock);
  },
};

function seeded(files: ObservedFiles): MemoryBranch {
  const texts = files.paths.flatMap((path): [string, string][] => {
    const text = files.read(path);
    return text === undefined ? [] : [[path, text]];
  });
  const commits = files.commit === null ? [] : [{ id: files.commit, subject: "as it is", paths: files.paths }];
  return { files: new Map(texts), commits };
}

function nodeOf(machine: SimulatedMachine): MemoryNode {
  if (!(machine instanceof Machine)) throw new Error("a machine of another simulator");
  return machine.node;
}

function connectionFault(fault: SimulatedFault): Fault[] {
  const { node } = fault;
  switch (fault.kind) {
    case "unreachable":
      return [{ node, fault: "unreachable" }];
    case "slow":
      // Connections succeed at once, but every program exceeds its timeout.
      return [{ node, fault: "slow", connectMs: 0, programMs: Number.MAX_SAFE_INTEGER }];
    case "drops-link":
      return [{ node, on: { kind: "change" }, fault: "link-lost", at: "end", orphan: "finishes" }];
    case "fails":
      return [];
  }
}

/** Turns a simulated failure into a fault for one step. The step's index is known only once the request exists. */
function stepFault(fault: SimulatedFault, target: NodeTarget, request: ChangeRequest): Fault[] {
  if (fault.kind !== "fails" || fault.node !== target.name) return [];
  const step = request.steps.findIndex(({ resource }) => fault.resource === null || fault.resource === resource);
  if (step === -1) return [];
  const detail = "simulated failure";
  return [{ node: fault.node, fault: "effect-fails", step, operation: 0, code: "command-failed", detail, done: false }];
}
