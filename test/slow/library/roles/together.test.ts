// One server in use gets the library's roles one after the other. roles/ has the other cases of each.

import { expect, it } from "vitest";
import { AdoptedServer } from "../adopted-server.ts";

const server = new AdoptedServer("adopt");
const UNDISTURBED = { interrupted: [], down: [] };

it("docker refuses to drop settings, and with the printed ones no container restarts", async () => {
  const state =
    "docker inspect -f '{{.State.StartedAt}}' $(docker ps -q); docker info -f '{{.DockerRootDir}} {{.LoggingDriver}}'";
  const before = await server.sh(state);
  const traffic = server.fleet.startTraffic();
  server.roles.push("docker");
  await server.followsRefusal("settings that would be lost");
  await server.applies();
  expect((await traffic.stop()).down).toEqual([]);
  expect(await server.sh(state)).toBe(before);
  expect(await server.sh("docker info -f '{{.LiveRestoreEnabled}}'")).toBe("true");
});

it("postgresql refuses to stop listening, and keeps remote clients, settings and owners", async () => {
  const started = "runuser -u postgres -- psql -Atc 'select pg_postmaster_start_time()'";
  const before = await server.sh(started);
  const traffic = server.fleet.startTraffic();
  server.roles.push("postgresql");
  await server.followsRefusal("listens elsewhere", { postgresql_databases: [{ name: "crm" }] });
  await server.applies();
  expect(await traffic.stop()).toEqual(UNDISTURBED);
  expect(await server.sh(started)).toBe(before);
  const query = "select datdba::regrole, current_setting('max_connections') from pg_database where datname = 'crm'";
  expect(await server.sh(`runuser -u postgres -- psql -Atc "${query}"`)).toBe("crm|60");
});

it("sshd opens a port through ssh.socket and names a Match section, and a mesh disturbs nothing", async () => {
  const [key, publicKey] = (await server.sh("key=$(wg genkey); echo $key; echo $key | wg pubkey")).split("\n");
  const traffic = server.fleet.startTraffic();
  server.roles.push("sshd", "wireguard");
  const text = await server.applies({
    sshd_settings: { Port: [22, 2222] },
    wireguard_address: "10.99.0.1",
    wireguard_key: key,
    wireguard_key_public: publicKey,
  });
  expect(await traffic.stop()).toEqual(UNDISTURBED);
  expect(await server.sh("ssh-keyscan -t ed25519 -p 2222 127.0.0.1")).toContain(server.node.hostKey.base64);
  expect(text, text).toContain("still sets PasswordAuthentication yes for Match User uploads");
});

it("firewall carries over the rules of ufw with their sources, and can then replace it", async () => {
  const traffic = server.fleet.startTraffic();
  server.roles.push("firewall");
  await server.followsRefusal("Ports that ufw allows would be closed");
  await server.followsRefusal("ufw allow in from any to any port 51820 proto udp");
  await server.applies();
  await server.sh("ufw disable");
  expect(await traffic.stop()).toEqual(UNDISTURBED);
  expect(await server.sh("nft list table inet firewall | grep 5432")).toBe(
    `ip saddr ${server.fleet.addressOf(server.fleet.client)} tcp dport 5432 accept`,
  );
});

it("an audit finds no drift after hard links, such as those of a rollback, have renewed the files' ctime", async () => {
  await server.sh("cp -al /etc/firewall.nft /etc/ssh/sshd_config.d /etc/postgresql /etc/docker /root");
  expect(await server.rollcall("audit")).toMatchObject({ code: 0 });
});
