import { expect, it } from "vitest";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

const site = (content, ...more) => [file("/etc/site", content), ...more];
const texts = (fleet, path = "/etc/site") => ["s", "p1", "p2"].map((name) => fleet.text(name, path));
const everywhere = (text) => [text, text, text];
const BROKEN = file("/etc/broken", "x", { owner: "nosuch" });
const service = (name) => [
  file(`/etc/systemd/system/${name}.service`, "[Service]\nExecStart=/bin/app\n"),
  { type: "systemd_unit", name: `${name}.service`, state: "started" },
];

async function merged(...versions) {
  const fleet = new Staged({ stages: undefined });
  for (const resources of versions) await fleet.stage(fleet.role(resources, { on_release: "remove" }));
  return fleet;
}

async function rollBack({ desk }) {
  const { exit, text } = await desk.rollBack("role:web");
  expect(exit, text).toBe(0);
  await desk.reconcile(true);
}

it.each([
  ["a version that failed before the release", [site("good"), site("failed", BROKEN), site("bad")]],
  ["a release that also ran earlier", [site("old"), site("bad"), site("good"), site("bad")]],
  ["a new version number without a change", [site("good"), site("bad"), site("bad")]],
  ["a release that removed every resource", [site("good"), []]],
])("a rollback finds the good version despite %s", async (_, versions) => {
  const fleet = await merged(...versions);
  await rollBack(fleet);
  expect(texts(fleet)).toEqual(everywhere("good"));
});

it("a rollback restores a removed file that someone has created again by hand", async () => {
  const fleet = await merged(site("good", file("/etc/extra", "ours")), site("bad"));
  fleet.edit("p1", "/etc/extra");
  await rollBack(fleet);
  expect(texts(fleet, "/etc/extra")).toEqual(everywhere("ours"));
});

it("a rollback stops a renamed service before it starts the earlier one, which needs its port", async () => {
  const fleet = await merged(service("old"), service("new"));
  fleet.desk.sent.length = 0;
  await rollBack(fleet);
  const steps = fleet.desk.sent.filter(({ node }) => node === "p1").flatMap(({ steps }) => steps);
  const units = steps.map(({ resource }) => resource).filter((id) => id.startsWith("systemd_unit:"));
  expect([...new Set(units)]).toEqual(["systemd_unit:new.service", "systemd_unit:old.service"]);
  expect(texts(fleet, "/etc/systemd/system/new.service")).toEqual(everywhere(null));
});

it("a rollback removes a line that the release added to a file", async () => {
  const fleet = await merged(site("good"));
  for (const name of fleet.desk.nodes.keys()) fleet.edit(name, "/etc/theirs", "theirs\n");
  await fleet.stage(fleet.role(site("bad", { type: "line", path: "/etc/theirs", line: "limit=0" })));
  await rollBack(fleet);
  expect(texts(fleet, "/etc/theirs")).toEqual(everywhere("theirs\n"));
});
