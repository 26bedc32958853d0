import { expect, it } from "vitest";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { removeFile } from "../../../../src/simulation/files/file-operations.ts";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

const NAMES = ["compose:shop", "directory:/var/lib/notes"];

async function started(settings = {}) {
  const others = { notes: [{ type: "directory", path: "/var/lib/notes", data: { written_by: [] } }] };
  const fleet = Object.assign(new ShopFleet(), { storage: "a named volume", others }, settings);
  for (const name of ["n1", "n2"]) fleet.add(name, true);
  fleet.merge();
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });

  const having = (node, file) => NAMES.filter((name) => fleet.desk.nodes.get(node).files.get(dataFilePath(name, file)));
  return { fleet, desk: fleet.desk, having };
}

it("backup NODE saves the data of all its roles, also in a freeze, and of no other node", async () => {
  const { desk, having } = await started();
  await desk.freeze("an incident");
  expect(await desk.backUp("n1")).toMatchObject({ exit: 0 });
  expect([having("n1", "saved"), having("n2", "saved")]).toEqual([NAMES, []]);
});

it("a drill of a node leaves out a stack without storage", async () => {
  const { desk, having } = await started({ storage: "no storage" });
  expect(await desk.backUp("n1", true)).toMatchObject({ exit: 0 });
  expect(having("n1", "drilled")).toEqual(["directory:/var/lib/notes"]);
});

it("the backup of a node that does not answer advises the same command", async () => {
  const { desk } = await started();
  desk.faults = [{ node: "n1", fault: "unreachable" }];
  expect((await desk.backUp("n1")).text).toContain("rollcall backup n1");
});

it.each([
  ["shop", "role:shop"],
  ["n11", "n11"],
  ["role:backup", "name only the node"],
])("backup %s is refused, and says %s", async (word, text) => {
  const { desk } = await started();
  const answer = await desk.backUp(word);
  expect([answer.exit, answer.text.replace(/\s+/g, " ")]).toEqual([2, expect.stringContaining(text)]);
});

it("a node of an earlier version has no drift, and learns what may be empty from a backup", async () => {
  const { desk, having } = await started();
  for (const name of NAMES) removeFile(desk.nodes.get("n1"), dataFilePath(name, "may-be-empty"));
  expect((await desk.audit()).text).toContain("2 as declared");
  await desk.apply();
  expect(having("n1", "may-be-empty")).toEqual([]);

  await desk.backUp("n1");
  expect(having("n1", "may-be-empty")).toEqual(NAMES);
});

it.each([{ stack: { holds_data: ["app"] } }, { mounts: ["./pg:/var/lib/postgresql"], stack: { holds_data: [] } }])(
  "a stack may no longer be saved as empty after a change to %j",
  async (settings) => {
    const { fleet, desk, having } = await started();
    expect(having("n1", "may-be-empty")).toEqual(NAMES);
    Object.assign(fleet, settings).merge();
    await desk.reconcile();
    expect(having("n1", "may-be-empty")).toEqual(["directory:/var/lib/notes"]);
  },
);
