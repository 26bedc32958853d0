import { afterAll, beforeAll, expect, it } from "vitest";
import { withRepository } from "./apt-repository.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

let fleet: ParcelFleet;

const ask = (command: string) => withRepository(fleet.canary, command);
const versions = () => ask("dpkg-query -W app crypto db-15 held linux-image-test");

function patch(id: string, more: object = {}) {
  fleet.merge(id, { kind: "patch", exclude: ["db-*"], ...more });
  return fleet.run("reconcile");
}

async function retry(id: string) {
  await fleet.run("rollout", "retry", `parcel:${id}`);
  return fleet.run("reconcile");
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("patch", 1);
  await ask(`rm -f /etc/apt/sources.list.d/*
echo 'deb [trusted=yes] copy:/srv/main ./' >/etc/apt/sources.list
all='app crypto db-15 held linux-image-test'
for name in $all; do release main $name 1; done
apt-get -q update && apt-get -qy install $all && apt-mark hold held && apt-mark auto crypto
echo edited >/etc/app.conf
release main app 2; release main crypto 3; release security crypto 2; release security db-15 2; release main held 2
release main linux-image-99 1; release main linux-image-test 2 'Depends: linux-image-99'`);
});
afterAll(() => fleet?.stop());

it("a security patch parcel installs only security updates, and fails without a security apt source", async () => {
  const { bootId } = fleet.canary;
  expect(await patch("security", { updates: "security" })).toMatchObject({
    code: 1,
    text: expect.stringContaining("no source of security"),
  });
  await ask("echo 'deb [trusted=yes] copy:/srv/security ./' >>/etc/apt/sources.list");
  const run = await retry("security");
  expect([run.code, await versions(), fleet.canary.bootId], run.text).toEqual([
    0,
    "app 1 crypto 3 db-15 1 held 1 linux-image-test 1",
    bootId,
  ]);
  expect(await ask("apt-mark showauto crypto")).toBe("crypto");
});

it("a patch parcel fails when apt-get update fails or dpkg was interrupted", async () => {
  await ask("mv /srv/security /srv/away");
  expect(await patch("all")).toMatchObject({ code: 1, text: expect.stringContaining("apt-get update failed") });
  await ask("mv /srv/away /srv/security; touch /run/broken");
  expect(await retry("all")).toMatchObject({ code: 1 });
  expect(await retry("all")).toMatchObject({ code: 1, text: expect.stringContaining("dpkg is unfinished") });
});

it("a patch parcel installs a kept-back kernel, reboots, keeps edited conffiles and records versions", async () => {
  const { bootId } = fleet.canary;
  await ask("rm /run/broken");
  const [run] = await Promise.all([retry("all"), fleet.canary.awaitReboot(bootId, 90_000)]);
  expect([run.code, await versions()], run.text).toEqual([0, "app 2 crypto 3 db-15 1 held 1 linux-image-test 2"]);
  expect(await ask("cat /etc/app.conf; dpkg --audit; apt-mark showhold")).toBe("edited held");
  expect(fleet.repository.git("grep", "evidence", "observed")).toContain(
    "not updated: db-15 held; app 1 -> 2; linux-image-99 none -> 1",
  );
});

it("a patch parcel keeps the lists of its ten newest rounds, and those of other parcels", async () => {
  await ask(`cd /var/lib/rollcall/patches
for day in $(seq 10 21); do mkdir weekly-0000000000$day; touch -d 2020-01-$day weekly-0000000000$day; done
mkdir weekly-db-000000000001; touch -d 2019-01-01 weekly-db-000000000001`);
  expect(await patch("weekly", { reboot: "never" })).toMatchObject({ code: 0 });
  const kept = (await ask("cd /var/lib/rollcall/patches; ls -dtr weekly-*")).split(" ");
  expect([kept.length, ...kept.slice(0, 2)]).toEqual([11, "weekly-db-000000000001", "weekly-000000000013"]);
});

it("a finished patch parcel stays applied when newer updates appear", async () => {
  await ask("release main app 3 'Conflicts: crypto'; apt-get -q update");
  for (const command of ["audit", "reconcile", "board"]) expect(await fleet.run(command)).toMatchObject({ code: 0 });
});

it("a patch parcel updates a role's packages, except those with a pinned version", async () => {
  await ask(`release main floating 1; release main pinned 1; apt-get -q update; apt-get -qy install floating pinned
release security floating 2; release security pinned 2`);
  const resources = [
    { type: "package", name: "floating" },
    { type: "package", name: "pinned", version: "1" },
  ];
  fleet.change({
    "host-roles/host.yaml": JSON.stringify({ role: "host", version: 1, description: "Base.", resources }),
  });
  const run = await patch("declared", { updates: "security" });
  expect([run.code, await ask("dpkg-query -W floating pinned")], run.text).toEqual([0, "floating 2 pinned 1"]);
});

it("a patch parcel fails rather than remove a conflicting package", async () => {
  expect(await patch("conflict")).toMatchObject({
    code: 1,
    text: expect.stringContaining("would have to remove other packages: app"),
  });
  expect(await versions()).toContain("app 2 crypto 3");
});

it("a patch names a package that apt keeps back, and claims no removal", async () => {
  await ask(`release main advised 1; apt-get -q update; apt-get -qy install advised
release main helper 1 'Depends: nowhere'; release main advised 2 'Recommends: helper'`);
  const { text } = await patch("kept-back", { exclude: ["db-*", "app"] });
  expect(text).toContain("not updated, because apt keeps them back: advised;");
});
