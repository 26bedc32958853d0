// The tests depend on their order.

import { expect, it } from "vitest";
import { sh } from "../../compose/support/docker-node.ts";
import { AdoptedServer } from "../adopted-server.ts";

const server = new AdoptedServer("lib-wireguard", []);
const STATE =
  "ip -br -4 address show wg1; ip route show dev wg1; for key in listen-port public-key allowed-ips; do wg show wg1 $key; done";

async function meshVariables(number: number, endpoint: string): Promise<Record<string, string>> {
  const [key, publicKey] = (await server.sh("key=$(wg genkey); echo $key; echo $key | wg pubkey")).split("\n");
  return {
    wireguard_address: `10.99.0.${number}`,
    wireguard_endpoint: endpoint,
    wireguard_key: key,
    wireguard_key_public: publicKey,
  };
}

it("an existing tunnel keeps its interface, port and network, and the mesh works beside it", async () => {
  const { client, addressOf } = server.fleet;
  await server.sh(`printf '[Interface]\\nAddress = 10.8.0.1/24\\nListenPort = 51820\\nPrivateKey = %s\\n' $(wg genkey) >/etc/wireguard/wg0.conf
systemctl start wg-quick@wg0`);
  const before = await server.sh("wg show wg0");
  server.roles = ["wireguard"];
  await server.followsRefusal("interface or port is in use", await meshVariables(1, addressOf(server.node)));
  await server.followsRefusal("a route that overlaps the mesh's network: 10.8.0.0/24", {
    wireguard_address: "10.8.0.2",
  });
  await server.followsRefusal("overlaps the mesh's network: 10.8.0.0/24", { wireguard_prefix: 28 });
  delete server.vars.wireguard_prefix;
  const { name, address, port } = client;
  const peer = {
    name,
    class: "test",
    address,
    port,
    roles: server.roles,
    vars: await meshVariables(2, addressOf(client)),
  };
  server.repository.write({ [`roster/nodes/${name}.yaml`]: JSON.stringify(peer) });
  await server.applies({ wireguard_address: "10.99.0.1" });
  expect(await sh(client, "ssh-keyscan -T 30 -t ed25519 10.99.0.1")).toContain(server.node.hostKey.base64);
  expect(await server.sh("wg show wg0")).toBe(before);
});

it.each([
  ["ip address flush dev wg1; ip address add 10.99.0.9/24 dev wg1", "address 10.99.0.9/24, not 10.99.0.1/24"],
  ["wg set wg1 listen-port 5000", "port 5000, not 51821"],
  ["wg genkey | wg set wg1 private-key /dev/stdin", "has the public key"],
  ["wg set wg1 peer $(wg show wg1 peers) allowed-ips 10.99.0.7/32", "allows n2 the addresses 10.99.0.7/32"],
  ["ip route del 10.99.0.0/24", "is not the route to 10.99.0.2"],
])("`%s` is reported and repaired", (script, message) => server.repairs(script, message, STATE));

it("a tunnel that was brought up by hand is taken over by its unit", async () => {
  const script = "systemctl stop wg-quick@wg1; wg-quick up wg1 </dev/null >/dev/null 2>&1";
  await server.repairs(script, "wg-quick@wg1.service", `${STATE}; systemctl is-active wg-quick@wg1`);
});

it("a renamed interface replaces the old one, although the node had the package before", async () => {
  await server.applies({ wireguard_interface: "mesh" });
  expect((await server.sh("wg show interfaces")).split(" ").sort()).toEqual(["mesh", "wg0"]);
  expect((await server.node.exec("systemctl is-enabled wg-quick@wg1")).stdout).toBe("disabled\n");
});

it("taking the role off removes only its own tunnel, although WireGuard was installed before", async () => {
  server.roles = [];
  await server.applies();
  expect(await server.sh("wg show interfaces; systemctl is-enabled wg-quick@mesh || true")).toBe("wg0\ndisabled");
});
