// The tests depend on their order.

import { expect, it } from "vitest";
import { AdoptedServer, loadEdited } from "../adopted-server.ts";

const server = new AdoptedServer("lib-firewall", ["nginx", "postgresql", "container"]);
server.roles = ["firewall"];
const closed = async () => (await server.fleet.startTraffic().stop()).down;

it("another firewall's unit of the same name is not replaced", async () => {
  await server.sh("printf '[Service]\\nExecStart=/etc/firewall.bash\\n' >/etc/systemd/system/firewall.service");
  await server.followsRefusal("belongs to another firewall");
  await server.sh("mv /etc/systemd/system/firewall.service /etc/systemd/system/old-firewall.service");
});

it("the printed rules let containers still reach a published port through the node's address", async () => {
  await server.followsRefusal("{ port: 8081, protocol: tcp, interface: docker0 }");
  await server.applies();
  const request = `timeout 5 wget -qO- http://${server.fleet.addressOf(server.node)}:8081/`;
  expect(await server.sh(`docker exec wiki ${request}`)).toContain("file=pages");
  server.roles = [];
  await server.applies();
  server.roles = ["firewall"];
  server.vars = {};
});

it("ports in use are printed, and are closed only on request", async () => {
  await server.followsRefusal("{ firewall_tcp_ports: [80, 5432], firewall_allow", {
    firewall_allow: [{ interface: "wg0" }],
  });
  await server.applies({ firewall_tcp_ports: [80], firewall_allow: [], firewall_close_unlisted: true });
  expect(await closed()).toEqual(["postgresql"]);
});

it("rules from an earlier file are reported and repaired", () =>
  server.repairs(
    loadEdited("/etc/firewall.nft", "s/dport 80/dport 81/", "systemctl reload firewall"),
    "the loaded rules are not those",
    "nft list table inet firewall",
  ));

it("a stopped firewall is reported and started", () =>
  server.repairs("systemctl stop firewall", "oneshot-stopped", "nft list table inet firewall"));

it("ufw is named when it blocks a declared port, but not when a wider rule allows it", async () => {
  await server.sh(`sed -i 's/^IPT_SYSCTL=/#&/' /etc/default/ufw; ufw logging off
ufw allow OpenSSH comment 'for us'; ufw allow from 198.19.0.0/16 to any port 443,5000:6000 proto tcp; ufw --force enable`);
  const from = server.fleet.addressOf(server.fleet.client);
  await server.followsRefusal("`ufw allow in from any to any port 80 proto tcp`", {
    firewall_allow: [{ port: [443, 5432], from }],
  });
  expect(await server.applies()).not.toContain("another firewall");
  expect(await closed()).toEqual([]);
});

it("check warns about another table that drops packets", async () => {
  await server.sh(
    "nft 'add table ip6 own; add chain ip6 own input { type filter hook input priority 0; policy drop; }'",
  );
  expect(await server.rollcall("check")).toEqual({ code: 0, text: expect.stringContaining("nft list table ip6 own") });
});
