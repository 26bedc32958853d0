import { expect, it } from "vitest";
import { keptOrDeclared } from "../../../src/shell/services/kept-validations.ts";
import { ControllerKilled } from "../../../src/simulation/adapters/faults.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { RecurringDesk } from "../../support/units/recurring-desk.ts";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";

const NAMES = ["n1"];

function files(version: number, validate: string, mode = "enforce"): Record<string, string> {
  const resources = [
    { type: "file", path: "/etc/systemd/system/app.service", content: "[Service]\nExecStart=/bin/app\n" },
    { type: "systemd_unit", name: "app.service", state: "started", validate },
  ];
  return fleetFiles(NAMES, version, "", { resources, mode });
}

function withPatch(all: Record<string, string>): Record<string, string> {
  const fleet = { ...JSON.parse(all["roster/fleet.yaml"]), generation: "3", signatures: "off" };
  return {
    ...all,
    "roster/fleet.yaml": JSON.stringify(fleet),
    "parcels/fix/parcel.yaml": JSON.stringify({ id: "fix", kind: "patch", targets: ["all"], restart: "if-needed" }),
    "parcels/fix/registration.yaml": JSON.stringify({
      generation: "3",
      by: "octocat",
      at: "2026-01-01",
      targets: NAMES,
    }),
  };
}

it.each([
  ["the applied version", files(1, "app -t"), [{ unit: { name: "app.service", user: null }, validate: "app -t" }]],
  [
    "a version that is held back",
    files(2, "new -t"),
    [{ unit: { name: "app.service", user: null }, validate: keptOrDeclared({ name: "app.service", user: null }, ":") }],
  ],
  ["an observed role", files(2, "app -t", "observe"), []],
])("a patch gets these services from %s", async (_title, role, expected) => {
  const desk = new FleetDesk(NAMES, files(1, "app -t"));
  await desk.reconcile();
  desk.merge(withPatch(role));
  const { text } = await desk.apply({ unit: "parcel:fix" });
  const operations = desk.sent.flatMap(({ steps }) => steps.flatMap((step) => step.operations));
  expect(operations.find((one) => one.do === "patch-packages")?.restarts, text).toEqual(expected);
  expect(text).not.toContain("role:");
});

it("the plan says that a patch may restart a service", async () => {
  const { text } = await new FleetDesk(NAMES, withPatch(files(1, "app -t"))).plan();
  expect(text).toContain("may restart the declared services that use replaced files");
  expect(text).toContain("may restart app.service");
});

it("the plan says that the rounds of a patch remove packages and may restart services", async () => {
  const steps = { apply: undefined, verify: undefined, rollback: undefined };
  const desk = new RecurringDesk({ manifest: { ...steps, kind: "patch", restart: "if-needed", autoremove: "all" } });
  expect((await desk.plan()).text.replace(/\s+/g, " ")).toContain(
    "installs all updates; removes unneeded packages; may restart services",
  );
});

it("the plan says that a patch removes old kernels", async () => {
  const all = withPatch(files(1, "app -t"));
  const manifest = JSON.stringify({ id: "fix", kind: "patch", targets: ["all"], autoremove: "kernels" });
  const { text } = await new FleetDesk(NAMES, { ...all, "parcels/fix/parcel.yaml": manifest }).plan();
  expect(text.replace(/\s+/g, " ")).toContain("removes old kernels");
});

it.each([
  ["fails for a file that was lost since it began", ["/etc/lost"], 1],
  ["tolerates earlier drift", [], 0],
])("the run after a killed patch %s", async (_title, lost, exit) => {
  const resources = ["/etc/lost", "/etc/edited"].map((path) => ({ type: "file", path, content: "declared" }));
  const all = fleetFiles(NAMES, 1, "", { resources });
  const desk = new FleetDesk(NAMES, all);
  await desk.reconcile();
  const node = desk.nodes.get("n1");
  putFile(node, "/etc/edited", "earlier drift");
  desk.merge(withPatch(all));
  const patch = () => desk.apply({ unit: "parcel:fix" });
  desk.faults = [{ node: "n1", fault: "controller-killed", at: "end", orphan: "dies", on: { kind: "change", nth: 0 } }];
  await expect(patch()).rejects.toBeInstanceOf(ControllerKilled);
  desk.faults = [];
  desk.nowMs += 11 * 60_000;
  for (const path of lost) putFile(node, path, "lost");
  for (const { text, ...result } of [await patch(), await patch()]) {
    const conflicts = new Set(text.replace(/\s+/g, " ").match(/(?<=conflicts-with \S+ file:)\S+/g));
    expect([result.exit, [...conflicts]], text).toEqual([exit, lost]);
  }
});
