import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "./parcel-fleet.ts";

let fleet: ParcelFleet;

beforeAll(async () => {
  fleet = await ParcelFleet.start("parcel-rollback", 2);
});
afterAll(() => fleet?.stop());

/** A parcel that changes the file `/srv/NAME` and creates `/srv/NAME.new`. */
const stepsOf = (name: string) => ({
  payload: { "undo.sh": `cp -p "$STATE/before/srv/${name}" /srv/${name} && rm -f /srv/${name}.new\n` },
  verify: `grep -qx new /srv/${name}`,
  apply: `echo new | tee /srv/${name} /srv/${name}.new`,
  backup: [`/srv/${name}`, `/srv/${name}.new`],
  rollback: 'sh "$PAYLOAD/undo.sh"',
});

it("restores the files after the run has ended, and refuses a node with an edited file or a lost copy", async () => {
  await fleet.everywhere("echo old >/srv/pool");
  fleet.merge("pool", stepsOf("pool"));
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });

  const state = "/var/lib/rollcall/undo/parcel:pool";
  await fleet.everywhere(`mv ${state}/before/srv/pool /root/copy; rm -rf /var/lib/rollcall-payload/*`);
  expect(await fleet.run("rollback", "parcel:pool")).toEqual({
    code: 1,
    text: expect.stringContaining("no copy of /srv/pool"),
  });

  await fleet.everywhere(`mv /root/copy ${state}/before/srv/pool; echo edit >>/srv/pool.new`);
  await fleet.run("rollout", "retry", "parcel:pool");
  expect((await fleet.run("rollback", "parcel:pool")).text).toContain("/srv/pool.new has changed since apply");
  expect(await fleet.everywhere("cat /srv/pool")).toEqual(["new\n", "new\n"]);

  await fleet.everywhere("echo new >/srv/pool.new");
  await fleet.run("rollout", "retry", "parcel:pool");
  const run = await fleet.run("rollback", "parcel:pool");
  expect([run.code, await fleet.everywhere("cat /srv/pool*")], run.text).toEqual([0, ["old\n", "old\n"]]);
});

it("rolls back the node on which apply failed, and deletes old copies with a later change", async () => {
  const node = fleet.canary;
  await node.exec("touch -d '32 days ago' /var/lib/rollcall/undo/parcel:pool/.record/rolled-back");
  await fleet.everywhere("echo old >/srv/half");
  fleet.merge("half", {
    ...stepsOf("half"),
    apply: "echo half >/srv/half && test -e /srv/never",
    nodes: [node.name],
    targets: [node.name],
  });
  fleet.merge("other", { verify: "test -e /srv/other", apply: "touch /srv/other", rollback: "rm /srv/other" });
  expect((await fleet.run("reconcile")).text).toContain(`rollcall rollback parcel:half ${node.name}`);
  expect((await node.exec("ls /var/lib/rollcall/undo")).stdout).toBe("parcel:half\nparcel:other\n");

  const run = await fleet.run("rollback", "parcel:half", node.name);
  expect([run.code, (await node.exec("cat /srv/half")).stdout], run.text).toEqual([0, "old\n"]);
});
