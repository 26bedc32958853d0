import { loadDesired } from "../../../../src/desired/load-desired.ts";
import type { OperatorSignal } from "../../../../src/features/rollouts/signals/rollout-signal.ts";
import type { RolloutPorts } from "../../../../src/features/rollouts/status/rollout-view.ts";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { appendEvents } from "../../../../src/observed/append-events.ts";
import { readSegments } from "../../../../src/observed/read-segments.ts";
import type { CommandResult } from "../../../../src/output/result.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import type { ObservedFiles } from "../../../../src/ports/observed-store.ts";
import { MemoryRefs } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import type { StoreFault } from "../../../../src/simulation/adapters/observed/store-faults.ts";
import { roleNodeDigest } from "../../../../src/units/node-digest.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { begin, created, fail, unplaced, wave } from "../../../support/plan/rollout/rollout-log.ts";

const FILES = textFiles({
  "roster/fleet.yaml": "version: 3\ngeneration: 7\n",
  "roster/nodes/a.yaml": "name: a\nclass: web\nos: linux\naddress: 192.0.2.1\nroles: [edge]\n",
  "host-roles/edge.yaml":
    "role: edge\nversion: 1\ndescription: d\nresources:\n  - { type: directory, path: /srv/edge }\n",
});
export const CURRENT = loadDesired(FILES).state?.roles.get("edge")?.digest ?? "";
export const OLD = "0123456789ab".padEnd(64, "c");
const clock = { now: () => new Date("2026-11-30T12:00:00Z") };

const ASKED = askedOfA();
/** Of this round's nodes, only `a` is still in the fleet. */
export const ROUND = created([["a"], ["b"], ["c", "d"]], {
  digest: CURRENT,
  targets: ["a", "b", "c", "d"].map((node) => ({ node, action: "converge", digest: ASKED })),
});
export const GATE: readonly RolloutEventBody[] = [ROUND, wave(1), begin("a"), fail("a")];

/** Returns the role's digest for the only node on main. */
function askedOfA(): string {
  const { state } = loadDesired(FILES);
  const [node, role] = [state?.nodes[0], state?.roles.get("edge")];
  if (node === undefined || role === undefined) throw new Error("the files are not valid");
  return roleNodeDigest(role, node);
}

/** Returns observed state with these event logs, each keyed by its digest. */
export function recordOf(...logs: readonly (readonly [string, readonly RolloutEventBody[]])[]): MemoryRefs {
  const refs = new MemoryRefs();
  for (const [digest, bodies] of logs) {
    const writes = appendEvents(snapshotOf(refs), "role:edge", digest, "run-1", bodies.map(unplaced));
    refs.observed = { files: new Map([...refs.observed.files, ...(writes as Map<string, string>)]), commits: [] };
  }
  return refs;
}

export function snapshotOf({ observed: { files } }: MemoryRefs): ObservedFiles {
  return { commit: null, paths: [...files.keys()].sort(), read: (path) => files.get(path) };
}

export function doorsTo(refs: MemoryRefs, faults: readonly StoreFault[] = [], main: boolean = true): RolloutPorts {
  return {
    store: () => new MemoryStore(refs, clock, faults),
    clock,
    repository: {
      main: async () => (main ? { branch: "main", commit: "c".repeat(40) } : null),
      at: async () => FILES,
      workingTree: async () => FILES,
      status: nobodyAsks,
      lineage: nobodyAsks,
      remote: async () => null,
    },
  };
}

async function nobodyAsks(): Promise<never> {
  throw new Error("nobody asks");
}

export function word(say: OperatorSignal["say"], more: Partial<OperatorSignal> = {}): OperatorSignal {
  const rest = { nodes: [], reason: null, acceptAlreadyTrue: false, by: "octocat", runId: "run-2" };
  return { unit: "role:edge", say, ...rest, ...more };
}

export const events = (refs: MemoryRefs) => [...readSegments(snapshotOf(refs), []).values()].flat();
export const documentOf = (result: CommandResult) => result.document as Record<string, unknown>;
export const errorOf = (result: CommandResult) => documentOf(result).error as Record<string, unknown>;
export const text = (result: CommandResult) => result.text(PLAIN);
