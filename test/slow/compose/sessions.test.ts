import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  expectToEnd,
  PATIENT,
  processesOf,
  runScript,
  startInTerminal,
  startScript,
} from "../../fleet/sessions/shell-script.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { DB_PASSWORD, Shop } from "./support/shop.ts";

let fleet: ComposeFleet;
let shop: Shop;

const run = (script: string) => runScript(shop.repository, script);
const node = () => fleet.nodes[0];

beforeAll(async () => {
  fleet = await startComposeFleet("compose-sessions", 1);
  await Promise.all([fleet.registry.pushApp("1.0"), fleet.registry.pushPostgres("17")]);
  shop = new Shop(fleet);
  shop.commit();
  expect(await shop.repository.rollcall("reconcile")).toMatchObject({ code: 0 });
});
afterAll(async () => {
  shop?.repository.remove();
  await fleet?.stop();
});

it("logs reads every container or one, and masks a secret", async () => {
  await sh(node(), `docker exec shop-app-1 sh -c 'echo "password $DB_PASSWORD" >/proc/1/fd/2'`);
  // Docker cuts this line in the middle of the secret.
  await sh(node(), `docker exec shop-app-1 sh -c 'printf "%16380s%s\\n" "" "$DB_PASSWORD" >/proc/1/fd/1'`);
  const all = await run("rollcall logs role:shop");
  expect(all).toMatchObject({ code: 0, stderr: "" });
  for (const line of [
    "shop/app-1 | starting version 1.0",
    "shop/worker-1 | starting",
    "shop/db-1 |",
    "app-1 | password ",
  ])
    expect(all.stdout).toContain(line);
  expect(all.stdout).not.toContain(DB_PASSWORD.slice(-8));
  const one = await run("rollcall logs shop --service worker --since 1h");
  expect(one.stdout).toMatch(/^\S+ n1 shop\/worker-1 \| starting version 1.0\n$/);
});

it("logs follows a container that is replaced, and a closed pipe leaves no follower", async () => {
  const { prints, said, child, ended } = startScript(shop.repository, "exec rollcall logs shop --service app --follow");
  await prints(/starting version 1.0/);
  await fleet.registry.pushApp("2.0");
  shop.commit({ tag: "2.0" });
  expect(await shop.repository.rollcall("reconcile")).toMatchObject({ code: 0 });
  await prints(/starting version 2.0/);
  expect(said.stdout.match(/starting version 1.0/g)).toHaveLength(1);
  child.stdout.destroy();
  await ended;
  await expectToEnd(node(), "logs --timestamps");
});

it("an unknown service names those that run", async () => {
  const { code, stderr } = await run("rollcall ssh n1 --in shop/web -- true");
  expect({ code, stderr }).toEqual({ code: 125, stderr: expect.stringContaining("shop/app shop/db shop/worker") });
});

describe.each([
  ["ssh2", false],
  ["openssh", true],
])("with the %s transport (jump host: %s)", (transport, hasJump) => {
  beforeAll(async () => {
    const { repository } = shop;
    const gate = fleet.registryNode;
    const [inside] = (await sh(node(), "hostname -I")).split(" ");
    const route = hasJump
      ? { address: inside, port: 22, jump: "gate" }
      : { address: node().address, port: node().port };
    repository.write({
      "roster/nodes/gate.yaml": JSON.stringify({ name: "gate", class: "gate", address: gate.address, port: gate.port }),
      "roster/nodes/n1.yaml": JSON.stringify({ name: "n1", class: "test", roles: ["shop"], transport, ...route }),
      "roster/known_hosts": `${repository.read("roster/known_hosts")}${inside} ${node().hostKey.type} ${node().hostKey.base64}\n`,
    });
  });

  it("a binary dump leaves and enters a container byte for byte", async () => {
    const psql = "rollcall ssh n1 --in shop/db -- psql -U postgres -Atqc";
    const rows = "select g, decode(md5(g::text), 'hex') as b from generate_series(1, 100000) g";
    const ran = await run(`set -e
      ${psql} "set client_min_messages = warning; drop table if exists sent, received; create table sent as ${rows}; create table received (like sent)"
      ${psql} 'copy sent to stdout (format binary)' >dump
      ${psql} 'copy received from stdin (format binary)' <dump
      sha256sum <dump`);
    const sumOf = (table: string) =>
      sh(node(), `docker exec shop-db-1 psql -U postgres -c 'copy ${table} to stdout (format binary)' | sha256sum`);
    expect(ran).toMatchObject({ code: 0, stderr: "" });
    expect([await sumOf("sent"), await sumOf("received")].map((sum) => sum.trim())).toEqual([
      ran.stdout.trim(),
      ran.stdout.trim(),
    ]);
  });

  it("a database commits nothing of an interrupted upload", async () => {
    const query = async (sql: string) =>
      (await sh(node(), `docker exec shop-db-1 psql -U postgres -Atqc '${sql}'`)).trim();
    await query("drop table if exists part; create table part (n int)");
    const { child, ended } = startScript(
      shop.repository,
      "exec rollcall ssh n1 --in shop/db -- psql -U postgres -c 'copy part from stdin'",
    );
    child.stdin.write("1\n".repeat(50_000));
    await expect.poll(() => query("select tuples_processed > 0 from pg_stat_progress_copy"), PATIENT).toBe("t");
    child.kill("SIGTERM");
    await ended;
    await expectToEnd(node(), "copy part");
    expect(await query("select count(*) from part")).toBe("0");
  });

  it("a shell in a container has a terminal, and returns its exit code", async () => {
    const { child, prints, ended } = startInTerminal(
      shop.repository,
      'rollcall ssh n1 --in shop/app; echo "status $?"',
    );
    await prints(/# /);
    child.stdin.write('test -t 0 && echo "$GREETING terminal"; exit 6\r');
    expect((await ended).stdout).toMatch(/hello terminal[\s\S]*status 6/);
  });

  it("Ctrl-C ends a command inside its container", async () => {
    const { child, ended } = startInTerminal(shop.repository, "rollcall exec n1 --in shop/app -- sleep 876");
    await expect.poll(async () => await processesOf(node(), "sleep 876"), PATIENT).toMatch(/^\d+ sleep 876$/m);
    child.stdin.write("\u0003");
    await ended;
    await expectToEnd(node(), "sleep 876");
  });
});
