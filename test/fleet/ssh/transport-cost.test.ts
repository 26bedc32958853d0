import ssh2 from "ssh2";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import type { ChangeRequest, UnitRollback } from "../../../src/model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../../src/model/node/node-query.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { commandStep, factsOf, openTransport, requestFor, runOn, targetOf } from "../ssh-trial.ts";

/** Light: on a machine where nothing else starts processes they can be counted. */
let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "transport-cost", nodes: 1, light: true });
  [node] = fleet.nodes as [FleetNode];
  transport = await openTransport(fleet);
  // A run has been here, the connection stands: what is counted is one round trip and nothing else.
  await runOn(transport, targetOf(node), "run-0", [commandStep("true")]);
});
afterAll(async () => {
  await transport?.close();
  await fleet?.stop();
});
afterEach(() => void vi.restoreAllMocks());

function queries(count: number): NodeQueries {
  const numbers = Array.from({ length: count }, (_, index) => index);
  return {
    ...NO_QUERIES,
    packages: numbers.map((number) => `package-${number}`),
    paths: numbers.map((number) => ({ path: `/etc/file-${number}`, hash: true, entries: number % 2 === 0 })),
    texts: numbers.map((number) => `/etc/text-${number}`),
  };
}

/** Processes that the node starts while `work` goes on, by its kernel's counter of process ids. */
async function processesOf(work: () => Promise<unknown>): Promise<number> {
  const counter = async (): Promise<number> => {
    const { stdout } = await node.exec("read -r _ _ _ _ last </proc/loadavg; echo $last");
    return Number(stdout);
  };
  const empty = (await counter()) - (await counter());
  const before = await counter();
  await work();
  return (await counter()) - before + empty;
}

test("a question costs as much for 200 resources as for one, and one round trip", async () => {
  const exec = vi.spyOn(ssh2.Client.prototype, "exec");
  const target = targetOf(node);
  const costs: number[] = [];
  for (const count of [1, 200]) {
    costs.push(
      await processesOf(async () => expect((await transport.observe(target, queries(count))).kind).toBe("observed")),
    );
  }
  expect(exec).toHaveBeenCalledTimes(2);
  expect(costs[1]).toBe(costs[0]);
});

test("what is asked of every node costs one process beside the session's shell", async () => {
  const target = targetOf(node, { user: "root", become: "none" });
  await factsOf(transport, target);
  // The account's login shell, which becomes /bin/sh; then cat.
  expect(await processesOf(() => factsOf(transport, target))).toBe(2);
});

test("a change costs the same round trip and a fixed number of processes, and four more for each command", async () => {
  const exec = vi.spyOn(ssh2.Client.prototype, "exec");
  const target = targetOf(node);
  const change = async (steps: number, asked: number): Promise<number> => {
    const facts = await factsOf(transport, target);
    const run = `run-${steps}-${asked}`;
    // `true` is a builtin of the shell that each of these steps starts under timeout.
    const request = requestFor(
      run,
      facts,
      Array.from({ length: steps }, () => commandStep("true")),
    );
    return processesOf(async () => {
      const result = await transport.change(target, { ...request, queries: queries(asked) }, () => {});
      expect(result.kind).toBe("changed");
    });
  };
  const one = await change(1, 1);
  expect(await change(1, 200)).toBe(one);
  const perStep = (await change(2, 1)) - one;
  expect(await change(21, 1)).toBe(one + 20 * perStep);
  // The step's own shell, timeout, the shell of its text, and what reads that from its descriptor.
  expect(perStep).toBe(4);
  expect(exec).toHaveBeenCalledTimes(8);
});

// DESIGN §1
test("a way back costs no more than ten processes, and leaves nothing", async () => {
  const target = targetOf(node);
  const path = "/etc/hostname";
  const rollback: UnitRollback = {
    unit: "role:a",
    afresh: true,
    onFailure: true,
    guard: null,
    keep: [path],
    operations: [{ steps: [0], operation: { do: "restore-file", path } }],
  };
  const costOf = async (runId: string, more: Pick<ChangeRequest, "rollbacks">): Promise<number> => {
    const request = requestFor(runId, await factsOf(transport, target), [commandStep("true")]);
    return processesOf(async () =>
      expect((await transport.change(target, { ...request, ...more }, () => {})).kind).toBe("changed"),
    );
  };
  const plain = await costOf("plain", {});
  const prepared = (await costOf("kept", { rollbacks: [rollback] })) - plain;
  expect((await node.exec("cat /var/lib/rollcall/undo/role:a/*/before/etc/hostname")).stdout).toBe("n1\n");
  const visit = { units: ["role:a"], runId: "kept", anew: false, forget: true };
  const forgotten = await processesOf(async () =>
    expect(await transport.confirm(target, visit)).toEqual({ kind: "confirmed" }),
  );
  expect(prepared + forgotten).toBeLessThanOrEqual(10);
  expect((await node.exec("ls /var/lib/rollcall/undo")).stdout).toBe("");
});
