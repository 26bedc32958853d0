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
    "roster/fleet.yaml": "version: 3\ngeneration: 1\n",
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

it("what only a newer rollcall sees is ordinary drift, which starts no rollout", async () => {
  const desk = await upgraded();
  for (const { exit, text } of [await desk.check(), await desk.audit()]) {
    expect(text).toContain("/srv/shop/app.env");
    expect(exit, text).toBe(1);
  }

  await desk.reconcile();
  expect(desk.nodes.get("n1").files.get("/srv/shop/app.env").mode).toBe("0644");
  expect((await desk.apply()).exit).toBe(0);
  expect(desk.nodes.get("n1").files.get("/srv/shop/app.env").mode).toBe("0600");
});
