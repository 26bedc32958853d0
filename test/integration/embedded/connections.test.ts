import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { sshTransport } from "../../../src/adapters/ssh/transport.ts";
import { NODE_TRANSPORTS, type NodeTarget } from "../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import { type EmbeddedFleet, startEmbeddedFleet } from "../../support/embedded/fleet.ts";

/** Each reason why a node cannot be reached has its own outcome, which affects only that node. */
describe("connecting to an embedded demo node with both SSH transports", () => {
  let fleet: EmbeddedFleet;
  let directory: string;

  beforeAll(async () => {
    fleet = await startEmbeddedFleet([{ name: "one" }, { name: "two" }, { name: "three", refusesSudo: true }]);
    directory = mkdtempSync(join(tmpdir(), "rollcall-connections-"));
  });
  afterAll(async () => {
    await fleet.close();
    rmSync(directory, { recursive: true });
  });

  const target = (name: string, other: Partial<NodeTarget> = {}): NodeTarget => ({
    name,
    os: "linux",
    address: "127.0.0.1",
    port: fleet.node(name).port,
    user: fleet.user,
    become: "sudo",
    transport: "ssh2",
    jump: null,
    connectTimeoutMs: 120_000,
    stepTimeoutMs: 20_000,
    visitTimeoutMs: 600_000,
    ...other,
  });
  /** Observes the node over both transports, which must agree on the outcome. */
  async function outcome(to: NodeTarget): Promise<string> {
    const [first, second] = await Promise.all(NODE_TRANSPORTS.map((transport) => outcomeOver({ ...to, transport })));
    expect(second).toBe(first);
    return first as string;
  }
  async function outcomeOver(to: NodeTarget): Promise<string> {
    const knownHostsFile = join(directory, "known_hosts");
    writeFileSync(knownHostsFile, fleet.nodes.map((node) => `${node.knownHostsLine}\n`).join(""));
    const environment = { ROLLCALL_SSH_KEY: fleet.clientKey.privateKey };
    const transport = await sshTransport({ knownHostsFile, environment });
    try {
      const observation = await transport.observe(to, NO_QUERIES);
      return observation.kind === "failure" ? observation.outcome : observation.kind;
    } finally {
      await transport.close();
    }
  }

  it("succeeds with a known host key and the right client key", async () => {
    expect(await outcome(target("one"))).toBe("observed");
  });

  it("reports sudo-refused when sudo wants a password, and succeeds with become: none", async () => {
    expect(await outcome(target("three"))).toBe("sudo-refused");
    expect(await outcome(target("three", { become: "none" }))).toBe("observed");
  });

  it("works through another node as jump host", async () => {
    expect(await outcome(target("two", { jump: target("one") }))).toBe("observed");
  });

  it("reports an unplugged node as unreachable, and succeeds once it is back", async () => {
    await fleet.node("two").unplug();
    expect(await outcome(target("two"))).toBe("unreachable");
    await fleet.node("two").plugIn();
    expect(await outcome(target("two"))).toBe("observed");
  });
});
