import { randomBytes } from "node:crypto";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import { loginCommand } from "../../../src/shell/reply.ts";
import { changeScript } from "../../../src/shell/requests.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import {
  commandStep,
  factsOf,
  holdStep,
  openTransport,
  requestFor,
  runOn,
  statesOf,
  takeOutput,
  targetOf,
  untilIdle,
} from "../ssh-trial.ts";

let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "transport-faults", nodes: 1, disk: "xfs" });
  [node] = fleet.nodes as [FleetNode];
});
afterAll(async () => {
  await fleet?.stop();
});
beforeAll(async () => {
  transport = await openTransport(fleet, { keepaliveIntervalMs: 200 });
});
afterAll(() => transport?.close());
afterEach(async () => {
  await untilIdle(node);
  await node.exec("rm -rf /root/out");
});

describe("a change script truncated in transit", () => {
  test("runs no step on the node, wherever it is cut", async () => {
    const facts = await factsOf(transport, targetOf(node));
    const request = requestFor("run-cut", facts, [commandStep("echo ran >>/root/out")]);
    const script = changeScript(request, { boundary: randomBytes(16).toString("hex") });
    // test/invariants/shell-script.test.ts cuts at every byte.
    const spread = [1, 2, 3, 4].map((part) => Math.floor((script.length / 5) * part));
    for (const cut of [1, 2, ...spread, script.length - 3, script.length - 2]) {
      const { stdout } = await node.ssh(loginCommand("sudo"), { stdin: script.slice(0, cut) });
      expect(stdout, `cut at ${cut} of ${script.length}`).toBe("rollcall-login-shell\n");
    }
    expect(await takeOutput(node)).toEqual([]);
    expect((await factsOf(transport, targetOf(node))).fence).toEqual(facts.fence);
    expect((await node.ssh(loginCommand("sudo"), { stdin: script })).stdout).toContain(" end 0\n");
    expect(await takeOutput(node)).toEqual(["ran"]);
  });
});

describe("the SSH transport", () => {
  test("reports unknown when the connection drops mid-change, and the next run sees that the node finished", async () => {
    const target = targetOf(node);
    const held = await holdStep(node, "held");
    const result = runOn(transport, target, "run-lost", [held.step, commandStep("echo last >>/root/out")]);
    await held.begun();
    await node.exec("pkill -f 'sshd: ops'");
    expect(await result).toMatchObject({ outcome: "unknown", message: expect.stringContaining("reads the result") });
    await held.letGo();
    await untilIdle(node);
    const facts = await factsOf(transport, target);
    expect(facts.lastRun).toMatchObject({
      runId: "run-lost",
      ended: true,
      steps: [{ state: "done" }, { state: "done" }],
    });
    expect(await takeOutput(node)).toEqual(["held", "last"]);
  });

  test("reports unknown when the network stops responding mid-change", async () => {
    const target = targetOf(node);
    const held = await holdStep(node, "held");
    const result = runOn(transport, target, "run-silent", [held.step]);
    await held.begun();
    await node.cut();
    expect(await result).toMatchObject({ outcome: "unknown" });
    await node.heal();
    await held.letGo();
    await untilIdle(node);
    expect((await factsOf(transport, target)).lastRun).toMatchObject({ runId: "run-silent", ended: true });
    expect(await takeOutput(node)).toEqual(["held"]);
  });

  test("reports unreachable for a closed port or a dead network, even with an open connection", async () => {
    const own = await openTransport(fleet);
    const target = targetOf(node, { connectTimeoutMs: 1000 });
    await factsOf(own, targetOf(node));
    const nobody = targetOf(node, { port: 2, connectTimeoutMs: 5000 });
    const refused = { outcome: "unreachable", message: expect.stringContaining("ECONNREFUSED") };
    expect(await transport.observe(nobody, NO_QUERIES)).toMatchObject(refused);
    await node.cut();
    const fresh = await openTransport(fleet);
    const silent = { outcome: "unreachable", message: expect.stringContaining("TCP connection") };
    expect(await fresh.observe(target, NO_QUERIES)).toMatchObject(silent);
    expect(await own.observe(target, NO_QUERIES)).toMatchObject(silent);
    await node.heal();
    await Promise.all([own.close(), fresh.close()]);
  });

  test("reports timed-out with the handshake phase when the node is frozen", async () => {
    const target = targetOf(node, { connectTimeoutMs: 1000 });
    const fresh = await openTransport(fleet);
    await node.freeze();
    const result = await fresh.observe(target, NO_QUERIES);
    await node.thaw();
    expect(result).toMatchObject({ outcome: "timed-out", message: expect.stringContaining("SSH banner") });
    expect(await fresh.observe(targetOf(node), NO_QUERIES)).toMatchObject({ kind: "observed" });
    await fresh.close();
  });

  test("reports timed-out when the node freezes during a query", async () => {
    const own = await openTransport(fleet);
    const target = targetOf(node, { stepTimeoutMs: 1000, connectTimeoutMs: 2000 });
    await factsOf(own, targetOf(node));
    // The login shell blocks on a FIFO, so the query is in flight when the node freezes.
    await node.exec(
      "mkfifo /tmp/asked; chmod 666 /tmp/asked; echo 'echo x >/tmp/asked; read -r _ </tmp/never' >/tmp/rc; mkfifo /tmp/never; chmod 666 /tmp/never; cp /home/ops/.bashrc /tmp/keep; cat /tmp/rc /tmp/keep >/home/ops/.bashrc",
    );
    const result = own.observe(target, NO_QUERIES);
    await node.exec("cat /tmp/asked");
    await node.freeze();
    expect(await result).toMatchObject({ outcome: "timed-out", message: expect.stringContaining("stopped answering") });
    await node.thaw();
    await node.exec("cp /tmp/keep /home/ops/.bashrc; rm /tmp/asked /tmp/never /tmp/rc; pkill -u ops bash");
    await own.close();
  });
});

describe("a node that fails during a change", () => {
  test("reports after a power cut which step was interrupted", async () => {
    const target = targetOf(node);
    const held = await holdStep(node, "held");
    const steps = [commandStep("echo first >>/root/out"), held.step, commandStep("echo last >>/root/out")];
    const result = runOn(transport, target, "run-power", steps);
    await held.begun();
    await node.kill();
    expect(await result).toMatchObject({ outcome: "unknown" });
    await node.start();
    const facts = await factsOf(transport, target);
    expect(facts).toMatchObject({ busy: false, lastRun: { runId: "run-power", ended: false } });
    expect(facts.lastRun?.steps.map(({ state }) => state)).toEqual(["done", "cut-off"]);
    expect(statesOf(await runOn(transport, target, "run-after", [commandStep("echo after >>/root/out")]))).toEqual([
      "done",
    ]);
    expect(await takeOutput(node)).toEqual(["first", "after"]);
  });

  test("runs no step and reports disk-full when its disk is already full", async () => {
    await node.exec(
      "mkdir -p /run/keep; mount -t tmpfs -o size=16k,mode=0700 none /var/lib/rollcall; cat /dev/zero >/var/lib/rollcall/fill",
    );
    const result = await runOn(transport, targetOf(node), "run-full", [commandStep("echo ran >>/root/out")]);
    await node.exec("umount /var/lib/rollcall");
    expect(result).toMatchObject({
      outcome: "failed",
      message: expect.stringContaining("disk-full"),
    });
    expect(await takeOutput(node)).toEqual([]);
  });

  test("still reports each step's result when its disk fills up midway", async () => {
    await node.exec("mount -t tmpfs -o size=64k,mode=0700 none /var/lib/rollcall");
    const steps = [
      commandStep("cat /dev/zero >/var/lib/rollcall/fill || true", "a"),
      commandStep("exit 7", "b"),
      commandStep("echo last >>/root/out", "c"),
    ];
    const result = await runOn(transport, targetOf(node), "run-fills", steps);
    await node.exec("umount /var/lib/rollcall");
    expect(statesOf(result)).toEqual(["done", "failed", "done"]);
    expect(await takeOutput(node)).toEqual(["last"]);
  });
});
