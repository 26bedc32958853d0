import { fileRole, UPGRADE } from "../../../compatibility/full-fleet/declared-fleet.ts";
import { frontFiles, priceRole } from "../../../compatibility/full-fleet/rolled-back-roles.ts";
import { storeFiles } from "../../../compatibility/full-fleet/served-node.ts";
import { failing } from "../../../support/units/upgrade-desk.ts";
import { type FleetState, NEWER_RESOURCES } from "./calls.ts";
import { machines } from "./machines.ts";
import type { MemoryFleet } from "./memory-fleet.ts";

const NODES = ["n1", "n2", "n3"];

/** Puts the fleet into each state in turn, and yields while it is in that state. */
export async function* enterStates(fleet: MemoryFleet): AsyncGenerator<FleetState> {
  const restoreReleased = fleet.save();
  for (const branch of ["observed", "observed-live", "observed-lock"]) fleet.git("branch", "-D", branch);
  // Without gates, one run takes a merge through both stages.
  fleet.write({ "roster/fleet.yaml": fleet.read("roster/fleet.yaml").replace(/, (soak: 1s|approval: manual)/g, "") });
  await addNewerResources(fleet);
  await fleet.createNodes();
  yield "new";

  await fleet.rollcall("reconcile");
  const restoreNodes = fleet.saveNodes();
  const restoreApplied = fleet.save();
  yield "applied";

  await mergeRelease(fleet);
  machines.faults = failing(0, ...NODES);
  await fleet.rollcall("reconcile");
  yield "failed";

  restoreApplied();
  await mergeRelease(fleet);
  await fleet.rollcall("reconcile");
  await fleet.succeeds("rollback role:base role:store role:front role:held --reason broken");
  await fleet.succeeds("freeze --reason incident");
  yield "held";

  // The release wrote all observed state. It has units that wait, are paused, have failed and are held.
  restoreReleased();
  restoreNodes();
  yield "upgraded";
}

async function addNewerResources(fleet: MemoryFleet): Promise<void> {
  const resources = [{ type: "file", path: "/srv/newer", content: "1" }, ...NEWER_RESOURCES];
  fleet.write({ "host-roles/newer.yaml": JSON.stringify({ role: "newer", description: "Newer types.", resources }) });
  const config = "config_changes: [{ path: /etc/api.conf, template: api.conf }]\n";
  fleet.write({
    "parcels/api-3/parcel.yaml": UPGRADE.replace("api-2", "api-3").replaceAll("2.0.0", "3.0.0") + config,
    "parcels/api-3/templates/api.conf": "hello\n",
  });
  await fleet.succeeds("parcel register api-3");
  for (const node of NODES) await fleet.succeeds(`node set ${node} roles+=newer`);
  fleet.merge();
}

/** Merges a change of every kind of unit, and of the roles with the most resource types. */
async function mergeRelease(fleet: MemoryFleet): Promise<void> {
  fleet.write({
    ...storeFiles("welcome"),
    ...frontFiles(3),
    ...priceRole("held", 3),
    ...priceRole("released", 3),
    "host-roles/base.yaml": fleet.read("host-roles/base.yaml").replace("level=debug", "level=trace"),
    "host-roles/waiting.yaml": fileRole("waiting", 3),
    "parcels/second/parcel.yaml": fleet.read("parcels/notice/parcel.yaml").replaceAll("notice", "second"),
    "parcels/second/payload/second": "hello\n",
  });
  await fleet.succeeds("parcel register second");
  await fleet.succeeds("node agent set n1 scribe launch.command=cat");
  fleet.merge();
}
