import { describe, expect, it } from "vitest";
import { deskWith, failing, flat, NEW, OLD, spoil, UNIT, versions } from "../../support/units/upgrade-desk.ts";

describe("the reporting of an upgrade", () => {
  // upgrade-rollout/11.target-url upgrade-rollout/3.notes upgrade-rollout/17.tier-2
  it("the plan shows its download URL, its notes and its rollback tier", async () => {
    const more = { state_compatibility: { migration_type: "compatible", notes: "The index is new." } };
    const { text } = await deskWith({ more }).plan();
    expect(flat(text)).toContain("from https://releases.example.org/v1.5.0/api, sha256:");
    expect(text).toContain("The index is new.");
    expect(flat(text)).toContain("the old version reads the new state (tier 2)");
  });

  it("the plan shows the current version, even when the audit also found config drift", async () => {
    const config = { path: "/etc/api/config.toml", template: "config.toml", overrides: { peers: "99" } };
    const templates = { "config.toml": "peers = {{ vars.peers }}\n" };
    const desk = deskWith({ more: { config_changes: [config] }, templates });
    await desk.audit();
    const { units } = (await desk.plan()).document as { units: { groups: { items: object[] }[] }[] };
    const [item] = units[0]?.groups[0]?.items ?? [];
    expect(item).toMatchObject({ reasons: ["program", "config"], params: { from: "v1.4.2", to: "v1.5.0" } });
  });

  // upgrade-rollout/17.tier-3
  it("the plan warns that the old version may not start after a breaking migration", async () => {
    const breaking = {
      state_compatibility: { migration_type: "breaking" },
      recovery_plan: "Restore the snapshot.",
      acknowledge_state_risk: "true",
      strategy: { type: "canary" },
    };
    const { text } = await deskWith({ more: breaking }).plan();
    expect(flat(text)).toContain("the old version may not start on the new state (tier 3)");
  });

  // upgrade-rollout/3.list upgrade-rollout/21.list upgrade-rollout/21.get upgrade-rollout/21.nodes upgrade-rollout/21.created-by
  // upgrade-rollout/11.id upgrade-rollout/11.profile upgrade-rollout/11.binary-name upgrade-rollout/11.target-version
  // upgrade-rollout/11.status upgrade-rollout/11.counters upgrade-rollout/12.belongs upgrade-rollout/12.name
  // upgrade-rollout/12.wave upgrade-rollout/12.status upgrade-rollout/12.unique upgrade-rollout/14.initial
  // upgrade-rollout/14.begun upgrade-rollout/19.hash
  it("rollout get, list and nodes show its profile, version, author and each node's wave and state", async () => {
    const desk = deskWith();
    desk.faults = failing(5, "n2");
    await desk.reconcile();
    const { document } = await desk.get(UNIT);
    const { digest, notes } = document as { digest: string; notes: string[] };
    expect(document).toMatchObject({ id: `${UNIT}@${digest.slice(0, 12)}`, state: "failed", created_by: "octocat" });
    expect(notes[0]).toBe("profile api, api becomes v1.5.0");
    const line = { id: document.id, standing: "failed", targets: 4, applied: 3, failed: 1, waiting: 0 };
    expect((await desk.list()).document).toMatchObject({ rollouts: [line] });
    const nodes = (await desk.rolloutNodes(UNIT)).document.nodes as { node: string; wave: number; state: string }[];
    expect(nodes.map(({ node, wave, state }) => `${node} ${wave} ${state}`)).toEqual([
      ...["n1 1 succeeded", "n2 2 failed", "n3 2 succeeded", "n4 2 succeeded"],
    ]);
  });

  // upgrade-rollout/11.content-hash
  it("the rollout id changes when the manifest's title changes", async () => {
    const idOf = async (more: object) => {
      const desk = deskWith({ more });
      await desk.reconcile();
      return (await desk.get(UNIT)).document.id;
    };
    expect(await idOf({ title: "one" })).not.toBe(await idOf({ title: "two" }));
  });
});

describe("operator commands on an upgrade", () => {
  const rolling = { strategy: { type: "rolling", batch_size: "2", failure_threshold: "0.3" } };

  // upgrade-rollout/13.created upgrade-rollout/13.start
  it.each(["start", "resume"] as const)("start: manual advises start, blames nobody, and obeys %s", async (signal) => {
    const desk = deskWith({ more: { start: "manual" } });
    const run = await desk.reconcile();
    expect([versions(desk), run.next]).toEqual([OLD, [`rollcall rollout start ${UNIT}`]]);
    expect(run.text).not.toContain("paused by");
    await desk.signal(signal, UNIT);
    await desk.reconcile();
    expect(versions(desk)).toBe(NEW);
  });

  // upgrade-rollout/13.pause-signal upgrade-rollout/15.pause upgrade-rollout/21.pause upgrade-rollout/13.resume
  // upgrade-rollout/15.resume upgrade-rollout/21.resume upgrade-rollout/15.long
  it("pause lets the current wave finish, and resume continues from there", async () => {
    const desk = deskWith({ more: rolling });
    desk.afterVisit = () => desk.signal("pause", UNIT, { reason: "too loud" });
    await desk.reconcile();
    expect(versions(desk)).toBe("v1.5.0 v1.5.0 v1.4.2 v1.4.2");
    expect((await desk.status(UNIT)).text).toContain("paused by octocat: too loud");
    expect((await desk.reconcile()).exit).toBe(1);
    await desk.signal("resume", UNIT);
    for (const node of desk.nodes.values()) node.journal = [];
    await desk.reconcile();
    expect(versions(desk)).toBe(NEW);
    expect(desk.nodes.get("n1")?.journal).toEqual([]);
    expect((await desk.list()).document.rollouts).toHaveLength(1);
  });

  // upgrade-rollout/13.cancel-running upgrade-rollout/15.cancel upgrade-rollout/21.cancel upgrade-rollout/13.cancel-paused
  // upgrade-rollout/13.closed
  it("cancel stops a running or paused upgrade, after which resume suggests start", async () => {
    const desk = deskWith({ more: rolling });
    desk.afterVisit = () => desk.signal("cancel", UNIT);
    await desk.reconcile();
    expect(versions(desk)).toBe("v1.5.0 v1.5.0 v1.4.2 v1.4.2");
    const again = await desk.signal("resume", UNIT);
    expect([again.exit, again.text]).toEqual([2, expect.stringContaining(`rollcall rollout start ${UNIT}`)]);
    const paused = deskWith({ more: { start: "manual" } });
    await paused.reconcile();
    expect(await paused.signal("cancel", UNIT)).toMatchObject({ exit: 0, document: { state: "canceled" } });
  });

  it.each([
    ["skip", ["n3"], "v1.5.0 v1.5.0 v1.4.2 v1.5.0"],
    ["rollback", [], "v1.5.0 v1.5.0 v1.4.2 v1.4.2"],
  ] as const)("%s takes effect before the next wave of an active run", async (word, nodes, then) => {
    const desk = deskWith({ more: rolling });
    const { nowMs } = desk;
    desk.afterVisit = async () => {
      await desk.signal(word, UNIT, { reason: "too loud", nodes: [...nodes] });
      // The clock stays within the minute during which a run does not poll for signals.
      desk.nowMs = nowMs;
    };
    await desk.reconcile();
    expect(versions(desk)).toBe(then);
  });

  // upgrade-rollout/13.pause-threshold upgrade-rollout/16.rolling-choice upgrade-rollout/12.id upgrade-rollout/12.attempts
  // upgrade-rollout/21.retry upgrade-rollout/15.force
  it.each(["retry", "skip", "force"] as const)(
    "%s continues an upgrade that stopped at its failure threshold",
    async (way) => {
      const desk = deskWith({ more: rolling });
      desk.faults = failing(5, "n1");
      const run = await desk.reconcile();
      desk.faults = [];
      expect([run.exit, versions(desk)]).toEqual([1, "v1.4.2 v1.5.0 v1.4.2 v1.4.2"]);
      const status = await desk.status(UNIT);
      expect(status.text).toContain(`rollcall rollout ${way} ${UNIT}`);
      expect(await desk.signal(way, UNIT, { reason: "tonight", nodes: way === "force" ? [] : ["n1"] })).toMatchObject({
        exit: 0,
      });
      await desk.reconcile();
      expect([way, versions(desk)]).toEqual([way, way === "retry" ? NEW : "v1.4.2 v1.5.0 v1.5.0 v1.5.0"]);
      if (way !== "retry") expect((await desk.status(UNIT)).text).toContain("tonight");
    },
  );
});

describe("the upgrade strategy", () => {
  // upgrade-rollout/16.rolling-batch upgrade-rollout/15.per-wave
  it("rolling upgrades batch_size nodes in parallel, and waits for them before the next batch", async () => {
    const desk = deskWith({ more: { strategy: { type: "rolling", batch_size: "2" } } });
    desk.faults = [{ node: "n1", fault: "late", turns: 200 }];
    await desk.reconcile();
    const order = desk.seen.flatMap((event) =>
      event.kind === "wave" ? [event.nodes.join(" ")] : event.kind === "finished" ? [event.node] : [],
    );
    expect(order.slice(-6)).toEqual(["n1 n2", "n2", "n1", "n3 n4", "n3", "n4"]);
  });

  // upgrade-rollout/16.canary-wait
  it("canary doubles the health wait for the first node", async () => {
    const desk = deskWith({ more: { strategy: { type: "canary", batch_size: "3", health_wait: "10s" } } });
    for (const node of desk.nodes.values()) node.journal = [];
    await desk.reconcile();
    const waits = [...desk.nodes.values()].flatMap(({ journal }) =>
      (journal ?? []).flatMap(({ operation }) => (operation.do === "watch-service" ? [operation.waitMs] : [])),
    );
    expect(waits.sort((a, b) => b - a)).toEqual([20_000, 10_000, 10_000, 10_000]);
  });

  // upgrade-rollout/16.all-one-wave upgrade-rollout/16.all-force upgrade-rollout/16.all-skip
  it("all_at_once uses one wave, and honours force_continue and skip_validation", async () => {
    const strategy = { type: "all_at_once", force_continue: "true", skip_validation: "true" };
    const desk = deskWith({ more: { strategy } });
    desk.faults = failing(5, "n1", "n2");
    for (const node of desk.nodes.values()) node.journal = [];
    const { next } = await desk.reconcile();
    // The hint suggests a rollback, because a withdrawal would leave the new version on the nodes.
    expect(next.join()).toBe(
      `rollcall rollout retry ${UNIT} (if the change is not at fault), or rollcall rollback ${UNIT} (undoes the upgrade)`,
    );
    expect((await desk.get(UNIT)).document.waves).toEqual([["n1", "n2", "n3", "n4"]]);
    expect(versions(desk)).toBe("v1.4.2 v1.4.2 v1.5.0 v1.5.0");
    const watched = desk.nodes.get("n4")?.journal?.find(({ operation }) => operation.do === "watch-service");
    expect(watched?.operation).toMatchObject({ application: null, sync: null, waitMs: 3000 });
    expect(flat((await desk.board()).text)).toContain('OVERRIDE health: "skip_validation: its health is not checked"');
  });

  it("all_at_once with skip_validation still detects a service that exits immediately", async () => {
    const desk = deskWith({ more: { strategy: { type: "all_at_once", skip_validation: "true" } } });
    spoil(desk, ["n1"]);
    await desk.reconcile();
    expect(versions(desk)).toBe("v1.4.2 v1.5.0 v1.5.0 v1.5.0");
  });
});
