import type { ServerChannel } from "ssh2";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { NODE_TRANSPORTS } from "../../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import type { Transport } from "../../../../src/ports/transport.ts";
import { SshBench } from "./local-sshd.ts";

describe.each(NODE_TRANSPORTS)("the %s transport", (way) => {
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
    it.each([
      ["before its answer", (channel: ServerChannel) => drip(channel)],
      [
        "within its answer",
        (channel: ServerChannel) => {
          const [, first = "", second = ""] = /rc_mark=(\w{16})''(\w{16})/.exec(channel.read()?.toString() ?? "") ?? [];
          channel.write(`\n${first}${second} begin\n\n${first}${second} section x\n`);
          drip(channel);
        },
      ],
    ])("times out when the node trickles bytes forever %s", async (_when, answer) => {
      const { port } = await bench.serve({ exec: (channel) => void channel.once("readable", () => answer(channel)) });
      const target = { ...bench.target(port), stepTimeoutMs: 200, visitTimeoutMs: 800 };
      expect(await transport.observe(target, NO_QUERIES)).toMatchObject({ outcome: "timed-out" });
    });

    it("reads the exit status even if it arrives in the same packet as the session's opening", async () => {
      const { port } = await bench.serve({
        exec: (channel) => {
          channel.write("rollcall-login-shell\n");
          channel.exit(1);
          channel.end();
        },
      });
      const target = bench.target(port, { become: "sudo" });
      expect(await transport.observe(target, NO_QUERIES)).toMatchObject({ outcome: "sudo-refused" });
    });
  });

  /** Writes one byte at intervals, so the connection is never idle and never finishes. */
  function drip(channel: ServerChannel): void {
    const timer = setInterval(() => (channel.writable ? channel.write("x") : clearInterval(timer)), 20);
    channel.on("close", () => clearInterval(timer));
  }
});
