import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { NODE_TRANSPORTS } from "../../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import type { Transport } from "../../../../src/ports/transport.ts";
import { maxReplyBytes } from "../../../../src/shell/requests.ts";
import { NO_STEPS, SshBench } from "./local-sshd.ts";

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

  describe("with a hostile node", () => {
    it("stops reading endless stdout at the output limit and reports unknown", async () => {
      let sent = 0;
      const piece = Buffer.alloc(65_536, "x\n");
      const { port } = await bench.serve({
        exec: (channel) => {
          const more = (): void => {
            while (channel.writable) {
              sent += piece.length;
              if (!channel.write(piece)) return void channel.once("drain", more);
            }
          };
          more();
        },
      });
      const result = await transport.observe(bench.target(port), NO_QUERIES);
      expect(result).toMatchObject({
        outcome: "unknown",
        message: expect.stringContaining("more output than the limit"),
      });
      expect(sent).toBeLessThan(maxReplyBytes(NO_QUERIES) + 16 * 1024 * 1024);
    });

    it("gives up once on a node that trickles bytes, without delaying other nodes", async () => {
      const drip = await bench.serve({
        exec: (channel) => {
          const timer = setInterval(() => (channel.writable ? channel.write("x") : clearInterval(timer)), 20);
          channel.on("close", () => clearInterval(timer));
        },
      });
      const { port } = await bench.serve();
      const own = await bench.transport();
      const slow = bench.target(drip.port, { name: "slow", visitTimeoutMs: 1500 });
      const [first, ...others] = await Promise.all([
        own.change(slow, NO_STEPS, () => {}),
        ...[1, 2, 3].map((number) => own.observe(bench.target(port, { name: `n${number}` }), NO_QUERIES)),
      ]);
      expect(first).toMatchObject({ outcome: "in-work", message: expect.stringContaining("visit_timeout") });
      expect(others.map(({ kind }) => kind)).toEqual(["observed", "observed", "observed"]);
      const connections = drip.connections();
      expect(await own.observe(slow, NO_QUERIES)).toEqual(first);
      expect(drip.connections()).toBe(connections);
      await own.close();
      const next = await bench.transport();
      expect(await next.observe(slow, NO_QUERIES)).toMatchObject({ outcome: "timed-out" });
      await next.close();
    });

    it("stops reading endless stderr and reports unknown", async () => {
      const piece = Buffer.alloc(65_536, "x\n");
      const { port } = await bench.serve({
        exec: (channel) => {
          const timer = setInterval(
            () => (channel.stderr.writable ? channel.stderr.write(piece) : clearInterval(timer)),
            0,
          );
          channel.on("close", () => clearInterval(timer));
        },
      });
      expect(await transport.observe(bench.target(port), NO_QUERIES)).toMatchObject({ outcome: "unknown" });
    });
  });
});
