import { expect, it } from "vitest";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1"];

async function planChange(resourcesWith: (value: string) => readonly object[]) {
  const desk = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "", { resources: resourcesWith("1") }));
  await desk.reconcile();
  desk.merge(fleetFiles(NAMES, 2, "", { resources: resourcesWith("2") }));
  return desk.plan();
}

it("a command that is not idempotent and has run is a warning with its reason, and not an obstacle", async () => {
  const { document, text } = await planChange((content) => [
    { type: "file", path: "/srv/f", content },
    { type: "command", run: "date >>/srv/once", creates: "/srv/once", idempotent: false, reason: "appends" },
  ]);
  const [unit] = document.units;
  expect(unit.groups[0].items).toMatchObject([{ kind: "change" }, { kind: "warning", why: "has run; appends" }]);
  expect(unit.counts.obstacle).toBe(0);
  expect(text).not.toMatch(/cannot|not possible/);
});

it("a plan says that new options of a mount unit unmount it", async () => {
  const { text } = await planChange((size) => [
    {
      type: "file",
      path: "/etc/systemd/system/srv-cache.mount",
      content: `[Mount]\nWhat=tmpfs\nWhere=/srv/cache\nType=tmpfs\nOptions=size=${size}M\n`,
    },
    { type: "systemd_unit", name: "srv-cache.mount", state: "started" },
  ]);
  expect(text).toContain("unmounts it first");
});
