import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

let fleet: ParcelFleet;
const LB = "roster/nodes/n2.yaml";
const isOut = async () => (await fleet.nodes[1].exec("test -e /run/out-n1")).code === 0;

/** While /run/broken exists, `out` fails after it has taken effect, and `in` fails before. */
function merge(version: number): void {
  const drain = {
    on: ["role:lb"],
    out: 'touch "/run/out-$NODE"; test ! -e /run/broken',
    in: 'test ! -e /run/broken && rm -f "/run/out-$NODE"',
  };
  const resources = [{ type: "file", path: "/etc/app", content: `${version}\n` }];
  const role = { role: "web", version: String(version), description: "Web.", drain, resources };
  fleet.change({ "host-roles/web.yaml": JSON.stringify(role) });
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("drains", 2);
  const withRole = (path: string, role: string) => fleet.repository.read(path).replace("roles: []", `roles: [${role}]`);
  fleet.repository.write({
    "roster/nodes/n1.yaml": withRole("roster/nodes/n1.yaml", "web"),
    [LB]: withRole(LB, "lb"),
    "host-roles/lb.yaml": JSON.stringify({ role: "lb", version: "1", description: "Balancer.", resources: [] }),
  });
  merge(1);
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
});
afterAll(() => fleet?.stop());

it("a node that a failed drain left out returns to service, even if the load balancer is marked down meanwhile", async () => {
  await fleet.nodes[1].exec("touch /run/broken");
  merge(2);
  expect((await fleet.run("reconcile")).text).toContain("n1 may still be drained on n2");
  const up = fleet.repository.read(LB);
  const beforeMark = Date.now();
  expect(await fleet.run("node", "down", "n2", "--reason", "repair")).toMatchObject({ code: 0 });
  // With an earlier time in the mark, the answer to the run above would count as a recovery.
  expect(Date.parse(parse(fleet.repository.read(LB)).down.since)).toBeGreaterThanOrEqual(beforeMark);
  merge(3);
  await fleet.run("reconcile");
  expect((await fleet.canary.exec("cat /etc/app")).stdout).toBe("3\n");
  expect(await isOut()).toBe(true);
  expect(await fleet.run("board")).toMatchObject({ code: 1, text: expect.stringContaining("out of service") });

  await fleet.nodes[1].exec("rm /run/broken");
  fleet.change({ [LB]: up });
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  expect(await isOut()).toBe(false);
});
