import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { untilIdle } from "../ssh-trial.ts";

let fleet: ParcelFleet;
const SETTINGS =
  "defaults: { user: ops }\nsecrets: { env: [APP_PASSWORD] }\nrollout: { health_wait: 100ms, health_timeout: 2s }\n";
const on = async (command: string) => (await fleet.canary.exec(command)).stdout;
const rolledBack = { code: 1, text: expect.stringContaining("rolled-back") };

beforeAll(async () => {
  fleet = await ParcelFleet.start("restoration", 1);
  fleet.repository.write({
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 1\nsignatures: off\n${SETTINGS}`,
  });
});
afterAll(() => fleet?.stop());

let version = 0;
function merge(resources: readonly object[], check: string): void {
  version += 1;
  const role = {
    role: "host",
    version: String(version),
    description: "Base.",
    resources,
    health: [check],
  };
  fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
}

it("a wrong value of a secret from the environment is rolled back, and the right one is accepted again", async () => {
  fleet.environment.APP_PASSWORD = "right-password";
  merge(
    [{ type: "file", path: "/etc/password", content: { secret_ref: "env:APP_PASSWORD" } }],
    "grep -q ^r /etc/password",
  );
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  fleet.environment.APP_PASSWORD = "mistyped-password";
  expect(await fleet.run("reconcile")).toMatchObject(rolledBack);
  expect(await on("cat /etc/password; grep -rl mistyped /var/lib/rollcall")).toBe("right-password");
  fleet.environment.APP_PASSWORD = "right-password";
  await fleet.run("rollout", "retry", "role:host");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
});

function mergeRelease(name: string, schema: number): void {
  const unless = `cmp -s /srv/${name} /srv/schema`;
  const resources = [
    { type: "file", path: `/srv/${name}`, content: `${schema}\n` },
    { type: "command", id: "migrate", run: `cp /srv/${name} /srv/schema`, unless },
    { type: "link", path: "/srv/current", target: `/srv/${name}` },
  ];
  merge(resources, "readlink /srv/current | grep -q good");
}

it("a broken release is rolled back if its migration was skipped, and stays if the migration ran", async () => {
  mergeRelease("good", 1);
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  mergeRelease("good-too", 1);
  expect(await fleet.run("apply", "n1")).toMatchObject({ code: 0, text: expect.not.stringMatching(/done run/) });
  mergeRelease("broken", 1);
  expect(await fleet.run("reconcile")).toMatchObject(rolledBack);
  expect(await on("readlink /srv/current")).toBe("/srv/good-too\n");
  mergeRelease("migrated", 2);
  expect((await fleet.run("reconcile")).text).toContain("not rolled back, because `migrate` ran and has no undo");
  expect(await on("readlink /srv/current; cat /srv/schema")).toBe("/srv/migrated\n2\n");
});

it("the next run rolls back a change whose controller was killed during the health check", async () => {
  const configure = (content: string) => merge([{ type: "file", path: "/etc/app", content }], "grep -qx good /etc/app");
  configure("good\n");
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  configure("bad\n");
  const running = fleet.repository.start("/dev/null", "reconcile");
  await running.says(/n1 step 1 of/);
  running.process.kill("SIGKILL");
  await running.ended;
  await untilIdle(fleet.canary);
  expect(await on("cat /etc/app")).toBe("bad\n");
  expect(await fleet.run("reconcile")).toMatchObject(rolledBack);
  expect(await on("cat /etc/app")).toBe("good\n");
});
