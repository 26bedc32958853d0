import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

let fleet: ParcelFleet;
const passwords = async () => (await fleet.canary.exec("cat /etc/db.env /etc/app.env")).stdout.match(/[a-z]+-value/g);

function role(name: string, more: object = {}): string {
  const resources = [{ type: "env", path: `/etc/${name}.env`, vars: { PW: { secret_ref: "env:PW" } } }];
  return JSON.stringify({ role: name, version: "1", description: "Test.", resources, ...more });
}

function rotate(value: string) {
  fleet.environment.PW = value;
  return fleet.run("reconcile");
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("companions", 1);
  const { repository } = fleet;
  const settings = "secrets: { env: [PW] }\nrollout: { health_wait: 100ms, health_timeout: 2s }\n";
  repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml") + settings });
  fleet.change({
    "roster/nodes/n1.yaml": repository.read("roster/nodes/n1.yaml").replace("roles: []", "roles: [db, app]"),
    "host-roles/db.yaml": role("db"),
    "host-roles/app.yaml": role("app", {
      rollout: { after: ["role:db"] },
      health: ["cmp -s /etc/db.env /etc/app.env && ! grep -q wrong /etc/app.env"],
    }),
  });
  expect(await rotate("first-value")).toMatchObject({ code: 0 });
});
afterAll(() => fleet?.stop());

it("one run rotates a password that two roles of a node share", async () => {
  expect(await rotate("second-value")).toMatchObject({
    code: 0,
    text: expect.stringContaining("applied together with role:app"),
  });
  expect(await passwords()).toEqual(["second-value", "second-value"]);
});

it("both roles are rolled back if the check still fails with both changes, and one retry applies both again", async () => {
  expect(await rotate("wrong-value")).toMatchObject({ code: 1, text: expect.stringContaining("rolled-back") });
  expect(await passwords()).toEqual(["second-value", "second-value"]);
  await fleet.run("rollout", "retry", "role:db");
  expect(await rotate("third-value")).toMatchObject({ code: 0 });
  expect(await passwords()).toEqual(["third-value", "third-value"]);
});
