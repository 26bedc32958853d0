import { expect, it } from "vitest";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";

async function startFleet(): Promise<MigratingFleet> {
  const fleet = new MigratingFleet();
  fleet.merge();
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  return fleet;
}

it("a release waits after a drill has found damage, its plan warns, and a drill that passes lets it go on", async () => {
  const fleet = await startFleet();
  const { desk } = fleet;
  putFile(desk.nodes.get("n1"), dataFilePath("compose:shop", "damaged"), "1\n");
  putFile(desk.nodes.get("n1"), dataFilePath("compose:shop", "drill-failure"), "1 content is missing\n");
  await desk.audit();

  desk.earlier = desk.files;
  fleet.merge({ tag: "2" });
  expect((await desk.plan()).text.replace(/\s+/g, " ")).toContain("its last backup or drill has failed");
  expect((await desk.reconcile()).text.replace(/\s+/g, " ")).toContain("a drill has found content missing");
  expect(fleet.tagOn("n1")).toBe("1");

  expect(await desk.backUp("role:shop", true)).toMatchObject({ exit: 0 });
  fleet.merge({ tag: "3" });
  await desk.reconcile();
  expect(fleet.tagOn("n1")).toBe("3");
});

it("a node whose failed release has stayed can be backed up, which leaves that release running", async () => {
  const fleet = await startFleet();
  fleet.late.add("2");
  fleet.merge({ tag: "2" });
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 1 });

  expect(await fleet.desk.backUp("role:shop")).toMatchObject({ exit: 0 });
  expect(fleet.desk.nodes.get("n1").files.get(dataFilePath("compose:shop", "saved"))).toBeDefined();
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 1 });
  expect(fleet.tagOn("n1")).toBe("2");
});
