// biome-ignore lint/correctness/noUnresolvedImports: the types of this CommonJS package lack its default export
import ssh2 from "ssh2";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import type { ChangeRequest, UnitRollback } from "../../../src/model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../../src/model/node/node-query.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { commandStep, factsOf, openTransport, requestFor, runOn, targetOf } from "../ssh-trial.ts";
import { beginListingProcesses, endListingProcesses } from "../started-processes.ts";

/** The node is light, because processes can be counted only where nothing else starts any. */
let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "transport-cost", nodes: 1, light: true });
  [node] = fleet.nodes as [FleetNode];
  transport = await openTransport(fleet);
  // A first run opens the connection, so later counts cover exactly one round trip.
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

/** Counts the processes that the node starts during `work`, using the kernel's PID counter. */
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

test("querying 200 resources takes one SSH round trip and as many processes as querying one", async () => {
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

test("reading a node's basic facts starts only one process besides the session's shell", async () => {
  const target = targetOf(node, { user: "root", become: "none" });
  await factsOf(transport, target);
  // The two processes are the login shell, which execs /bin/sh, and cat.
  expect(await processesOf(() => factsOf(transport, target))).toBe(2);
});

test("a change takes one SSH round trip, a fixed number of processes and twelve more per command", async () => {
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
    await beginListingProcesses(node);
    const result = await transport.change(target, { ...request, queries: queries(asked) }, () => {});
    expect(result.kind).toBe("changed");
    // How often a step waits for the copier of its output depends on the machine's load.
    return (await endListingProcesses(node)).filter((program) => program !== "sleep").length;
  };
  const one = await change(1, 1);
  expect(await change(1, 200)).toBe(one);
  const perStep = (await change(2, 1)) - one;
  expect(await change(21, 1)).toBe(one + 20 * perStep);
  // They are the step's subshell, timeout, the shell that runs the command, and the reader of its descriptor. One more
  // flushes the record of its start, and timeout, a shell and sync flush what it wrote. mkfifo, rm, a shell and dd bound its output.
  expect(perStep).toBe(12);
  expect(exec).toHaveBeenCalledTimes(8);
});

test("preparing and discarding a rollback takes at most ten processes and leaves no files", async () => {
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
  const visit = { units: ["role:a"], runId: "kept", useNewConnection: false, forget: true };
  const forgotten = await processesOf(async () =>
    expect(await transport.confirm(target, visit)).toEqual({ kind: "confirmed" }),
  );
  expect(prepared + forgotten).toBeLessThanOrEqual(10);
  expect((await node.exec("ls /var/lib/rollcall/undo")).stdout).toBe("");
});
