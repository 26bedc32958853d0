import { expect, it } from "vitest";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { configs, deskWith, flat, fleetFile, NEW, OLD, UNIT, versions } from "../../support/units/upgrade-desk.ts";
import { type UpgradeCase, upgradeFiles } from "../../support/units/upgrade-files.ts";

const CONFIG = "/etc/api/config.toml";
const withConfig = (text: string, more: object = {}): UpgradeCase => ({
  more: { config_changes: [{ path: CONFIG, template: "config" }], ...more },
  templates: { config: `${text}\n` },
});

/** n4 is off during the first upgrade, and back for the second. */
async function afterMissing(first: UpgradeCase, second: UpgradeCase, fleet: object = {}) {
  const desk = deskWith(first);
  desk.faults = [{ node: "n4", fault: "unreachable" }];
  await desk.reconcile();
  desk.faults = [];
  desk.merge({ ...upgradeFiles({ generation: 3, ...second }), "roster/fleet.yaml": fleetFile(3, fleet) });
  await desk.reconcile();
  return desk;
}

it("gives a node the config of an upgrade that it missed, and rolls each node back to what it had", async () => {
  const desk = await afterMissing(withConfig("auth"), { version: "v1.5.1" });
  expect([configs(desk), (await desk.board()).exit]).toEqual(["auth auth auth auth", 0]);
  await desk.signal("rollback", "parcel:v1.5.1");
  await desk.reconcile();
  expect([versions(desk), configs(desk)]).toEqual(["v1.5.0 v1.5.0 v1.5.0 v1.4.2", "auth auth auth peers = 50"]);
});

it("inherits nothing from a withdrawn upgrade", async () => {
  const withdrawn = [{ parcel: "v1.5.0", reason: "wrong", by: "octocat", at: "2026-11-30" }];
  expect(configs(await afterMissing(withConfig("auth"), { version: "v1.5.1" }, { withdrawn }))).toBe(
    "auth auth auth peers = 50",
  );
});

it("keeps a config away from a node that missed its version, and shows the node as behind", async () => {
  const desk = await afterMissing(
    {},
    { id: "tuning", ...withConfig("tuned", { target_url: undefined, target_checksum: undefined }) },
  );
  expect([configs(desk), desk.nodes.get("n4").backups.size]).toEqual(["tuned tuned tuned peers = 50", 0]);
  expect(await desk.board()).toMatchObject({ exit: 1, text: expect.stringContaining("v1.4.2") });
});

it("names a file that was edited since, and replaces it only when the rollback is forced", async () => {
  const desk = deskWith();
  await desk.reconcile();
  putFile(desk.nodes.get("n1"), CONFIG, "password");
  await desk.signal("rollback", UNIT);
  expect(flat((await desk.reconcile()).text)).toContain(`changed after the upgrade: ${CONFIG}`);
  expect([versions(desk), configs(desk)]).toEqual(["v1.5.0 v1.4.2 v1.4.2 v1.4.2", expect.stringMatching(/^password/)]);
  await desk.signal("force", UNIT, { reason: "saved" });
  await desk.reconcile();
  expect([versions(desk), configs(desk)]).toEqual([OLD, expect.stringMatching(/^peers/)]);
});

it("does not blame a rolling upgrade for a node that was off before it", async () => {
  const desk = deskWith({ more: { strategy: { type: "rolling", failure_threshold: "0.1" } } });
  desk.faults = [{ node: "n4", fault: "unreachable" }];
  const run = await desk.reconcile();
  expect([run.exit, flat(run.text)]).toEqual([4, expect.not.stringMatching(/cut it off|rollback/)]);
});

it("takes URLs for only the architectures that the fleet has", async () => {
  const { target_url: url, target_checksum: checksum } = JSON.parse(upgradeFiles()["parcels/v1.5.0/parcel.yaml"]);
  const arm64 = { url: `${url}.zip`, checksum: `sha256:${"0".repeat(64)}` };
  const desk = deskWith({ more: { target_url: { amd64: { url, checksum }, arm64 }, target_checksum: undefined } });
  await desk.reconcile();
  expect(versions(desk)).toBe(NEW);
});
