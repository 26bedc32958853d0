import { describe, expect, it } from "vitest";
import type { Fault } from "../../../../src/simulation/adapters/faults.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { desiredFleet, file, World } from "./reconcile-world.ts";

const HONEST = ["n0", "n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8"];
const HOSTILE = "n9";
const PATH = "/etc/motd";

interface Way {
  /** Makes the node report false facts from now on. */
  readonly lies?: (hostile: MemoryNode, world: World) => void;
  readonly fault?: Fault;
}

const WAYS: Readonly<Record<string, Way>> = {
  "is as all others": {},
  "claims a huge epoch": {
    lies: (hostile) => {
      hostile.fence = { epoch: 999_999_999_999_998, runId: "evil" };
    },
  },
  "copies another's machine id": {
    lies: (hostile, world) => {
      const id = world.node("n3").files.get("/etc/machine-id");
      if (id?.type !== "file") throw new Error("n3 has no machine id");
      putFile(hostile, "/etc/machine-id", new TextDecoder().decode(id.content.bytes()));
    },
  },
  "never ends its visit": {
    fault: { node: HOSTILE, fault: "visit-ends", at: { step: 0, operation: 0 }, orphan: "hangs" },
  },
  "never ends a look": { fault: { node: HOSTILE, fault: "timed-out" } },
  "cuts the link": { fault: { node: HOSTILE, fault: "link-lost", at: "begin", orphan: "dies" } },
  "fails each step": {
    fault: {
      node: HOSTILE,
      fault: "effect-fails",
      step: 0,
      operation: 0,
      done: false,
      code: "write-failed",
      detail: "::add-mask::a",
    },
  },
};

function declared(content: string) {
  const nodes = Object.fromEntries(
    [...HONEST, HOSTILE].map((name, index) => [name, { address: `192.0.2.${index + 1}`, roles: ["web"] }]),
  );
  return desiredFleet({ nodes, roles: { web: { version: content, resources: [file(PATH, content)] } } });
}

/** Runs two merges, and returns the nine honest nodes' state and round trips, and the lock's epoch. */
async function twoRuns({ lies, fault }: Way) {
  const world = new World([...HONEST, HOSTILE]);
  const runs = [];
  for (const content of ["1", "2"]) {
    lies?.(world.node(HOSTILE), world);
    const ran = await world.reconcile(declared(content), { faults: fault === undefined ? [] : [fault] });
    const has = HONEST.map((name) => {
      const found = world.node(name).files.get(PATH);
      return found?.type === "file" ? new TextDecoder().decode(found.content.bytes()) : null;
    });
    const markers = HONEST.map((name) => world.observedState.states.get(name)?.markers[0]);
    runs.push({
      has,
      proved: markers.map((marker) => `${marker?.result} ${marker?.visited_as}`),
      calls: HONEST.map(ran.calls),
      epoch: world.refs.lock?.epoch,
    });
    world.nowMs += 3_600_000;
  }
  return runs;
}

describe("a rollout with one misbehaving node out of ten", () => {
  it.each(Object.entries(WAYS))(
    "converges the other nine in two consecutive runs when that node %s",
    async (_name, way) => {
      const runs = await twoRuns(way);
      expect(runs.map(({ has }) => new Set(has))).toEqual([new Set(["1"]), new Set(["2"])]);
      for (const { proved } of runs) expect(new Set(proved)).toEqual(new Set(["converged null"]));
      // The honest nodes need no more round trips, and the epochs are unaffected.
      const honest = await twoRuns({});
      expect(runs.map(({ calls, epoch }) => ({ calls, epoch }))).toEqual(
        honest.map(({ calls, epoch }) => ({ calls, epoch })),
      );
    },
  );
});

it.each(["link-lost", "visit-ends"] as const)(
  "a canary that never completes a change (%s) fails after three runs, and the next version picks another",
  async (fault) => {
    const world = new World([...HONEST, HOSTILE]);
    const faults: Fault[] = [{ node: "n0", fault, at: { step: 0, operation: 0 }, orphan: "dies" }];
    const has = (name: string) => world.node(name).files.get(PATH) !== undefined;
    const results: unknown[] = [];
    for (const content of ["1", "1", "1", "2"]) {
      await world.reconcile(declared(content), { faults });
      results.push([world.observedState.states.get("n0")?.markers[0]?.result, has("n1")]);
      world.nowMs += 3_600_000;
    }
    expect(results).toEqual([
      ["begun", false],
      ["begun", false],
      ["differs", false],
      [expect.anything(), true],
    ]);
  },
);
