import { describe, expect, it } from "vitest";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { deskWith, flat, fleetFile, NEW, nodeFile, OLD, UNIT, versions } from "../../support/units/upgrade-desk.ts";
import { runs, upgradeFiles } from "../../support/units/upgrade-files.ts";
import type { FleetDesk } from "../../support/workspace/fleet-desk.ts";

describe("a node in a service upgrade", () => {
  // upgrade-rollout/1.replaced-machine
  it("is upgraded again after its machine is replaced", async () => {
    const desk = deskWith();
    await desk.reconcile();
    const other = debianNode({ name: "another" });
    runs(other);
    desk.nodes.set("n2", other);
    await desk.audit();
    expect((await desk.board()).text).toContain("another machine");
    await desk.reconcile();
    expect(versions(desk)).toBe(NEW);
  });

  it("is not upgraded if it gets the profile after the upgrade was rolled back", async () => {
    const desk = deskWith();
    desk.merge({ "roster/nodes/n4.yaml": nodeFile("n4", { profiles: [] }) });
    await desk.reconcile();
    await desk.signal("rollback", UNIT, { reason: "slow" });
    await desk.reconcile();
    desk.merge({ "roster/fleet.yaml": fleetFile(3), "roster/nodes/n4.yaml": nodeFile("n4") });
    await desk.reconcile();
    expect(versions(desk)).toBe(OLD);
  });

  it("stays upgraded when the result cannot be pushed, and the next run records it without a change", async () => {
    const desk = deskWith();
    desk.afterVisit = () => desk.storeFaults.push({ on: "record", fault: "refused", message: "protected branch" });
    const run = await desk.reconcile();
    expect([run.exit === 0, versions(desk), run.text]).toEqual([
      ...[false, "v1.5.0 v1.4.2 v1.4.2 v1.4.2", expect.stringContaining("changed but not recorded: n1")],
    ]);
    desk.storeFaults.length = 0;
    const n1 = desk.nodes.get("n1");
    if (n1 !== undefined) n1.journal = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect([versions(desk), n1?.journal]).toEqual([NEW, []]);
  });

  it("is not marked unfinished if recording its start failed before any step ran", async () => {
    const desk = deskWith();
    desk.storeFaults.push({ on: "record", fault: "refused", message: "an outage", nth: 1 });
    const run = await desk.reconcile();
    expect([run.exit, versions(desk)]).toEqual([1, "v1.5.0 v1.4.2 v1.4.2 v1.4.2"]);
    expect((await desk.board()).text).not.toContain("unfinished");
  });

  // upgrade-rollout/3.node-type
  it("is not upgraded if it has a different profile", async () => {
    const desk = deskWith();
    const archive = { ...JSON.parse(upgradeFiles()["roster/profiles/api.yaml"] ?? ""), profile: "archive" };
    desk.merge({ "roster/profiles/archive.yaml": JSON.stringify(archive) });
    desk.merge({ "roster/nodes/n4.yaml": nodeFile("n4", { profiles: ["archive"] }) });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(versions(desk)).toBe("v1.5.0 v1.5.0 v1.5.0 v1.4.2");
  });

  // upgrade-rollout/5.heartbeat upgrade-rollout/18.heartbeat upgrade-rollout/7.step-ttl
  it.each(["finishes", "dies"] as const)(
    "holds back the other nodes when its link drops mid-upgrade and its script %s",
    async (orphan) => {
      const desk = deskWith();
      desk.faults = [
        { node: "n1", on: { kind: "change", nth: 0 }, fault: "link-lost", at: { step: 8, operation: 0 }, orphan },
      ];
      const run = await desk.reconcile();
      desk.faults = [];
      expect([run.exit, versions(desk).slice(7)]).toEqual([1, OLD.slice(7)]);
      expect(flat(run.text)).toContain("The result on n1 is unknown");
      desk.nowMs += 14 * 86_400_000;
      expect(await desk.reconcile()).toMatchObject({ exit: 0 });
      expect(versions(desk)).toBe(NEW);
    },
  );

  // upgrade-rollout/8.is-config-written upgrade-rollout/1.config-only upgrade-rollout/4.reload-does upgrade-rollout/4.reload-done
  // upgrade-rollout/8.reload
  it("gets a config-only change without a download, and apply restores the config after drift", async () => {
    const config = "/etc/api/config.toml";
    const only = {
      target_url: undefined,
      target_checksum: undefined,
      config_changes: [{ path: config, template: "config.toml", overrides: { peers: "99" } }],
    };
    const desk = deskWith({
      version: "v1.4.2",
      id: "v1.5.0",
      more: only,
      templates: { "config.toml": "peers = {{ vars.peers }}\n" },
    });
    const n1 = desk.nodes.get("n1");
    if (n1 !== undefined) n1.journal = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    const textOf = () => {
      const entry = n1?.files.get(config);
      return entry?.type === "file" ? new TextDecoder().decode(entry.content.bytes()) : "";
    };
    expect([textOf(), versions(desk)]).toEqual(["peers = 99\n", OLD]);
    const done = n1?.journal?.map(({ operation }) => operation.do) ?? [];
    expect(done).not.toContain("fetch-program");
    expect(done.filter((one) => one === "reload-daemon")).toHaveLength(1);
    if (n1 !== undefined) putFile(n1, config, "peers = 1\n");
    expect((await desk.audit()).exit).toBe(1);
    await desk.apply({ unit: UNIT, nodes: ["n1"] });
    expect(textOf()).toBe("peers = 99\n");
  });
});

describe("downloading an upgrade's binary", () => {
  it("is retried by the next run after a temporary error, without failing the rollout", async () => {
    const desk = deskWith({ more: { strategy: { type: "all_at_once" } } });
    const busy = {
      fault: "effect-fails",
      step: 1,
      operation: 0,
      code: "fetch-later",
      detail: "429",
      done: false,
    } as const;
    desk.faults = ["n2", "n3", "n4"].map((node) => ({ node, ...busy }));
    const run = await desk.reconcile();
    expect([versions(desk), flat(run.text)]).toEqual([
      "v1.5.0 v1.4.2 v1.4.2 v1.4.2",
      expect.stringContaining("not-fetched"),
    ]);
    expect((await desk.status(UNIT)).document).toMatchObject({ status: { standing: "due" } });
    expect((await desk.audit()).document).toMatchObject({ at_work: [] });
    desk.faults = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(versions(desk)).toBe(NEW);
  });

  it("falls back to the controller for a node that has neither curl nor wget", async () => {
    const desk = deskWith();
    for (const node of desk.nodes.values()) node.fetchesNothing = "x86_64";
    expect(flat((await desk.reconcile()).text)).toContain("no-downloader");
    desk.download = async ({ sha256 }) => ({ sha256, size: 0, bytes: () => new Uint8Array() });
    await desk.signal("retry", UNIT);
    expect([await desk.reconcile(), versions(desk)]).toMatchObject([{ exit: 0 }, NEW]);
  });
});

describe("a node that is being upgraded", () => {
  // upgrade-rollout/15.maintenance upgrade-rollout/18.maintenance-heartbeat upgrade-rollout/18.maintenance-drift
  it("is reported by audit as in progress, not as unreachable", async () => {
    const desk = deskWith();
    let during: Awaited<ReturnType<FleetDesk["audit"]>> | null = null;
    desk.afterVisit = async () => {
      const { faults } = desk;
      desk.faults = [{ node: "n1", fault: "unreachable" }];
      during = await desk.audit();
      desk.faults = faults;
    };
    await desk.reconcile();
    expect(during).toMatchObject({ document: { at_work: [{ node: "n1", unit: UNIT }], silence: [] } });
  });

  // upgrade-rollout/18.cleanup
  it("is no longer reported as in progress an hour after its run was killed", async () => {
    const desk = deskWith();
    desk.faults = [{ node: "n1", fault: "controller-killed", at: { step: 5, operation: 0 }, orphan: "dies" }];
    await desk.reconcile().catch(() => undefined);
    desk.faults = [{ node: "n1", fault: "unreachable" }];
    desk.nowMs += 3_600_000;
    expect((await desk.audit()).document).toMatchObject({ at_work: [], silence: [{ node: "n1" }] });
    desk.faults = [];
    await desk.reconcile();
    expect(versions(desk)).toBe(NEW);
    desk.merge({ "roster/fleet.yaml": fleetFile(3) });
  });
});
