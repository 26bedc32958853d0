import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";
import { FAILING, RoleFleet } from "../../fleet/role-fleet.ts";
import flavours from "./flavours.sh";
import { SYSTEM_PACKAGES } from "./system.ts";

let fleet: ParcelFleet;
let machines: Fleet;

async function sh(node: FleetNode, command: string): Promise<string> {
  const { code, stdout, stderr } = await node.exec(`set -e\n${flavours}\n${command}`);
  expect(code, stderr).toBe(0);
  return stdout.trim();
}

beforeAll(async () => {
  machines = await startFleet({ id: "dnf-only-tested", nodes: 3, extraPackages: SYSTEM_PACKAGES, suite: "trixie" });
  fleet = new ParcelFleet({ ...machines, nodes: machines.nodes.slice(0, 2) });
  const stages = `stages: [{ name: staging, match: [${fleet.canary.name}] }, { name: production, approval: manual }]\n`;
  fleet.repository.write({ "roster/fleet.yaml": fleet.repository.read("roster/fleet.yaml") + stages });
  const setup = `rhel_like; sed -i 's/^best=.*/best=True/' /etc/dnf/dnf.conf
build_rpm app 1 'Epoch: 3'; build_rpm app 2 'Epoch: 3'; build_rpm lib 1; rpm -i /srv/rpm/noarch/app-1-* /srv/rpm/noarch/lib-1-*
createrepo_c -q /srv/rpm; dnf -q makecache --refresh`;
  await Promise.all(fleet.nodes.map((node) => sh(node, setup)));
});
afterAll(() => fleet?.stop());

it("with dnf, production gets staging's versions, and skips newer ones and what depends on them", async () => {
  const [, production] = fleet.nodes;
  fleet.merge("patch", { kind: "patch", only_tested: true, reboot: "never" });
  expect((await fleet.run("reconcile")).text).toContain("staging installed 1 package: app 3:2-1");
  await sh(
    production,
    `build_rpm app 3 'Epoch: 3'; build_rpm lib 2; build_rpm own 1; build_rpm own 2
build_rpm needy 1; build_rpm needy 2 'Requires: lib >= 2'
rpm -i /srv/rpm/noarch/own-1-* /srv/rpm/noarch/needy-1-*; createrepo_c -q /srv/rpm`,
  );
  await fleet.run("rollout", "promote", "parcel:patch");
  const { code, text } = await fleet.run("reconcile");
  const versions = await sh(production, "rpm -q --qf '%{NAME}-%{VERSION} ' app lib needy own");
  expect([code, versions], text).toEqual([0, "app-2 lib-1 needy-1 own-2"]);
  expect(text).toContain(
    "skipped: app 3:3-1 (not tested; has 3:2-1), lib 2-1 (not tested; has 1-1), needy 2-1 (needs an untested package; has 1-1); installed untested: own 2-1",
  );
});

it("with dnf, ask updates reads the cached lists and their security advisories", async () => {
  const [, production] = fleet.nodes;
  await sh(
    production,
    `echo "<updates><update type='security'><id>A</id><pkglist><collection><package name='lib' epoch='0' version='2' release='1' arch='noarch'/></collection></pkglist></update></updates>" >/srv/updateinfo.xml
modifyrepo_c /srv/updateinfo.xml /srv/rpm/repodata; dnf -q makecache --refresh
build_rpm own 3; createrepo_c -q /srv/rpm`,
  );
  const { text } = await fleet.run("ask", "updates");
  expect(text).toContain(
    `3 updates (1 security); lists under an hour old ${production.name} security: lib=2-1 other: app=`,
  );
});

it("with dnf, a patch names the security updates that it keeps back, and removes unneeded packages", async () => {
  const [, production] = fleet.nodes;
  await sh(
    production,
    `build_rpm spare 1; build_rpm base 1; build_rpm keeper 1 'Requires: base'; createrepo_c -q /srv/rpm
modifyrepo_c /srv/updateinfo.xml /srv/rpm/repodata; dnf -qy --refresh install spare keeper; dnf -q mark remove spare keeper`,
  );
  const keys = { exclude: ["lib", "needy", "keeper"], autoremove: "all", reboot: "never" };
  fleet.merge("kept", { kind: "patch", nodes: [production.name], ...keys });
  await fleet.run("reconcile");
  await fleet.run("rollout", "promote", "parcel:kept");
  const { text } = await fleet.run("reconcile");
  expect(text).toContain("security updates kept back: lib (excluded); removed: spare:noarch");
  expect(await sh(production, "rpm -qa --qf '%{NAME}\\n' spare base keeper | sort | xargs")).toBe("base keeper");
});

/** Applies a role with a package, an account, a file and a service, and then a change of the file that fails. */
async function expectRoleToWork(node: FleetNode, name: string): Promise<void> {
  const host = new RoleFleet(new ParcelFleet({ ...machines, nodes: [node] }));
  onTestFinished(() => host.fleet.repository.remove());
  const unit = "[Service]\nExecStartPre=cp /srv/price /run/price\nExecStart=sleep infinity\n";
  const resources = (price: string) => [
    { type: "package", name },
    { type: "user", name: "shop", system: true },
    { type: "file", path: "/srv/price", content: price, owner: "shop", mode: "0640", restarts: ["shop.service"] },
    { type: "file", path: "/etc/systemd/system/shop.service", content: unit },
    { type: "systemd_unit", name: "shop.service", state: "started" },
  ];
  await host.applies(resources("1"));
  await host.fails([...resources("2"), FAILING], "rolled back");
  expect(await host.sh("systemctl is-active shop; stat -c '%U %a' /srv/price; cat /srv/price /run/price")).toBe(
    "active\nshop 640\n11",
  );
}

it("with dnf, a role is applied, and its failed change is rolled back", async () => {
  const [node] = machines.nodes;
  // The node changes to another fleet.
  await sh(node, "rm -r /var/lib/rollcall");
  await expectRoleToWork(node, "demo");
  expect(await sh(node, "rpm -q demo")).toBe("demo-2.0-1.noarch");
});

it("with uutils, sudo-rs and ssh.socket, as on Ubuntu, a role is applied and rolled back", async () => {
  const node = machines.nodes[2];
  await sh(node, "ubuntu_like");
  const { stdout } = await node.ssh("sudo --version 2>&1; sudo sh -c 'readlink $(command -v stat)'");
  expect(stdout).toMatch(/sudo-rs.*coreutils/s);
  await expectRoleToWork(node, "demo-tool");
  expect(await sh(node, "dpkg -s demo-tool")).toContain("install ok installed");
});
