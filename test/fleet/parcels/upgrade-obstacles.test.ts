import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "./parcel-fleet.ts";
import { bringService, layTraps, mergeUpgrade, program, trap } from "./upgrade-fleet.ts";

let fleet: ParcelFleet;
const RELEASES = Object.fromEntries(["2.0.0", "2.1.0", "2.1.1", "2.2.0"].map((version) => [version, program(version)]));
const ask = async (command: string): Promise<string> => (await fleet.canary.exec(command)).stdout.trim();
const served = () => ask("curl -s 127.0.0.1:8000");
const merge = (version: string, more = {}) => mergeUpgrade(fleet, version, RELEASES[version], more);

async function rollBackWithoutBackup(version: string) {
  await ask(`rm -r /var/lib/rollcall/upgrade-backup/${version}`);
  await fleet.run("rollback", `parcel:${version}`);
  const { code, text } = await fleet.run("reconcile");
  return { code, text: text.replace(/\s+/g, " ") };
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("upgrade-obstacles", 1);
  await bringService(fleet, RELEASES);
  await layTraps(fleet.canary);
});
afterAll(() => fleet?.stop());

it("an upgrade succeeds when something starts the old program during the swap", async () => {
  merge("2.0.0", { greeting: "second" });
  await trap(fleet.canary, "hold", "install_artifact");
  const run = fleet.run("reconcile");
  await ask(`cat /run/held; systemctl start api
until curl -s 127.0.0.1:8000; do sleep 0.1; done; echo x >/run/go`);
  expect(await run).toMatchObject({ code: 0 });
  expect(await served()).toBe("2.0.0 second");
});

it("a rollback without a backup fails if no earlier upgrade declares the old version, and says what runs", async () => {
  const { text } = await rollBackWithoutBackup("2.0.0");
  expect(text).toMatch(/failed on n1:.*backup-missing.*the node still has the upgrade/);
  expect(await served()).toBe("2.0.0 second");
});

it("a rollback without a backup installs the program and configs of the previous upgrade", async () => {
  merge("2.1.0", { greeting: "third" });
  await fleet.run("rollout", "start", "parcel:2.0.0");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  expect(await served()).toBe("2.1.0 third");
  await rollBackWithoutBackup("2.1.0");
  expect(await served()).toBe("2.0.0 second");
  expect((await fleet.run("board")).text).toContain("rolled back");
});

it("an upgrade that cannot replace a config is rolled back without touching that config", async () => {
  const before = await served();
  await ask("mount --bind /etc/api.conf /etc/api.conf");
  merge("2.1.1", { greeting: "never" });
  const { text } = await fleet.run("reconcile");
  await ask("umount /etc/api.conf");
  expect(text).toMatch(/write_configs: write-failed.*rolled-back|rolled-back.*write_configs: write-failed/);
  expect([text.includes("failed-rollback"), await served()]).toEqual([false, before]);
});

it("a profile can shorten the timeout of the download, and the plan shows it", async () => {
  const profile = JSON.parse(fleet.repository.read("roster/profiles/api.yaml"));
  fleet.change({ "roster/profiles/api.yaml": JSON.stringify({ ...profile, timeouts: { acquire_artifact: "1s" } }) });
  merge("2.2.0");
  expect((await fleet.run("plan")).text).toContain("timeout of acquire_artifact to 1 s");
  await trap(fleet.canary, "hold", "acquire_artifact");
  expect((await fleet.run("reconcile")).text.replace(/\s+/g, " ")).toContain(
    "not finished within the timeout of acquire_artifact, 1 s",
  );
});
