import { describe, expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

/** Kills the controller before it has the answer to its `nth` change. */
async function killRun(desk: FleetDesk, nth = 0): Promise<void> {
  desk.faults = [
    { node: "n1", fault: "controller-killed", at: "end", orphan: "finishes", on: { kind: "change", nth } },
  ];
  await expect(desk.reconcile()).rejects.toThrow();
  desk.faults = [];
  desk.nowMs += 3_600_000;
}

/** A role without a stack, whose health check passes only for version 1. */
async function startPlainRole() {
  const desk = new FleetDesk(["n1"], {});
  const node = desk.nodes.get("n1");
  const running = (): string => contentText(node.files.get("/etc/site").content);
  for (const version of [2, 3]) node.commands.set(`answers ${version}`, { exitCode: 1, output: "500" });

  const merge = (version: number, { schema = 1, hasExtra = true } = {}): void => {
    const resources = [
      ...(hasExtra ? [{ type: "file", path: "/etc/extra", content: "" }] : []),
      { type: "command", id: "migrate", run: `migrate ${schema}`, creates: `/etc/schema-${schema}` },
      { type: "file", path: "/etc/site", content: `v${version}` },
    ];
    desk.merge({
      ...fleetFiles(["n1"], version, "", { resources, on_release: "remove", health: [`answers ${version}`] }),
      "roster/fleet.yaml": JSON.stringify({ version: "3", generation: String(version), drift: { heal: "true" } }),
    });
  };
  const heal = async (): Promise<void> => {
    await desk.audit();
    await desk.reconcile(true);
  };

  merge(1);
  const first = await desk.reconcile();
  expect(first.exit, first.text).toBe(0);
  return { desk, node, running, merge, heal };
}

describe.each([
  ["migrates", { schema: 2 }],
  ["migrates and removes a file", { schema: 2, hasExtra: false }],
])("version 2 %s", (_name, change) => {
  it.each(["fails", "is killed"])("and %s: after version 3 is rolled back to it, it keeps running", async (end) => {
    const { desk, running, merge, heal } = await startPlainRole();
    merge(2, change);
    await (end === "fails" ? desk.reconcile() : killRun(desk, 1));

    merge(3, change);
    const { text } = await desk.reconcile();
    expect(text).toContain("rolled-back");
    expect(running()).toBe("v2");

    await heal();
    expect(running()).toBe("v2");
    expect((await desk.rollBack("role:web", { dryRun: true })).text).not.toContain("still runs version 1");
    expect(text).not.toContain("rollcall revert");
  });

  it("and fails: no revert is advised, because a command has run", async () => {
    const { desk, merge } = await startPlainRole();
    merge(2, change);

    const { text } = await desk.reconcile();
    expect([text.includes("rollcall revert"), text.includes("corrected release")]).toEqual([false, true]);
  });
});

it("a failed version that removes a file is rolled back, with that file", async () => {
  const { desk, node, running, merge } = await startPlainRole();
  merge(2, { hasExtra: false });

  expect((await desk.reconcile()).text).toContain("rolled-back");
  expect([running(), node.files.get("/etc/extra") !== undefined]).toEqual(["v1", true]);
});

it("a rollback also undoes a harmless change that was killed, and the verified version is then repaired", async () => {
  const { desk, node, running, merge, heal } = await startPlainRole();
  merge(2);
  await killRun(desk);
  merge(3);
  await desk.reconcile();
  expect(running()).toBe("v1");

  putFile(node, "/etc/site", "edited");
  await heal();
  expect(running()).toBe("v1");
});

it("the rollback that a killed release has stored does not start its version after a later one has migrated", async () => {
  const fleet = new MigratingFleet();
  fleet.merge({ stack: {} });
  await fleet.desk.reconcile();
  fleet.merge({ greeting: "killed" });
  await killRun(fleet.desk, 1);
  expect(fleet.desk.nodes.get("n1").undo.get("role:shop")).toHaveLength(1);

  fleet.late.add("2");
  fleet.merge({ tag: "2" });
  await fleet.desk.reconcile();
  expect(fleet.tagOn("n1")).toBe("2");

  fleet.desk.nodes.get("n1").commands.set("greets", { exitCode: 1, output: "500" });
  fleet.merge({ greeting: "fails", role: { health: ["greets"] } });
  expect((await fleet.desk.reconcile()).text).toContain("rolled-back");
  expect(fleet.tagOn("n1")).toBe("2");
});
