import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hostKeyScanner } from "../../../../src/adapters/ssh/scan-host-keys.ts";
import { NODE_TRANSPORTS } from "../../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import { relay } from "../../../support/embedded/relay.ts";
import { SshBench } from "./local-sshd.ts";

const accepting = (method: string) => (connection) =>
  connection.on("authentication", (context) =>
    context.method === method ? context.accept() : context.reject([method]),
  );

describe.each(NODE_TRANSPORTS)("the %s transport", (way) => {
  let bench: SshBench;
  beforeAll(() => {
    bench = new SshBench(way);
  });
  afterAll(() => bench?.close());

  async function observe(method: string, keyFile: string) {
    const { port } = await bench.serve({ authentication: accepting(method) });
    const transport = await bench.transport({ ROLLCALL_SSH_KEY_FILE: keyFile });
    return transport.observe(bench.target(port), NO_QUERIES).finally(() => transport.close());
  }

  it("logs in to a server that accepts only the method none, with or without a key", async () => {
    for (const file of [bench.file("user"), "none"])
      expect(await observe("none", file)).toMatchObject({ kind: "observed" });
  });

  it("says that a server needs a key if the run has none", async () => {
    expect(await observe("publickey", "none")).toMatchObject({
      outcome: "auth-failed",
      message: expect.stringContaining("needs an SSH key"),
    });
  });

  it("scans a node through a jump host that is scanned first, and logs in only there", async () => {
    let logins = 0;
    const inner = await bench.serve({
      authentication: (connection) => connection.on("authentication", () => logins++),
    });
    const gate = await bench.serve({
      authentication: (connection) =>
        accepting("publickey")(connection).on("tcpip", (accept) => relay(accept(), connect(inner.port, "127.0.0.1"))),
    });
    const closed = await bench.serveTcp((socket) => socket.destroy());
    const jump = bench.target(gate.port, { name: "gate" });
    const targets = [
      bench.target(inner.port, { name: "inner", jump }),
      jump,
      bench.target(closed, { name: "off", connectsOnce: true }),
    ];
    const [type, base64] = readFileSync(bench.file("host.pub"), "utf8").split(" ");
    expect(
      Object.fromEntries(await hostKeyScanner({ ROLLCALL_SSH_KEY_FILE: bench.file("user") })(targets, "")),
    ).toEqual({
      gate: { key: { type, base64 } },
      inner: { key: { type, base64 } },
      off: { error: expect.stringContaining("closed the connection") },
    });
    expect(logins).toBe(0);
  });
});
