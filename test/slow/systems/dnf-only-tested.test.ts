import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";
import flavours from "./flavours.sh";
import { SYSTEM_PACKAGES } from "./system.ts";

let fleet: ParcelFleet;

async function sh(node: FleetNode, command: string): Promise<string> {
  const { code, stdout, stderr } = await node.exec(`set -e\n${flavours}\n${command}`);
  expect(code, stderr).toBe(0);
  return stdout.trim();
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("dnf-only-tested", 2, SYSTEM_PACKAGES, "trixie");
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
