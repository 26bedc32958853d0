import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { runs, upgradeFiles } from "../../support/units/upgrade-files.ts";

export const NAMES = ["n1", "n2", "n3"];
export const DB = { name: "db.service", user: null };

/** Returns the same files for the service `db` instead of `api`. */
function ofDb(files: Readonly<Record<string, string>>) {
  return Object.entries(files).map((file) => file.map((text) => text.replaceAll("api", "db")) as [string, string]);
}

export function groupFiles(policy: string, more: object = {}): Record<string, string> {
  const group = {
    id: "autumn",
    kind: "group",
    failure_policy: policy,
    desired_versions: { api: "v1.5.0", db: "v1.5.0" },
    component_order: [
      { component: "api", index: "0", upgrade: "api-v1.5.0" },
      { component: "db", index: "1", upgrade: "db-v1.5.0" },
    ],
    ...more,
  };
  const upgrade = upgradeFiles({ id: "api-v1.5.0" });
  return {
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "2", signatures: "off" }),
    ...Object.fromEntries(
      NAMES.map((name) => {
        const node = { name, class: "server", address: `${name}.example.org`, profiles: ["api", "db"] };
        return [`roster/nodes/${name}.yaml`, JSON.stringify(node)];
      }),
    ),
    ...upgrade,
    ...Object.fromEntries(ofDb(upgrade)),
    "parcels/autumn/parcel.yaml": JSON.stringify(group),
    "parcels/autumn/registration.yaml": upgrade["parcels/api-v1.5.0/registration.yaml"] ?? "",
  };
}

export function runsBoth(node: MemoryNode): void {
  runs(node, "api");
  runs(node, "db");
}
