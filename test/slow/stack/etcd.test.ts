// Runs the examples of docs/guides/clusters.md with Debian's etcd. Results are verified by asking etcd and the journal.
import { afterAll, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { codeBlocks } from "../../support/docs/code-blocks.ts";
import { offerDebianPackages } from "../debian-packages.ts";

const fleet = await startFleet({ id: "etcd", nodes: 3 });
const repository = new FleetRepository(fleet);
afterAll(async () => {
  repository.remove();
  await fleet.stop();
});

const example = (path) => codeBlocks("docs/guides/clusters.md").find((block) => block.path === path).text;
const onAll = (command) => Promise.all(fleet.nodes.map(async (node) => (await node.exec(command)).stdout.trim()));

async function succeed(...words) {
  const { code, stdout, stderr } = await repository.rollcall(...words);
  expect(code, stdout + stderr).toBe(0);
}

async function merge(files) {
  repository.write(files);
  repository.commit();
  await succeed("reconcile");
}

let formed = null;

/** Installs etcd once, for whichever test runs first. */
function formCluster() {
  formed ??= (async () => {
    await offerDebianPackages(fleet.nodes, ["etcd-server", "etcd-client"]);
    repository.writeFleet({ etcd: example("host-roles/etcd.yaml") });
    const settings = "defaults: { user: ops, step_timeout: 600s }\nrollout: { parallel: 1, health_wait: 1s }";
    repository.write({ "roster/fleet.yaml": `version: 3\ncounters: derived\ngeneration: 1\n${settings}\n` });
    await succeed("node", "facts", "--write");
    await merge({});
  })();
  return formed;
}

/**
 * Writes a key through the members for as long as `change` takes, and returns the rounds in which none of them accepted it.
 * A write needs a quorum. The timeout allows for an election.
 */
async function failedWrites(change) {
  const failures = [];
  let rounds = 0;
  let isDone = false;
  // A process that has entered a node from outside would delay its shutdown, so the client runs here.
  const write = async ({ address }) => {
    const body = JSON.stringify({ key: btoa("round"), value: btoa(String(rounds)) });
    const request = { method: "POST", body, signal: AbortSignal.timeout(3000) };
    const { header } = await (await fetch(`http://${address}:2379/v3/kv/put`, request)).json();
    if (header?.revision === undefined) throw new Error(`${address} refused`);
  };
  const writing = (async () => {
    for (; !isDone; rounds++) {
      const attempt = () => Promise.any(fleet.nodes.map(write));
      await attempt()
        .catch(attempt)
        .catch(() => failures.push(rounds));
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  })();
  await change().finally(() => (isDone = true));
  await writing;
  expect(rounds).toBeGreaterThan(5);
  return failures;
}

/** Returns when each member's etcd last stopped serving and served again, in seconds, ordered by time. */
async function outages() {
  const lines = await onAll("journalctl -q -o short-unix _PID=1 UNIT=etcd.service");
  const last = (log, pattern) => Number.parseFloat(log.split("\n").findLast((line) => pattern.test(line)));
  return lines.map((log) => [last(log, /Stopping/), last(log, /Started/)]).sort(([a], [b]) => a - b);
}

async function expectOneAtATime(change) {
  const began = Date.now() / 1000;
  expect(await failedWrites(change)).toEqual([]);
  const times = [began, ...(await outages()).flat()];
  expect(times.every(Number.isFinite), String(times)).toBe(true);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
}

it("one reconcile forms an etcd cluster of three, although parallel is 1", async () => {
  await formCluster();
  for (const members of await onAll("etcdctl member list"))
    expect(members.match(/started, n\d/g).sort()).toEqual(["started, n1", "started, n2", "started, n3"]);
  await succeed("audit");
});

it("etcd keeps its quorum through a change of its configuration", async () => {
  await formCluster();
  const role = example("host-roles/etcd.yaml").replace("10000", "20000");
  await expectOneAtATime(() => merge({ "host-roles/etcd.yaml": role }));
  const environment = "tr '\\0' '\\n' </proc/$(systemctl show -P MainPID etcd)/environ | grep SNAPSHOT";
  expect(await onAll(environment)).toEqual(Array(3).fill("ETCD_SNAPSHOT_COUNT=20000"));
});

it("etcd keeps its quorum through a reboot of all members", async () => {
  await formCluster();
  const before = fleet.nodes.map(({ bootId }) => bootId);
  await expectOneAtATime(() => succeed("reboot", "n1", "n2", "n3"));
  for (const { bootId } of fleet.nodes) expect(before).not.toContain(bootId);
  await succeed("board");
});

it("a migration runs once and before the application, also when its role moves to another node", async () => {
  await formCluster();
  const migrate = `#!/bin/sh
case $1 in
  --to) etcdctl put schema "$2" ;;
  --check) [ "$(etcdctl get schema --print-value-only)" = "$2" ] ;;
esac`;
  for (const node of fleet.nodes)
    await node.exec("cat >/usr/bin/shop-migrate; chmod +x /usr/bin/shop-migrate", { stdin: migrate });
  const withSchemaOn = (name) =>
    Object.fromEntries(
      fleet.nodes.map((node) => {
        const path = `roster/nodes/${node.name}.yaml`;
        const roles = node.name === name ? "etcd, shop, schema" : "etcd, shop";
        return [path, repository.read(path).replace(/^roles: .*/m, `roles: [${roles}]`)];
      }),
    );
  const shop = "role: shop\ndescription: Shop.\nhealth: [shop-migrate --check 42]\nresources: []\n";
  await merge({
    ...withSchemaOn("n3"),
    "host-roles/schema.yaml": example("host-roles/schema.yaml"),
    "host-roles/shop.yaml": shop + example("host-roles/shop.yaml"),
  });
  await merge(withSchemaOn("n1"));
  const { kvs } = JSON.parse((await fleet.nodes[0].exec("etcdctl get schema -w json")).stdout);
  expect(kvs).toMatchObject([{ value: btoa("42"), version: 1 }]);
});
