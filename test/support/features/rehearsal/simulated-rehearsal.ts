import { loadRehearsalSources } from "../../../../src/features/rehearsal/load-rehearsal.ts";
import { runRehearse } from "../../../../src/features/rehearsal/rehearse.ts";
import type { MachineProvider, NetworkProblem } from "../../../../src/features/rehearsal/run/machine-provider.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { memorySimulator } from "../../../../src/simulation/adapters/simulator.ts";
import { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { repositoryFiles } from "../../desired/repository-files.ts";
import { FLEET } from "../../desired/text-files.ts";

type Files = Readonly<Record<string, string | null>>;

interface Simulation {
  /** Prepares each machine that is booted. */
  readonly onBoot?: (node: MemoryNode) => void;
  /** What the machines' network reports in every phase. */
  readonly network?: readonly NetworkProblem[];
  /** Whether the engine lets the machines run containers. The default is true. */
  readonly allowsContainers?: boolean;
  readonly keep?: boolean;
  readonly fromScratch?: boolean;
  readonly nodes?: readonly string[];
}

/** Runs `rehearse` on machines in memory. `edits` is the working tree's difference from `main`, and null deletes a file. */
export async function rehearseInMemory(main: Files, edits: Files, simulation: Simulation = {}) {
  const { keep = false, fromScratch = false, nodes = [] } = simulation;
  const options = { keep, fromScratch, nodes, trust: true, version: "0" };
  const repository = {
    workingTree: async () => fleetFiles({ ...main, ...edits }),
    at: async () => fleetFiles(main),
    status: async () => ({ mainBranch: "main", merged: true, dirty: Object.keys(edits), behind: null }),
  };
  const dummyOf = async (reference: string) => `dummy${reference.replace(/\W/g, "")}`;
  let [now, runs] = [Date.UTC(2026, 0, 1), 0];
  const announced: string[] = [];
  const ports = {
    provider: memoryProvider(simulation),
    architecture: "x86_64",
    dummyOf,
    announce: (_phase: string, activity: string) => announced.push(activity),
    clock: { now: () => new Date(now) },
    sleep: async () => {
      now += 60_000;
    },
    progress: { event: () => {}, end: () => {} },
    newRunId: () => `20260101T000000Z-${String(++runs).padStart(6, "0")}`,
    simulator: memorySimulator,
  };
  const sources = await loadRehearsalSources(repository, { base: null, keep }, dummyOf);
  const result = "exitCode" in sources ? sources : await runRehearse(ports, sources, options);
  const phases = result.report?.phases.map(({ phase, result }) => `${phase} ${result}`).join(", ");
  return { code: result.exitCode, phases, text: result.text(PLAIN), report: result.report, announced };
}

function fleetFiles(files: Files) {
  const all = Object.entries({ "roster/fleet.yaml": FLEET, ...files });
  return repositoryFiles(Object.fromEntries(all.filter(([, text]) => text !== null)));
}

function memoryProvider({ onBoot = () => {}, network = [], allowsContainers = true }: Simulation): MachineProvider {
  let base = null;
  return {
    prepareImages: async () => "",
    canRunContainers: async () => allowsContainers,
    findBase: async () => base?.history ?? null,
    findKept: async () => null,
    removeKept: async () => {},
    resumeKept: () => Promise.reject(new Error("no machines are kept")),
    async boot(machines, _rules, key) {
      const nodes = new Map();
      for (const { names } of machines) {
        const saved = key === null ? undefined : base?.nodes.get(names[0]);
        const node = saved === undefined ? debianNode({ name: names[0] }) : copyOf(saved);
        // A simulated command always satisfies its check, so the one that forces a rollback has to fail by itself.
        node.commands.set("true", { exitCode: 1, output: "" });
        onBoot(node);
        for (const name of names) nodes.set(name, node);
      }
      return {
        connect: async () => new MemoryTransport(nodes),
        reboot: async () => {},
        takeNetworkProblems: () => network,
        saveAsBase: async (_key, history) => {
          base = { nodes, history };
        },
        keep: async () => {},
        close: async () => {},
      };
    },
  };
}

function copyOf(node: MemoryNode): MemoryNode {
  const copy = new MemoryNode(node.files);
  for (const [key, value] of Object.entries(node))
    if (key !== "files")
      copy[key] = value instanceof Map ? new Map(value) : value instanceof Set ? new Set(value) : value;
  return copy;
}
