import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "./parcel-fleet.ts";
import { bringService, mergeUpgrade, program, SERVICE } from "./upgrade-fleet.ts";

const RELEASES = {
  "1.1.0": program("1.1.0"),
  // It converts the state, which no earlier version can read, and then dies.
  "3.0.0": program("3.0.0", 'open(my $new, ">", "/var/lib/api/state"); print $new $version; close $new; die "broken";'),
};
const QUICKLY = { strategy: { health_wait: "3s" } };

let fleet: ParcelFleet;

beforeAll(async () => {
  fleet = await ParcelFleet.start("first-versions", 1);
  await bringService(fleet, RELEASES);
});
afterAll(() => fleet?.stop());

/** Lets a role unpack an archive with version 1.0.0 and this note over the service's directory. */
async function mergeArchive(version: number, note: string): Promise<void> {
  const { canary, repository } = fleet;
  const archive = `/srv/releases/api-${version}.tar.gz`;
  const { stdout } = await canary.exec(
    `mkdir -p /root/tree && cd /root/tree && cp -n /usr/local/bin/api api; echo ${note} >NOTES && tar czf ${archive} api NOTES && sha256sum <${archive}`,
  );
  const resources = [
    {
      type: "download",
      url: `http://127.0.0.1:8080/api-${version}.tar.gz`,
      sha256: stdout.slice(0, 64),
      path: "/usr/local/bin",
      unpack: true,
    },
    { type: "file", path: "/etc/systemd/system/api.service", content: SERVICE },
    { type: "systemd_unit", name: "api.service", state: "started" },
  ];
  const path = `roster/nodes/${canary.name}.yaml`;
  const node = `${repository.read(path).replace(/^roles:.*\n/m, "")}roles: [api]\n`;
  fleet.change({ [path]: node, "host-roles/api.yaml": JSON.stringify({ version, resources }) });
}

const installed = async (): Promise<string> =>
  (await fleet.canary.exec("/usr/local/bin/api --version 2>&1 | cut -d' ' -f3; cat /usr/local/bin/NOTES")).stdout;

it("an upgrade replaces the program of a role's archive, and the next archive leaves it alone", async () => {
  await mergeArchive(1, "first");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });

  mergeUpgrade(fleet, "1.1.0", RELEASES["1.1.0"], QUICKLY);
  const upgraded = await fleet.run("reconcile");
  expect([upgraded.code, await installed()], upgraded.text).toEqual([0, "1.1.0\nfirst\n"]);

  await mergeArchive(2, "second");
  const unpacked = await fleet.run("reconcile");
  expect([unpacked.code, await installed()], unpacked.text).toEqual([0, "1.1.0\nsecond\n"]);
  expect(await fleet.run("audit")).toMatchObject({ code: 0 });
});

it("a service that stays down is a failed rollback, also after an operator's rollback", async () => {
  mergeUpgrade(fleet, "3.0.0", RELEASES["3.0.0"], QUICKLY);
  expect((await fleet.run("reconcile")).text).toContain("failed-rollback");

  await fleet.run("rollback", "parcel:3.0.0");
  await fleet.run("reconcile");
  expect(await fleet.run("rollout", "status", "parcel:3.0.0")).toEqual({
    code: 1,
    text: expect.stringContaining("failed-rollback"),
  });
});
