import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { NODE_TRANSPORTS, type NodeTarget } from "../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { openTransport, removeKnownHosts, targetOf } from "../ssh-trial.ts";

/** More nodes sit behind the bastion than its MaxStartups limit of 10. */
const NODES = 11;

let fleet: Fleet;
let bastion: FleetNode;
let behind: readonly FleetNode[];
let inside: ReadonlyMap<string, string>;
let knownHosts: string;

beforeAll(async () => {
  fleet = await startFleet({ id: "transport-jump", nodes: NODES + 1, light: true });
  const [first, ...rest] = fleet.nodes as [FleetNode, ...FleetNode[]];
  bastion = first;
  behind = rest;
  // Only the bastion can reach a node's address on the internal network.
  const addresses = rest.map(async (node) => [node.name, (await node.exec("hostname -I")).stdout.trim()] as const);
  inside = new Map(await Promise.all(addresses));
  const lines = [[bastion, bastion.address] as const, ...rest.map((node) => [node, inside.get(node.name)] as const)];
  knownHosts = lines.map(([node, address]) => `${address} ${node.hostKey.type} ${node.hostKey.base64}\n`).join("");
});
afterAll(async () => {
  removeKnownHosts();
  await fleet?.stop();
});

async function withTransport<Result>(work: (transport: Transport) => Promise<Result>, hosts = knownHosts) {
  const transport = await openTransport(fleet, { knownHosts: hosts });
  try {
    return await work(transport);
  } finally {
    await transport.close();
  }
}

/** Counts the open logins on a node by their sshd session processes. */
async function loginsAt(node: FleetNode): Promise<number> {
  return Number((await node.exec("pgrep -c -f '^sshd: ops(@|$)' || true")).stdout);
}

/** Edits the configuration of the bastion's sshd, and waits until it listens again, which shows that it has reloaded. */
async function reconfigureBastion(edit: string): Promise<void> {
  const { code, stderr } = await bastion.exec(`${edit}
sockets() { awk '$4 == "0A" { print $10 }' /proc/net/tcp; }
old=$(sockets)
kill -HUP 1
until sockets | grep -qvxF "$old"; do sleep 0.05; done`);
  expect(code, stderr).toBe(0);
}

describe.each(NODE_TRANSPORTS)("connecting through a bastion with the %s transport", (transport) => {
  const targetBehind = (node: FleetNode, parts: Partial<NodeTarget> = {}): NodeTarget =>
    targetOf(node, { address: inside.get(node.name) ?? "", transport, jump: targetOf(bastion), ...parts });

  test("reaches all nodes at once over one bastion login, and reuses the connections", async () => {
    await withTransport(async (transport) => {
      for (let round = 0; round < 2; round++) {
        const results = await Promise.all(behind.map((node) => transport.observe(targetBehind(node), NO_QUERIES)));
        expect(results.map(({ kind }) => kind)).toEqual(behind.map(() => "observed"));
        const machines = results.map((result) => result.kind === "observed" && result.facts.identity.machineId);
        expect(new Set(machines).size).toBe(NODES);
        expect(await loginsAt(bastion)).toBe(1);
      }
    });
    expect(await loginsAt(bastion)).toBe(0);
  });

  test("verifies the host keys of both the bastion and the node", async () => {
    const node = behind[0] as FleetNode;
    const without = (address: string): string =>
      knownHosts
        .split("\n")
        .filter((line) => !line.startsWith(`${address} `))
        .join("\n");
    const observe = (transport: Transport) => transport.observe(targetBehind(node), NO_QUERIES);
    expect(await withTransport(observe, without(bastion.address))).toMatchObject({
      outcome: "host-key-unknown",
      message: expect.stringMatching(/^jump host n1: /),
    });
    expect(await withTransport(observe, without(inside.get(node.name) ?? ""))).toMatchObject({
      outcome: "host-key-unknown",
      message: expect.not.stringMatching(/^jump host/),
    });
  });

  test("reports a dead node as unreachable without affecting the others", async () => {
    const [gone, other] = behind as [FleetNode, FleetNode];
    await gone.kill();
    onTestFinished(() => gone.start());
    await withTransport(async (transport) => {
      const [silent, refused, fine] = await Promise.all([
        transport.observe(targetBehind(gone, { connectTimeoutMs: 1000 }), NO_QUERIES),
        transport.observe(targetBehind(other, { port: 2 }), NO_QUERIES),
        transport.observe(targetBehind(other), NO_QUERIES),
      ]);
      expect(silent).toMatchObject({ outcome: "unreachable", message: expect.stringContaining("TCP connection") });
      expect(refused).toMatchObject({ outcome: "unreachable", message: expect.stringContaining("jump host") });
      expect(fine.kind).toBe("observed");
    });
  });

  test("names AllowTcpForwarding when the bastion refuses to forward", async () => {
    await reconfigureBastion("echo AllowTcpForwarding no >/etc/ssh/sshd_config.d/00-no.conf");
    onTestFinished(() => reconfigureBastion("rm /etc/ssh/sshd_config.d/00-no.conf"));
    const node = behind[0] as FleetNode;
    const result = await withTransport((transport) => transport.observe(targetBehind(node), NO_QUERIES));
    expect(result).toMatchObject({ outcome: "unreachable", message: expect.stringContaining("AllowTcpForwarding") });
  });

  test("reports unknown when the bastion connection drops during a query", async () => {
    const node = behind[0] as FleetNode;
    await node.exec(
      "mkfifo -m 666 /tmp/asked; sed -i '1i echo x >/tmp/asked; read -r _ </tmp/never' /home/ops/.bashrc; mkfifo -m 666 /tmp/never",
    );
    const result = await withTransport(async (transport) => {
      const observing = transport.observe(targetBehind(node), NO_QUERIES);
      await node.exec("cat /tmp/asked");
      await bastion.exec("pkill -f '^sshd: ops'");
      return observing;
    });
    await node.exec("sed -i 1d /home/ops/.bashrc; rm /tmp/asked /tmp/never");
    expect(result).toMatchObject({ outcome: "unknown" });
  });
});

describe("30 simultaneous SSH logins to one address", () => {
  test("all succeed, although they exceed sshd's MaxStartups", async () => {
    // Each login uses a different user, so no connection is shared.
    const users = Array.from({ length: 30 }, (_, index) => `u${index}`);
    await bastion.exec(users.map((user) => `useradd -m ${user}`).join("; "));
    await withTransport(async (transport) => {
      const results = await Promise.all(
        users.map((user) =>
          transport.observe(targetOf(bastion, { user, become: "none", connectTimeoutMs: 20_000 }), NO_QUERIES),
        ),
      );
      expect(results.map((result) => (result.kind === "failure" ? result.message : result.kind))).toEqual(
        users.map(() => "observed"),
      );
    });
  });
});
