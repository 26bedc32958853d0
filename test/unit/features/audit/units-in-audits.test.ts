import { describe, expect, it } from "vitest";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { startUnit } from "../../../../src/simulation/units/unit-operations.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const fleetFiles = (version: number, resources: readonly object[], drift = "heal: true") => ({
  "roster/fleet.yaml": `version: 3\ngeneration: ${version}\ndrift: { ${drift} }\n`,
  "roster/nodes/n1.yaml": "name: n1\nclass: a\naddress: 192.0.2.1\n",
  "host-roles/host.yaml": JSON.stringify({ role: "host", version, description: "Base.", resources }),
});

async function appliedDesk(...words: Parameters<typeof fleetFiles>) {
  const desk = new FleetDesk(["n1"], fleetFiles(...words));
  const { exit, text } = await desk.reconcile();
  expect(exit, text).toBe(0);
  return { desk, node: desk.nodes.get("n1") };
}

it("drift still fails the audit after its repair has failed", async () => {
  const { desk, node } = await appliedDesk(1, [{ type: "file", path: "/etc/x", content: "one" }]);
  putFile(node, "/etc/x", "edited");
  desk.faults = [
    { node: "n1", fault: "effect-fails", step: 0, operation: 0, code: "disk-full", detail: "full", done: false },
  ];
  expect((await desk.apply()).exit).toBe(1);
  desk.faults = [];
  expect(await desk.audit()).toMatchObject({ exit: 1, text: expect.not.stringContaining("not rolled out") });
});

describe("a quadlet", () => {
  const path = "/etc/containers/systemd/api.container";
  const role = (content: string) => [
    { type: "directory", path: "/etc/containers/systemd", parents: true },
    { type: "file", path, content },
    { type: "systemd_unit", name: "api.service", state: "started" },
  ];

  it("that was written without a reload fails the audit, and is restarted by a repair", async () => {
    const { desk, node } = await appliedDesk(1, role("[Container]\n"));
    const { invocation } = node.runtime.get("api.service");
    node.nowMs += 1000;
    putFile(node, path, "[Container]\n");
    expect(await desk.audit()).toMatchObject({ exit: 1, text: expect.stringContaining("source-not-loaded") });
    await desk.reconcile(true);
    expect(node.runtime.get("api.service").invocation).not.toBe(invocation);
    expect((await desk.audit()).exit).toBe(0);
  });

  it("that is declared below its unit, as earlier releases allowed, only gets a warning", async () => {
    const [directory, file, unit] = role("[Container]\n");
    const { document } = await new FleetDesk(["n1"], fleetFiles(1, [directory, unit, file])).check();
    expect(document.outcomes).toMatchObject([{ node: "n1", outcome: "drift" }]);
  });
});

describe("a timer whose service has failed", () => {
  const role = (program: string) => [
    {
      type: "file",
      path: "/etc/systemd/system/backup.service",
      content: `[Service]\nType=oneshot\nExecStart=${program}\n`,
    },
    { type: "file", path: "/etc/systemd/system/backup.timer", content: "[Timer]\nOnCalendar=daily\n" },
    { type: "systemd_unit", name: "backup.timer", state: "started" },
  ];
  const runBackup = (node) => startUnit(node, { name: "backup.service", user: null });
  const detail = "the last run of backup.service failed (exit-code); see journalctl -u backup.service";

  it("is only a warning until as many audits as drift.alert_after have found it", async () => {
    const { desk, node } = await appliedDesk(1, role("/bin/false"), "alert_after: 2");
    runBackup(node);
    expect(await desk.audit()).toMatchObject({ exit: 0, text: expect.stringContaining(detail) });
    expect((await desk.audit()).exit).toBe(1);
  });

  it("fails audits until it has run well, and does not hold up its fix", async () => {
    const { desk, node } = await appliedDesk(1, role("/bin/false"));
    runBackup(node);
    const { exit, document, text } = await desk.audit();
    expect([exit, document.failed_jobs]).toEqual([1, [{ node: "n1", unit: "role:host", detail }]]);
    expect(text.split(detail)).toEqual([
      expect.stringContaining("failed jobs (1)"),
      expect.stringContaining("1 with a failed job"),
    ]);
    expect((await desk.board()).document.units[0].failed_jobs).toEqual([{ node: "n1", detail }]);
    desk.merge(fleetFiles(2, role("/bin/true")));
    expect((await desk.reconcile()).exit).toBe(0);
    expect((await desk.audit()).exit).toBe(1);
    runBackup(node);
    expect((await desk.audit()).exit).toBe(0);
  });

  it("fails ps", async () => {
    const { desk, node } = await appliedDesk(1, role("/bin/false"));
    expect((await desk.ps()).text).not.toContain("backup.service");
    runBackup(node);
    expect(await desk.ps()).toMatchObject({ exit: 1, text: expect.stringMatching(/✗ +backup.service +has failed/) });
  });

  it("does not fail the audit while drift.ignore names the timer", async () => {
    const ignore = 'ignore: [{ host: n1, resource: "systemd_unit:backup.timer", reason: repairs, until: 2026-12-24 }]';
    const { desk, node } = await appliedDesk(1, role("/bin/false"), ignore);
    runBackup(node);
    expect((await desk.audit()).exit).toBe(0);
  });
});

it("a service that files name can be declared stopped, stays so while they change, and starts again", async () => {
  const role = (state: string, content: string) => [
    { type: "file", path: "/etc/systemd/system/site.service", content: "[Service]\nExecStart=/bin/sleep infinity\n" },
    { type: "file", path: "/etc/site.conf", content, restarts: ["site.service"] },
    { type: "systemd_unit", name: "site.service", state },
  ];
  const { desk, node } = await appliedDesk(1, role("started", "one"));

  for (const [index, state] of ["stopped", "stopped", "started"].entries()) {
    desk.merge(fleetFiles(index + 2, role(state, `text ${index}`)));
    expect((await desk.reconcile()).exit).toBe(0);
    expect((await desk.ps()).text).toMatch(state === "started" ? /site.service +active/ : /site.service +inactive/);
    expect(node.files.get("/etc/site.conf").content.bytes()).toEqual(new TextEncoder().encode(`text ${index}`));
    expect((await desk.audit()).exit).toBe(0);
  }
});

it("a rename removes the old file", async () => {
  const site = (name: string) => [{ type: "file", path: `/etc/${name}.conf`, content: "site" }];
  const { desk } = await appliedDesk(1, site("old"));
  desk.merge(fleetFiles(2, site("new")));
  const { exit } = await desk.reconcile();
  expect([exit, [...desk.nodes.values()][0].files.get("/etc/old.conf")]).toEqual([0, undefined]);
});
