import type { Connection, ServerChannel } from "ssh2";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { NODE_TRANSPORTS } from "../../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import type { Transport } from "../../../../src/ports/transport.ts";
import { relay } from "../../../support/embedded/relay.ts";
import { acceptCommands, type Behaviour, NO_STEPS, realShell, SshBench } from "./local-sshd.ts";

/** One limit covers the phase that hangs and those before it, so a busy machine needs a longer one to get that far. */
async function withGrowingLimit(limitMs: number, check: (limitMs: number) => Promise<void>): Promise<void> {
  try {
    await check(limitMs);
  } catch (error) {
    if (limitMs > 10_000) throw error;
    await withGrowingLimit(limitMs * 4, check);
  }
}

describe.each(NODE_TRANSPORTS)("the %s transport", (way) => {
  const isProgram = way === "openssh";
  let bench: SshBench;
  let transport: Transport;

  beforeAll(() => {
    bench = new SshBench(way);
  });
  afterAll(() => bench?.close());
  beforeEach(async () => {
    transport = await bench.transport();
  });
  afterEach(() => transport.close());

  describe("running a remote script", () => {
    it("returns the node's facts and reuses the connection", async () => {
      const { port, connections } = await bench.serve();
      for (let round = 0; round < 3; round++) {
        expect(await transport.observe(bench.target(port), NO_QUERIES)).toMatchObject({ kind: "observed" });
      }
      expect(connections()).toBe(1);
    });

    it("opens only one connection for concurrent calls to the same node", async () => {
      const { port, connections } = await bench.serve();
      const observe = () => transport.observe(bench.target(port), NO_QUERIES);
      const results = await Promise.all(Array.from({ length: 5 }, observe));
      expect(results.map(({ kind }) => kind)).toEqual(Array(5).fill("observed"));
      expect(connections()).toBe(1);
    });

    it.each([
      ["a signal", (channel: ServerChannel) => channel.exit("KILL"), isProgram ? /exit status 255/ : /SIGKILL/],
      ["no exit status", () => {}, isProgram ? /exit status 255/ : /without an exit status/],
      ["status 0 and no answer", (channel: ServerChannel) => channel.exit(0), /exit status 0/],
    ])("reports a failure when the session ends with %s", async (_what, end, message) => {
      const { port } = await bench.serve({
        exec: (channel) => {
          channel.resume();
          channel.write("rollcall-login-shell\n");
          end(channel);
          channel.end();
        },
      });
      const result = await transport.change(bench.target(port), NO_STEPS, () => {});
      expect(result).toMatchObject({ kind: "failure", message: expect.stringMatching(message) });
    });

    it("ignores progress messages that arrive after the result", async () => {
      const heard: number[] = [];
      const boundary = /rc_mark=(\w{16})''(\w{16})/;
      const { port } = await bench.serve({
        exec: (channel) => {
          let script = "";
          channel.on("data", (piece: Buffer) => {
            script += piece.toString();
          });
          channel.on("end", () => {
            const [, first = "", second = ""] = boundary.exec(script) ?? [];
            const mark = `\n${first}${second}`;
            channel.write(
              `${mark} begin\n${mark} step 4\n${mark} section verdict\nbusy\n${mark} end 0\n${mark} step 5\n`,
            );
          });
        },
      });
      const result = await transport.change(bench.target(port), NO_STEPS, (index) => heard.push(index));
      expect(result).toMatchObject({ outcome: "busy" });
      // After a second exchange on the same connection, all earlier data has arrived.
      await transport.observe(bench.target(port), NO_QUERIES);
      expect(heard).toEqual([4]);
    });
  });

  describe("opening a session", () => {
    /**
     * Both transports notice a refused or ignored session. Only ssh2 notices in time when this happens to the command
     * inside it.
     */
    const never: Behaviour[] = [{ session: () => {} }];
    const refused: Behaviour[] = [{ session: (_open, refuse) => refuse() }];
    if (!isProgram) {
      never.push({ session: (open) => void open().on("exec", () => {}) });
      refused.push({ session: (open) => void open().on("exec", (_accept, reject) => reject()) });
    }

    it.each(never)(
      "times out when the server never responds, and reports that nothing was changed",
      async (behaviour) => {
        await withGrowingLimit(1000, async (connectTimeoutMs) => {
          const { port } = await bench.serve(behaviour);
          const result = await transport.change(bench.target(port, { connectTimeoutMs }), NO_STEPS, () => {});
          expect(result).toMatchObject({
            outcome: "timed-out",
            message: expect.stringContaining("nothing was changed"),
          });
        });
      },
    );

    it.each(refused)("reports unsupported-node when the server refuses it", async (behaviour) => {
      const { port } = await bench.serve(behaviour);
      expect(await transport.observe(bench.target(port), NO_QUERIES)).toMatchObject({ outcome: "unsupported-node" });
    });

    it("reconnects when the idle connection was closed by the server", async () => {
      const open: Connection[] = [];
      const { port, connections } = await bench.serve({
        authentication: (connection) => {
          open.push(connection);
          connection.on("authentication", (context) => context.accept());
        },
      });
      await transport.observe(bench.target(port), NO_QUERIES);
      open[0]?.end();
      expect(await transport.observe(bench.target(port), NO_QUERIES)).toMatchObject({ kind: "observed" });
      expect(connections()).toBe(2);
    });

    it("reconnects when the open connection no longer responds", async () => {
      await withGrowingLimit(1000, async (connectTimeoutMs) => {
        let sessions = 0;
        const { port, connections } = await bench.serve({
          session: (open) => {
            if (++sessions !== 2) acceptCommands(open(), realShell);
          },
        });
        const target = bench.target(port, { connectTimeoutMs });
        await transport.observe(target, NO_QUERIES);
        expect(await transport.observe(target, NO_QUERIES)).toMatchObject({ kind: "observed" });
        expect(connections()).toBe(2);
      });
    });
  });

  describe("connecting", () => {
    it("retries when the connection is dropped before the SSH banner", async () => {
      const { port } = await bench.serve();
      let calls = 0;
      const { connect } = await import("node:net");
      const front = await bench.serveTcp((socket) => {
        if (++calls < 3) return void socket.destroy();
        relay(socket, connect(port, "127.0.0.1"));
      });
      expect(await transport.observe(bench.target(front), NO_QUERIES)).toMatchObject({ kind: "observed" });
      expect(calls).toBe(3);
    });

    it("reports unreachable after three dropped connections", async () => {
      let calls = 0;
      const port = await bench.serveTcp((socket) => {
        calls++;
        socket.destroy();
      });
      expect(await transport.observe(bench.target(port), NO_QUERIES)).toMatchObject({ outcome: "unreachable" });
      expect(calls).toBe(3);
    });

    it("times out without a retry when the server sends no banner", async () => {
      await withGrowingLimit(300, async (connectTimeoutMs) => {
        let calls = 0;
        const port = await bench.serveTcp(() => void calls++);
        const result = await transport.observe(bench.target(port, { connectTimeoutMs }), NO_QUERIES);
        expect(result).toMatchObject({ outcome: "timed-out", message: expect.stringContaining("SSH banner") });
        expect(calls).toBe(1);
      });
    });

    it("names the phase when it times out in key exchange or authentication", async () => {
      await withGrowingLimit(500, async (connectTimeoutMs) => {
        const exchange = await bench.serveTcp((socket) => void socket.write("SSH-2.0-Quiet\r\n"));
        expect(await transport.observe(bench.target(exchange, { connectTimeoutMs }), NO_QUERIES)).toMatchObject({
          outcome: "timed-out",
          message: expect.stringContaining("key exchange"),
        });
        const { port } = await bench.serve({
          authentication: (connection) => void connection.on("authentication", () => {}),
        });
        expect(await transport.observe(bench.target(port, { connectTimeoutMs }), NO_QUERIES)).toMatchObject({
          outcome: "timed-out",
          message: expect.stringContaining("authentication"),
        });
      });
    });

    it.each([
      ["a web server", "HTTP/1.1 400 Bad Request\r\n\r\n"],
      ["noise", "\0\xff\xfe\n".repeat(1000)],
      ["SSH protocol 1", "SSH-1.5-old\r\n"],
      ["a banner and then noise", "SSH-2.0-x\r\n\0\0\0\0\0\0\0\0"],
    ])("fails when the peer is not a working SSH server: %s", async (_what, words) => {
      const port = await bench.serveTcp((socket) => void socket.end(words, "latin1"));
      const result = await transport.observe(bench.target(port, { connectTimeoutMs: 3000 }), NO_QUERIES);
      expect(result.kind).toBe("failure");
    });

    it("reports auth-failed without a retry when all keys are rejected", async () => {
      const { port, connections } = await bench.serve({
        authentication: (connection) => void connection.on("authentication", (context) => context.reject()),
      });
      expect(await transport.observe(bench.target(port), NO_QUERIES)).toMatchObject({ outcome: "auth-failed" });
      expect(connections()).toBe(1);
    });

    it("tries the second key when the first is rejected, and reports auth-failed for a missing agent", async () => {
      bench.generate("wrong");
      const { readFileSync } = await import("node:fs");
      const right = readFileSync(bench.file("user.pub"), "utf8").split(" ")[1] ?? "";
      const asked: string[] = [];
      const { port } = await bench.serve({
        authentication: (connection) =>
          void connection.on("authentication", (context) => {
            asked.push(context.method);
            if (context.method === "publickey" && context.key.data.toString("base64") === right) context.accept();
            else context.reject();
          }),
      });
      const both = await bench.transport({
        ROLLCALL_SSH_KEY: readFileSync(bench.file("wrong"), "utf8"),
        ROLLCALL_SSH_KEY_FILE: bench.file("user"),
      });
      expect(await both.observe(bench.target(port), NO_QUERIES)).toMatchObject({ kind: "observed" });
      await both.close();
      // The ssh program always starts with the `none` method to list the available ones.
      if (!isProgram) expect(asked).not.toContain("none");
      const agent = await bench.transport({ SSH_AUTH_SOCK: "/nowhere/agent" });
      expect(await agent.observe(bench.target(port), NO_QUERIES)).toMatchObject({ outcome: "auth-failed" });
      await agent.close();
    });

    it("authenticates with a key from ssh-agent", async () => {
      const { readFileSync } = await import("node:fs");
      const held = readFileSync(bench.file("user.pub"), "utf8").split(" ")[1] ?? "";
      const { port } = await bench.serve({
        authentication: (connection) =>
          void connection.on("authentication", (context) => {
            const isHeld = context.method === "publickey" && context.key.data.toString("base64") === held;
            if (isHeld) context.accept();
            else context.reject();
          }),
      });
      const agent = bench.startAgent("user");
      const own = await bench.transport({ SSH_AUTH_SOCK: agent });
      expect(await own.observe(bench.target(port), NO_QUERIES)).toMatchObject({ kind: "observed" });
      await own.close();
    });

    it("fails with ssh-key-unusable before connecting when there is no key", async () => {
      const { port, connections } = await bench.serve();
      const without = await bench.transport({});
      await expect(without.observe(bench.target(port), NO_QUERIES)).rejects.toMatchObject({
        code: "ssh-key-unusable",
        message: expect.stringContaining("ROLLCALL_SSH_KEY_FILE"),
      });
      expect(connections()).toBe(0);
    });

    it("reports unreachable for a host name that does not resolve", async () => {
      const target = bench.target(22, { address: "no-such-host.invalid" });
      expect(await transport.observe(target, NO_QUERIES)).toMatchObject({ outcome: "unreachable" });
    });

    it("close() ends all open connections without waiting for a timeout", async () => {
      const servers = await Promise.all(Array.from({ length: 3 }, () => bench.serve()));
      await Promise.all(servers.map(({ port }) => transport.observe(bench.target(port), NO_QUERIES)));
      // With timers stopped, `close` returns only if the connections end by themselves and not by its time limit.
      vi.useFakeTimers({ toFake: ["setTimeout"] });
      try {
        await expect(transport.close()).resolves.toBeUndefined();
      } finally {
        vi.useRealTimers();
      }
    });
  });
});
