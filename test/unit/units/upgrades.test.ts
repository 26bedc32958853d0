import { describe, expect, it } from "vitest";
import { removeFile } from "../../../src/simulation/files/file-operations.ts";
import { role } from "../../support/desired/text-files.ts";
import {
  configs,
  deskWith,
  flat,
  fleetFile,
  nodeFile,
  OLD,
  spoil,
  UNIT,
  versions,
} from "../../support/units/upgrade-desk.ts";
import { upgradeFiles } from "../../support/units/upgrade-files.ts";

describe("a service upgrade", () => {
  // upgrade-rollout/7.command upgrade-rollout/13.complete upgrade-rollout/15.targets upgrade-rollout/15.finalize
  // upgrade-rollout/17.tier-1 upgrade-rollout/19.migration-none upgrade-rollout/3.one-id upgrade-rollout/5.skip-done
  it("rolls out in waves, restarts the service, and is not repeated", async () => {
    const desk = deskWith();
    const plan = await desk.plan();
    expect(plan.text).toContain("waves          n1 → n2 n3 n4");
    expect(plan.text).toContain("1 node before the first gate; api.service restarts");
    expect(plan.text).toContain("rollback       by itself, program and configs (tier 1)");
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(versions(desk)).toBe("v1.5.0 v1.5.0 v1.5.0 v1.5.0");
    expect(await desk.board()).toMatchObject({ exit: 0 });
    for (const node of desk.nodes.values()) node.journal = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect([...desk.nodes.values()].flatMap(({ journal }) => journal)).toEqual([]);
  });

  // upgrade-rollout/13.fail upgrade-rollout/14.health-failed upgrade-rollout/14.rolled-back
  // upgrade-rollout/15.one-try upgrade-rollout/15.undone-after-health upgrade-rollout/18.state
  it("is rolled back on a canary whose service dies, and touches no other node", async () => {
    const desk = deskWith();
    spoil(desk, ["n1"]);
    const run = await desk.reconcile();
    expect([run.exit, run.text]).toEqual([1, expect.stringContaining("unhealthy")]);
    expect(versions(desk)).toBe("v1.4.2 v1.4.2 v1.4.2 v1.4.2");
    expect(await desk.reconcile()).toMatchObject({ exit: 1 });
    expect(versions(desk)).toBe("v1.4.2 v1.4.2 v1.4.2 v1.4.2");
  });

  it("that failed is no longer pending in audit once it is withdrawn or superseded", async () => {
    for (const way of ["withdraw", "successor"]) {
      const desk = deskWith();
      spoil(desk, ["n1"]);
      await desk.reconcile();
      expect((await desk.audit()).document).toMatchObject({ intentional: [{ unit: UNIT }, {}, {}, {}] });
      const withdrawn = [{ parcel: "v1.5.0", reason: "sick", by: "octocat", at: "2026-11-30" }];
      if (way === "withdraw") desk.merge({ "roster/fleet.yaml": fleetFile(3, { withdrawn }) });
      else desk.merge({ "roster/fleet.yaml": fleetFile(3), ...upgradeFiles({ version: "v1.5.1", generation: 3 }) });
      desk.nodes.get("n1")?.crashing.clear();
      expect(await desk.reconcile()).toMatchObject({ exit: 0 });
      expect([way, (await desk.audit()).document.intentional]).toEqual([way, []]);
    }
  });

  // upgrade-rollout/11.one-active upgrade-rollout/19.one-active upgrade-rollout/11.standalone upgrade-rollout/10.one-active
  // upgrade-rollout/3.content-hash
  it("reaches a node that gets the profile later, and is replaced by a newer upgrade", async () => {
    const desk = deskWith();
    desk.merge({ "roster/nodes/n4.yaml": nodeFile("n4", { profiles: [] }) });
    await desk.reconcile();
    expect(versions(desk)).toBe("v1.5.0 v1.5.0 v1.5.0 v1.4.2");
    desk.merge({ "roster/fleet.yaml": fleetFile(3), "roster/nodes/n4.yaml": nodeFile("n4") });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(versions(desk)).toBe("v1.5.0 v1.5.0 v1.5.0 v1.5.0");
    desk.merge({ "roster/fleet.yaml": fleetFile(4), ...upgradeFiles({ version: "v1.5.1", generation: 4 }) });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(versions(desk)).toBe("v1.5.1 v1.5.1 v1.5.1 v1.5.1");
    expect((await desk.board()).text).not.toContain(UNIT);
  });

  it("does not downgrade nodes when the newer upgrade that replaced it is withdrawn", async () => {
    const desk = deskWith();
    await desk.reconcile();
    desk.merge({ "roster/fleet.yaml": fleetFile(3), ...upgradeFiles({ version: "v1.5.1", generation: 3 }) });
    await desk.reconcile();
    const withdrawn = [{ parcel: "v1.5.1", reason: "slow", by: "octocat", at: "2026-11-30" }];
    desk.merge({ "roster/fleet.yaml": fleetFile(4, { withdrawn }) });
    await desk.reconcile();
    expect(versions(desk)).toBe("v1.5.1 v1.5.1 v1.5.1 v1.5.1");
    const { text } = await desk.board();
    expect(flat(text)).toContain("0 of 1 unit applied");
    expect(flat(text)).toContain("parcel:v1.5.1 was applied there after it next: rollcall parcel withdraw v1.5.0");
    const late = await desk.signal("rollback", "parcel:v1.5.1", { reason: "slow" });
    expect(late).toMatchObject({ exit: 2, text: expect.stringContaining("the parcel was withdrawn") });
  });

  // upgrade-rollout/13.rollback upgrade-rollout/17.full-swap upgrade-rollout/17.full-same-path
  // upgrade-rollout/17.full-end upgrade-rollout/17.full-pause upgrade-rollout/21.rollback upgrade-rollout/21.start
  it("stays rolled back until an operator restarts or withdraws it", async () => {
    for (const way of ["start", "withdraw"]) {
      const config = { path: "/etc/api/config.toml", template: "config.toml", overrides: { peers: "99" } };
      const templates = { "config.toml": "peers = {{ vars.peers }}\n" };
      const desk = deskWith({ more: { config_changes: [config] }, templates });
      await desk.reconcile();
      expect(configs(desk)).toBe("peers = 99 peers = 99 peers = 99 peers = 99");
      expect(await desk.signal("rollback", UNIT, { reason: "slow" })).toMatchObject({ exit: 0 });
      const run = await desk.reconcile();
      expect(versions(desk)).toBe("v1.4.2 v1.4.2 v1.4.2 v1.4.2");
      expect(configs(desk)).toBe("peers = 50 peers = 50 peers = 50 peers = 50");
      expect(run.next.join()).toBe(
        'rollcall parcel withdraw v1.5.0 --reason "…" (gives up the parcel; what it has done stays), or rollcall rollout start parcel:v1.5.0 (ends the rollback, and upgrades again)',
      );
      desk.merge({ "roster/fleet.yaml": fleetFile(3) });
      const again = await desk.reconcile();
      expect([again.exit, versions(desk)]).toEqual([1, "v1.4.2 v1.4.2 v1.4.2 v1.4.2"]);
      const board = await desk.board();
      expect([board.exit, board.text]).toEqual([1, expect.stringContaining("rolled back by octocat: slow")]);
      if (way === "start") await desk.signal("start", UNIT);
      else {
        const withdrawn = [{ parcel: "v1.5.0", reason: "slow", by: "octocat", at: "2026-11-30" }];
        desk.merge({ "roster/fleet.yaml": fleetFile(4, { withdrawn }) });
      }
      expect([way, await desk.reconcile()]).toEqual([way, expect.objectContaining({ exit: 0 })]);
      expect(versions(desk)).toBe(way === "start" ? "v1.5.0 v1.5.0 v1.5.0 v1.5.0" : "v1.4.2 v1.4.2 v1.4.2 v1.4.2");
    }
  });

  // upgrade-rollout/1.breaking upgrade-rollout/16.canary-breaking upgrade-rollout/16.canary-first
  // upgrade-rollout/16.canary-pass
  it("with a breaking migration waits after its canary until it is approved", async () => {
    const breaking = {
      state_compatibility: { migration_type: "breaking" },
      recovery_plan: "Restore the snapshot.",
      acknowledge_state_risk: "true",
      strategy: { type: "canary", batch_size: "3" },
    };
    const desk = deskWith({ more: breaking });
    const run = await desk.reconcile();
    expect(run.next[0]).toContain(`rollcall rollout approve-canary ${UNIT}`);
    expect(versions(desk).match(/v1\.5\.0/g)).toHaveLength(1);
    await desk.reconcile();
    expect(versions(desk).match(/v1\.5\.0/g)).toHaveLength(1);
    expect(await desk.signal("approve-canary", UNIT)).toMatchObject({ exit: 0 });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(versions(desk)).toBe("v1.5.0 v1.5.0 v1.5.0 v1.5.0");
  });

  // upgrade-rollout/11.source-version upgrade-rollout/14.skipped
  it("skips and reports nodes that run another source version or lack the service", async () => {
    const desk = deskWith({ more: { source_version: ["v1.4.2"] } });
    desk.nodes.get("n1")?.saying.set("version:api", "v1.3.0");
    const n2 = desk.nodes.get("n2");
    if (n2 !== undefined) removeFile(n2, "/usr/local/bin/api");
    const run = await desk.reconcile();
    expect([run.exit, versions(desk)]).toEqual([1, "v1.4.2 other v1.5.0 v1.5.0"]);
    const board = await desk.board();
    expect([board.exit, board.text.replace(/\s+/g, " ")]).toEqual([1, expect.stringContaining("it runs v1.3.0")]);
    desk.nodes.get("n1")?.saying.set("version:api", "v1.4.2");
    await desk.reconcile();
    expect(versions(desk)).toBe("v1.5.0 other v1.5.0 v1.5.0");
  });

  it("for which no node qualifies exits 1, and audit does not report the nodes as unreachable", async () => {
    const desk = deskWith({ more: { source_version: ["v1.3.0"] } });
    desk.merge({ "host-roles/host.yaml": role("host"), "roster/fleet.yaml": fleetFile(3) });
    const run = await desk.reconcile();
    expect([run.exit, versions(desk)]).toEqual([1, OLD]);
    expect(run.text).toContain("does not qualify");
    expect(await desk.board()).toMatchObject({ exit: 1 });
    const audit = await desk.audit();
    expect([audit.exit, audit.text]).toEqual([1, expect.not.stringContaining("not responding")]);
  });
});
