import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../fleet-node.ts";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { bringService, mergeUpgrade, program } from "../parcels/upgrade-fleet.ts";
import { FAILING } from "../role-fleet.ts";

let fleet: ParcelFleet;
const RELEASES = { "2.0.0": program("2.0.0"), "2.1.0": program("2.1.0") };
const STAGES =
  "drift: { heal: true }\nstages: [{ name: staging, match: [n1] }, { name: production, approval: manual }]\n";
const production = async (command: string): Promise<string> =>
  (await fleet.nodes[1].exec(command)).stdout.trim().replaceAll("\n", " ");
const state = () => production("cat /etc/a /etc/b; systemctl is-active app; busybox wget -qO- 127.0.0.1:8000");

function mergeRole(version: number, ...more: readonly object[]): void {
  const unit = "/etc/systemd/system/app.service";
  const resources = [
    { type: "file", path: "/etc/a", content: `a${version}\n` },
    { type: "file", path: "/etc/b", content: "b\n" },
    {
      type: "file",
      path: unit,
      content: "[Service]\nExecStart=/bin/sleep 9999\n[Install]\nWantedBy=multi-user.target\n",
    },
    { type: "systemd_unit", name: "app.service", state: "started", unit_file: unit },
    { type: "self_check", metrics_file: "/var/lib/metrics/rollcall.prom" },
    ...more,
  ];
  const health = [`systemctl is-active app && grep -qx a${version} /etc/a`];
  const role = { role: "host", version: String(version), description: "Base.", health, resources };
  fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
}

async function succeeds(...words: string[]): Promise<void> {
  const { code, text } = await fleet.run(...words);
  expect(code, text).toBe(0);
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("waiting-change", 2);
  await bringService(fleet, RELEASES);
  mergeRole(1);
  mergeUpgrade(fleet, "2.0.0", RELEASES["2.0.0"], { greeting: "two" });
  await succeeds("reconcile");
  fleet.repository.write({ "roster/fleet.yaml": fleet.repository.read("roster/fleet.yaml") + STAGES });
  mergeRole(2);
  mergeUpgrade(fleet, "2.1.0", RELEASES["2.1.0"], { greeting: "newer" });
  await succeeds("reconcile");
});
afterAll(() => fleet?.stop());

it("drift in production is found and repaired with the released versions while changes wait for approval", async () => {
  await succeeds("audit");
  await production("echo edited | tee /etc/b /etc/api.conf; systemctl stop app");
  const { code, text } = await fleet.run("audit");
  expect(code, text).toBe(1);
  expect(text).toMatch(/changed on the node.*\/etc\/b.*not rolled out yet/s);
  await succeeds("reconcile");
  await succeeds("apply", "--unit", "parcel:2.0.0", "n2");
  expect([await state(), await production("cat /etc/api.conf")]).toEqual(["a1 b active 2.0.0 two", "two"]);
  await succeeds("audit");
});

it("a reinstalled production node gets the role and the upgrade that its stage runs", async () => {
  const node = fleet.nodes[1];
  await node.wipe();
  await node.start();
  const roster = fleet.repository.read("roster/nodes/n2.yaml");
  fleet.change({ "roster/nodes/n2.yaml": roster.replace("profiles: [api]\n", "") });
  await bringService({ nodes: [node], repository: fleet.repository }, RELEASES);
  fleet.change({ "roster/known_hosts": readFileSync(fleet.knownHostsFile, "utf8") });
  await succeeds("reconcile");
  expect(await state()).toBe("a1 b active 2.0.0 two");
  await succeeds("audit");
});

/** Makes the node's timer fire, and returns the report and the metrics that its service has written. */
async function selfCheck(node: FleetNode): Promise<string> {
  const { stdout, stderr } =
    await node.exec(`cd /var/lib/rollcall/self-check; rm -f report /var/lib/metrics/rollcall.prom
mkdir -p /run/systemd/system/rollcall-self-check.timer.d
printf '[Timer]\\nOnActiveSec=1ms\\nAccuracySec=1ms\\nRandomizedDelaySec=0\\n' >/run/systemd/system/rollcall-self-check.timer.d/now.conf
systemctl daemon-reload; systemctl restart rollcall-self-check.timer
timeout 60 sh -c 'until [ -e /var/lib/metrics/rollcall.prom ]; do sleep 0.1; done'
rm -r /run/systemd/system/rollcall-self-check.timer.d; systemctl daemon-reload
cat report; grep -v '^#' /var/lib/metrics/rollcall.prom`);
  return stdout + stderr;
}

it("a self-check is quiet after rollbacks and while a change waits, and does not judge a node during a visit", async () => {
  const run = "sh /var/lib/rollcall/self-check/check >/run/during";
  mergeRole(3, { type: "command", run, creates: "/run/during", undo: "true" }, FAILING);
  await succeeds("rollback", "parcel:2.1.0", "--reason", "slow");
  expect((await fleet.run("reconcile")).text).toContain("rolled-back");
  expect((await fleet.nodes[0].exec("cat /run/during /etc/a /etc/api.conf")).stdout).toBe(
    "not checked: a run is changing this node\na2\ntwo\n",
  );
  for (const node of fleet.nodes) expect(await selfCheck(node)).toMatch(/^checked 10 .*differences: 0\n/);
});

// host-state/6.base-timer
it("without a network, a self-check reports edits, a stopped service and the last contact, and dates the audit's findings", async () => {
  const links = (to: string) =>
    production(
      `for link in $(busybox ip -o link | cut -d' ' -f2 | cut -d@ -f1 | tr -d :); do busybox ip link set $link ${to}; done`,
    );
  await links("down");
  await production(`echo hunter2 | tee /etc/b /etc/api.conf; chmod 600 /etc/a; systemctl stop app
cd /var/lib/rollcall/self-check; echo $(($(cat contact) - 9 * 86400)) >contact`);
  const report = await selfCheck(fleet.nodes[1]);
  await links("up");
  expect([...report.matchAll(/^since .* UTC: (.*)/gm)].map(([, what]) => what).sort(), report).toEqual([
    ...["content /etc/api.conf", "content /etc/b", "mode /etc/a", "not-running app.service"],
  ]);
  expect(report).toMatch(
    /216 hours ago.*rollcall_last_contact_timestamp_seconds \d+\n.*rollcall_self_check_differences 4\n/s,
  );
  expect(report).not.toMatch(/hunter2|[0-9a-f]{16}/);
  const before = new Date().toISOString();
  const { corrective } = JSON.parse((await fleet.repository.rollcall("audit", "n2", "--json")).stdout);
  const edit = corrective.find(({ item }) => item.resource.id === "file:/etc/b");
  expect(edit.item.discovered_at < before).toBe(true);
  expect(await production("cat /etc/b /var/lib/rollcall/self-check/report")).toMatch(
    /^hunter2 .*differences: 4 .*, 0 hours ago/,
  );
});

it("an audit names a node whose weekly self-check has not completed for 15 days, until one does", async () => {
  const audit = async () => JSON.parse((await fleet.repository.rollcall("audit", "n2", "--json")).stdout).self_checks;
  const age = (days: number) => production(`touch -d '${days} days ago' /var/lib/rollcall/self-check/checked`);
  await age(14);
  expect(await audit()).toEqual([]);
  await age(16);
  await production("mkdir /var/lib/rollcall/self-check/facts");
  expect(await audit()).toMatchObject([{ node: "n2", unit: "role:host", overdue: true }]);
  expect((await fleet.run("board")).text).toMatch(/no self-check has completed on n2 since/);
  await production("rmdir /var/lib/rollcall/self-check/facts; systemctl start rollcall-self-check");
  expect(await audit()).toEqual([]);
  expect((await fleet.run("board")).text).not.toContain("no self-check");
});
