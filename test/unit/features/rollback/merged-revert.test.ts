import { describe, expect, it } from "vitest";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

const site = (content, ...more) => [file("/etc/site", content), ...more];
const OTHER = file("/etc/other", "other");
const LINK = { type: "link", path: "/etc/link", target: "/etc/site" };
const LIMIT = file("/etc/limit", "1");
const NO_LIMIT = { type: "file", path: "/etc/limit", state: "absent" };
const UNIT_FILE = file("/etc/systemd/system/app.service", "[Service]\nExecStart=/bin/app\n");
const APP = { type: "systemd_unit", name: "app.service", state: "started" };
const APPROVAL = { stages: [{ name: "production", approval: "manual" }] };
const texts = (fleet, path = "/etc/site") => [...fleet.desk.nodes.keys()].map((name) => fleet.text(name, path));
const everywhere = (text) => [text, text, text];

async function rollBack({ desk }, more = {}) {
  const { exit, text, document } = await desk.rollBack("role:web", more);
  expect(exit, text).toBe(0);
  return document.units[0];
}

/** Releases the first version and `bad`, and merges `waiting`. */
async function releasedBefore(bad, waiting) {
  const fleet = new Staged(APPROVAL);
  for (const resources of [site("good"), bad]) await fleet.release(fleet.role(resources));
  await fleet.stage(fleet.role(waiting));
  return fleet;
}

describe("if main also has an unrelated edit, a rollback", () => {
  it.each([
    ["has the earlier content", site("bad"), site("good", OTHER)],
    ["no longer declares an addition", site("bad", LIMIT), site("good", LINK)],
    ["removes an addition", site("good", LIMIT), site("good", LINK, NO_LIMIT)],
    ["stops an added service", site("bad", UNIT_FILE, APP), site("good", { ...APP, state: "stopped" }, LINK)],
    ["keeps a removal that did not go back", site("bad", NO_LIMIT), site("good", NO_LIMIT, OTHER)],
  ])("leaves no hold if main %s", async (_, bad, waiting) => {
    const fleet = await releasedBefore(bad, waiting);
    expect(await rollBack(fleet)).toMatchObject({ held: false });
    expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(["site", "limit", "other"].map((name) => fleet.text("p1", `/etc/${name}`))).toEqual(["good", null, null]);
  });

  it.each([
    ["has other content", site("bad"), site("worse", OTHER)],
    ["still has an addition", site("bad", LIMIT), site("good", LIMIT, OTHER)],
    ["has edited an addition", site("bad", LIMIT), site("good", file("/etc/limit", "2"), OTHER)],
    ["has an addition under another id", site("good", LIMIT), site("good", file("/etc/limit", "2", { id: "limit" }))],
    ["has an addition at another path", site("good", LIMIT), site("good", file("/etc/10-limit", "1"))],
    ["has a new file that may be the addition, renamed and edited", site("bad", LIMIT), site("good", OTHER)],
  ])("holds the role if main %s", async (_, bad, waiting) => {
    const fleet = await releasedBefore(bad, waiting);
    expect(await rollBack(fleet)).toMatchObject({ held: true });
    expect((await fleet.desk.reconcile()).text).toContain("Held by the rollback of");
  });

  it("returns the nodes itself although main's version is due", async () => {
    const fleet = new Staged({ stages: undefined });
    for (const resources of [site("good"), site("bad", LIMIT)]) await fleet.stage(fleet.role(resources));
    fleet.merge(fleet.role(site("good", LINK)));
    expect(await rollBack(fleet)).toMatchObject({ held: false });
    expect([texts(fleet), texts(fleet, "/etc/limit")]).toEqual([everywhere("good"), everywhere(null)]);
    await fleet.desk.reconcile();
    expect([...fleet.desk.nodes.values()].map(({ files }) => files.get("/etc/link")?.type)).toEqual(everywhere("link"));
  });

  it("leaves no hold after a variable was set back in the nodes' own files", async () => {
    const tagged = (tag) => ({ roles: ["web"], vars: { tag } });
    const fleet = new Staged(APPROVAL, tagged("good"));
    const role = (...more) => fleet.role([file("/etc/site", "{{ tag }}", { template: "true" }), ...more], {});
    await fleet.release(role());
    await fleet.release(fleet.nodeFiles(tagged("bad")));
    await fleet.stage({ ...fleet.nodeFiles(tagged("good")), ...role(OTHER) });
    expect([(await rollBack(fleet)).held, texts(fleet)]).toEqual([false, everywhere("good")]);
  });
});

it.each([
  ["right", false],
  ["wrong", true],
])("after the rollback of a drain, main's %s drain decides on the hold", async (name, held) => {
  const fleet = new Staged(APPROVAL);
  const role = (drain, ...more) =>
    fleet.role([UNIT_FILE, APP, ...more], { drain: { out: `${drain} out`, in: `${drain} in` } });
  for (const drain of ["right", "wrong"]) await fleet.release(role(drain));
  await fleet.stage(role(name, OTHER));
  expect(await rollBack(fleet)).toMatchObject({ held });
});
