import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { bringService, mergeUpgrade, program } from "../parcels/upgrade-fleet.ts";

let fleet: ParcelFleet;
const RELEASES = { "2.0.0": program("2.0.0"), "2.1.0": program("2.1.0") };
const STAGES =
  "drift: { heal: true }\nstages: [{ name: staging, match: [n1] }, { name: production, approval: manual }]\n";
const production = async (command: string): Promise<string> =>
  (await fleet.nodes[1].exec(command)).stdout.trim().replaceAll("\n", " ");
const state = () => production("cat /etc/a /etc/b; systemctl is-active app; busybox wget -qO- 127.0.0.1:8000");

function mergeRole(version: number): void {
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
