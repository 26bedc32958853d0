import { describe, expect, it } from "vitest";
import { fleetFile, nodeFile, UNIT } from "../../support/units/upgrade-desk.ts";
import { upgradeFiles } from "../../support/units/upgrade-files.ts";
import { FleetDesk } from "../../support/workspace/fleet-desk.ts";

const IMAGE = "5".repeat(64);
const NAMES = ["n1", "n2"];

function deskWithContainers(): FleetDesk {
  const desk = new FleetDesk(NAMES, {
    "roster/fleet.yaml": fleetFile(2),
    ...Object.fromEntries(NAMES.map((name) => [`roster/nodes/${name}.yaml`, nodeFile(name)])),
    ...upgradeFiles({ more: { target_url: `registry.example.org/api@sha256:${IMAGE}`, target_checksum: undefined } }),
    "roster/profiles/api.yaml": JSON.stringify({ profile: "api", runtime: { type: "docker", container: "api" } }),
  });
  for (const node of desk.nodes.values()) {
    node.containers.set("api", { image: "old", running: true });
    node.saying.set("version:api", "v1.4.2");
  }
  return desk;
}

const standing = (desk: FleetDesk) => [...desk.nodes.values()].map(({ containers }) => containers.get("api"));

describe("a container upgrade", () => {
  // upgrade-rollout/9.control
  it("is planned, applied only once, and can be rolled back", async () => {
    const desk = deskWithContainers();
    expect((await desk.plan()).text).toContain("1 node before the first gate; api restarts");
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(standing(desk)).toEqual(NAMES.map(() => ({ image: IMAGE, running: true })));
    for (const node of desk.nodes.values()) node.journal = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect([...desk.nodes.values()].flatMap(({ journal }) => journal)).toEqual([]);
    await desk.signal("rollback", UNIT, { reason: "slow" });
    await desk.reconcile();
    expect(standing(desk)).toEqual(NAMES.map(() => ({ image: "old", running: true })));
  });
});
