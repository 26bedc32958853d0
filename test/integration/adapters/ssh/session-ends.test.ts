import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { NODE_TRANSPORTS } from "../../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import { SshBench } from "./local-sshd.ts";

/** The end of a connection races with the session's own events, so one attempt shows only one order. */
const ATTEMPTS = 12;

describe.each(NODE_TRANSPORTS)("the end of a session over %s", (way) => {
  let bench: SshBench;
  beforeAll(() => {
    bench = new SshBench(way);
  });
  afterAll(() => bench?.close());

  function serveAndDisconnect(before = (_channel) => {}) {
    let disconnect = () => {};
    return bench.serve({
      authentication: (connection) => {
        connection.setNoDelay(true);
        disconnect = () => connection.end();
        connection.on("authentication", (context) => context.accept());
      },
      exec: (channel) => {
        before(channel);
        disconnect();
      },
    });
  }

  it("reports a connection that ends as a script starts as lost, not as idle", async () => {
    const { port } = await serveAndDisconnect();
    const transport = await bench.transport();
    try {
      for (let attempt = 0; attempt < ATTEMPTS; attempt++)
        expect(await transport.observe(bench.target(port), NO_QUERIES)).toMatchObject({
          message: expect.stringContaining("the connection was lost"),
        });
    } finally {
      await transport.close();
    }
  });

  it("gives a command no exit code if its connection was lost", async () => {
    const { port } = await serveAndDisconnect();
    for (let attempt = 0; attempt < ATTEMPTS; attempt++)
      expect((await bench.run(port, "true")).exit).toMatchObject({ outcome: "unknown" });
  });

  it("gives a command no exit code if its output was cut off after the exit status", async () => {
    const { port } = await serveAndDisconnect((channel) => {
      channel.write("the password is hun");
      channel.exit(0);
    });
    expect((await bench.run(port, "true")).exit).toMatchObject({ outcome: "unknown" });
  });

  it("returns a command's own exit code 255", async () => {
    const { port } = await bench.serve();
    expect(await bench.run(port, "exit 255")).toEqual({ exit: 255, stdout: "", stderr: "" });
  });

  it("waits until a slow reader has all of stderr", async () => {
    const { port } = await bench.serve();
    let bytes = 0;
    const err = (piece) => {
      bytes += piece.length;
      return setTimeout(30);
    };
    const { exit } = await bench.run(port, "head -c 600000 /dev/zero >&2", { err });
    expect({ exit, bytes }).toEqual({ exit: 0, bytes: 600_000 });
  });
});
