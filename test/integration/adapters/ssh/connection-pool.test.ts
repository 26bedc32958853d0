import { EventEmitter } from "node:events";
import { describe, expect, it } from "vitest";
import { createLimiter } from "../../../../src/adapters/ssh/connect.ts";
import { connectFailure } from "../../../../src/adapters/ssh/connect-failure.ts";
import { connectionPool, type Lease } from "../../../../src/adapters/ssh/connection-pool.ts";
import type { SshConnection } from "../../../../src/adapters/ssh/link.ts";
import type { NodeTarget } from "../../../../src/model/node/node.ts";

/** A connection that records whether it was closed. Like ssh2's, it emits `close` asynchronously. */
class FakeClient extends EventEmitter {
  ended = false;
  readonly target: NodeTarget;
  constructor(target: NodeTarget) {
    super();
    this.target = target;
  }
  end(): void {
    this.ended = true;
    setImmediate(() => this.emit("close"));
  }
  destroy(): void {
    this.end();
  }
}

function target(name: string, jump: NodeTarget | null = null): NodeTarget {
  const timeouts = { connectTimeoutMs: 1000, stepTimeoutMs: 1000, visitTimeoutMs: 600_000 };
  return {
    name,
    os: "linux",
    address: name,
    port: 22,
    user: "ops",
    become: "none",
    transport: "ssh2",
    jump,
    ...timeouts,
  };
}

function fakePool() {
  const clients: FakeClient[] = [];
  const pool = connectionPool(async (node) => {
    const client = new FakeClient(node);
    clients.push(client);
    return client as unknown as SshConnection;
  });
  const lease = async (node: NodeTarget): Promise<Lease> => {
    const result = await pool.lease(node);
    if (result.kind !== "lease") throw new Error(result.message);
    return result;
  };
  const standing = () => clients.filter(({ ended }) => !ended).map((client) => client.target.name);
  return { pool, lease, clients, standing };
}

describe("connectionPool", () => {
  it("reuses a connection returned as healthy, and closes one returned as broken", async () => {
    const { lease, clients } = fakePool();
    const first = await lease(target("a"));
    expect(first.reused).toBe(false);
    first.giveBack("fine");
    const second = await lease(target("a"));
    expect(second.reused).toBe(true);
    second.giveBack("broken");
    expect(clients[0]?.ended).toBe(true);
    expect((await lease(target("a"))).reused).toBe(false);
    expect(clients).toHaveLength(2);
  });

  it("does not reuse a connection that closed while idle", async () => {
    const { lease, clients } = fakePool();
    (await lease(target("a"))).giveBack("fine");
    clients[0]?.emit("close");
    expect((await lease(target("a"))).reused).toBe(false);
  });

  it("closes the least recently used idle connections above 200, but never one in use", async () => {
    const { lease, standing } = fakePool();
    const held = await lease(target("held"));
    for (let index = 0; index < 201; index++) (await lease(target(`n${index}`))).giveBack("fine");
    (await lease(target("n1"))).giveBack("fine");
    (await lease(target("n201"))).giveBack("fine");
    expect(standing()).toHaveLength(201);
    expect(standing()).toContain("held");
    expect(standing()).toContain("n1");
    expect(standing()).not.toContain("n0");
    expect(standing()).not.toContain("n2");
    held.giveBack("fine");
  });

  it("opens one bastion connection with at most 64 channels, and closes idle ones to make room", async () => {
    const { pool, lease, standing, clients } = fakePool();
    const bastion = target("bastion");
    const held: Lease[] = [];
    for (let index = 0; index < 63; index++) held.push(await lease(target(`n${index}`, bastion)));
    (await lease(target("idle", bastion))).giveBack("fine");
    expect(standing()).toHaveLength(65);
    held.push(await lease(target("n63", bastion)));
    expect(standing()).not.toContain("idle");

    let entered = false;
    const waiting = lease(target("late", bastion)).then((late) => {
      entered = true;
      return late;
    });
    await new Promise(setImmediate);
    expect(entered).toBe(false);
    held[0]?.giveBack("fine");
    (await waiting).giveBack("fine");
    expect(clients.filter((client) => client.target.name === "bastion")).toHaveLength(1);
    for (const each of held) each.giveBack("fine");
    await pool.close();
    expect(standing()).toEqual([]);
  });

  it("frees the bastion channel when the node behind it is unreachable", async () => {
    const pool = connectionPool(async (node) =>
      node.jump === null ? (new FakeClient(node) as unknown as SshConnection) : connectFailure("unreachable", "no"),
    );
    for (let index = 0; index < 200; index++) {
      expect(await pool.lease(target(`n${index}`, target("bastion")))).toMatchObject({ outcome: "unreachable" });
    }
    await pool.close();
  });

  it("names the jump host in the message when that host fails", async () => {
    const pool = connectionPool(async () => connectFailure("host-key-changed", "it differs"));
    expect(await pool.lease(target("n", target("bastion")))).toMatchObject({
      outcome: "host-key-changed",
      message: "jump host bastion: it differs",
    });
  });

  it("tries a dead jump host only once for all its nodes, until a direct connection to it succeeds", async () => {
    const tried: string[] = [];
    let isDead = true;
    const pool = connectionPool(async (node) => {
      tried.push(node.name);
      return isDead ? connectFailure("unreachable", "no answer") : (new FakeClient(node) as unknown as SshConnection);
    });
    for (const name of ["a", "b", "c"]) {
      const failure = { outcome: "unreachable", message: "jump host bastion: no answer" };
      expect(await pool.lease(target(name, target("bastion")))).toMatchObject(failure);
    }
    expect(tried).toEqual(["bastion"]);
    isDead = false;
    await pool.lease(target("bastion"));
    expect(await pool.lease(target("a", target("bastion")))).toMatchObject({ kind: "lease" });
  });

  it("closes a connection that was still opening when the pool was closed", async () => {
    const { pool, lease, standing } = fakePool();
    const late = lease(target("late"));
    await pool.close();
    await late;
    expect(standing()).toEqual([]);
  });
});

describe("limiter", () => {
  it("runs at most N tasks at a time in order, and continues after a failure", async () => {
    const through = createLimiter(2);
    const began: number[] = [];
    const endings: (() => void)[] = [];
    const work = Array.from({ length: 5 }, (_, index) =>
      through(() => {
        began.push(index);
        return new Promise<void>((resolve, reject) =>
          endings.push(index === 1 ? () => reject(new Error("no")) : resolve),
        );
      }).catch(() => {}),
    );
    for (const expected of [
      [0, 1],
      [0, 1, 2],
      [0, 1, 2, 3],
      [0, 1, 2, 3, 4],
    ]) {
      await new Promise(setImmediate);
      expect(began).toEqual(expected);
      endings.shift()?.();
    }
    for (const end of endings) end();
    await Promise.all(work);
  });
});
