import { expect, it } from "vitest";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const role = (version: number): string => `role: shop
version: ${version}
description: The shop.
resources: [{ type: compose, name: shop, source: shop, env: { VERSION: "${version}" } }]
`;

/** Returns a fleet whose `env_file` has the mode that version 0.4.0 gave it. */
async function upgraded(): Promise<FleetDesk> {
  const desk = new FleetDesk(["n1"], {
    "roster/fleet.yaml": "version: 2\ngeneration: 1\n",
    "roster/nodes/n1.yaml": "name: n1\nclass: web\naddress: 192.0.2.1\nroles: [shop]\n",
    "host-roles/shop.yaml": role(1),
    "host-roles/shop/files/shop/app.env": "A=1\n",
    "host-roles/shop/files/shop/compose.yaml":
      "services: { app: { image: app:1, restart: always, env_file: app.env } }",
  });
  expect((await desk.reconcile()).exit).toBe(0);
  const { files } = desk.nodes.get("n1");
  files.put("/srv/shop/app.env", { ...files.get("/srv/shop/app.env"), mode: "0644" });
  return desk;
}

it("what only a newer rollcall would change is a warning in check, as in audit and apply", async () => {
  const desk = await upgraded();
  desk.isMerged = false;
  const unmerged = await desk.apply({ dryRun: true });
  desk.isMerged = true;
  for (const { exit, text } of [await desk.check(), unmerged, await desk.audit(), await desk.apply()]) {
    expect(text).toMatch(/corrected-mode|0644 → 0600 with the role.s next change/);
    expect(exit, text).toBe(0);
  }
});

it("it is drift in check once the role has changed", async () => {
  const desk = await upgraded();
  desk.merge({ "roster/fleet.yaml": "version: 2\ngeneration: 2\n", "host-roles/shop.yaml": role(2) });
  const { exit, text } = await desk.check();
  expect(text).toMatch(/chmod +file:\/srv\/shop\/app\.env/);
  expect(exit).toBe(1);
});
