import { describe, expect, it } from "vitest";
import { unplanned } from "../../../invariants/laws/foresight.ts";
import { DRAIN, installedSite, type ServedSite } from "../../../support/engine/served-site.ts";

const DOWN = { down: { reason: "disk", by: "ann", since: "2026-11-30T00:00:00Z", recheck: "never" } };
const NOTE = { settings: { note: "new" } };
const TWO = { nodes: ["w1", "w2"], keys: { drain: DRAIN } };

const flat = (text: string): string => text.replace(/\s+/g, " ");

async function markDown(site: ServedSite, ...nodes: string[]) {
  site.nodeKeys = Object.fromEntries(nodes.map((node) => [node, DOWN]));
  site.change();
  const plan = await site.desk.plan();
  const answer = await site.reconcile();
  expect(unplanned(plan.document, site.desk.sent)).toEqual([]);
  return answer;
}

describe("the last live node", () => {
  it.each([
    { state: "marked down", lose: (site: ServedSite) => markDown(site, "w2") },
    { state: "unreachable", lose: (site: ServedSite) => (site.desk.faults = [{ node: "w2", fault: "unreachable" }]) },
    { state: "unhealthy", lose: (site: ServedSite) => (site.fails = (_, node) => node === "w2") },
  ])("is changed without a drain if the other is $state, and the plan says so", async ({ lose }) => {
    const site = await installedSite({ web: TWO });
    await lose(site);
    await site.desk.audit();
    site.change({ web: NOTE });
    expect(flat((await site.desk.plan()).text)).toContain("w1 is the last live node of role:web");

    await site.reconcile();
    expect(site.events).not.toContain("out w1");
    expect(site.drained.has("w1")).toBe(false);
  });

  it("gets the change at once if its peer has only now stopped answering", async () => {
    const site = await installedSite({ web: TWO });
    site.desk.faults = [{ node: "w2", fault: "unreachable" }];
    await site.release({ web: NOTE });
    expect([site.events, site.values("web", "note")]).toEqual([[], ["new", undefined]]);
  });

  it("is not said to be changed by the revert of a release that it has rolled back", async () => {
    const site = await installedSite({ web: TWO });
    await site.release({ web: { settings: { db: "1" } } });

    site.nodeKeys = { w2: DOWN };
    site.change({ web: { settings: { db: "5432" } } });
    expect(flat((await site.desk.plan()).text)).not.toContain("changed without a drain");
  });

  it("is still drained if the role has no other node in its stage", async () => {
    const site = await installedSite({ web: { ...TWO, nodes: ["w1"] } });
    await site.release({ web: NOTE });
    expect(site.events).toEqual(["out w1", "in w1"]);
  });

  it("gets a change that may reboot it only if the command names it", async () => {
    const site = await installedSite({ web: { ...TWO, keys: { drain: DRAIN, reboot: "if-needed" } } });
    await markDown(site, "w2");

    const { text } = await site.release({ web: NOTE });
    expect(site.changes, text).toEqual([]);
    expect(flat(text)).toContain("its reboot would leave no live node of role:web");

    await site.desk.apply({ nodes: ["w1"] });
    expect(site.changes).toEqual(["web w1"]);
  });

  it("is rebooted on request", async () => {
    const site = await installedSite({ web: TWO });
    await markDown(site, "w2");
    const { boots } = site.desk.nodes.get("w1");
    await site.desk.restart(null, ["w1"], { reason: "kernel" });
    expect(site.desk.nodes.get("w1").boots).toBe(boots + 1);
  });
});

describe("a drain that breaks the check of the site", () => {
  /** The load balancer cannot use w1, and hides that for as long as w2 serves. */
  async function siteServedByW2(): Promise<ServedSite> {
    const site = await installedSite({ web: { ...TWO, hasService: true } });
    site.fails = (check) => check === "probe site" && site.drained.has("w2");
    return site;
  }

  it("is undone before that node is changed, and the earlier waves are rolled back", async () => {
    const site = await siteServedByW2();
    const { exit, text } = await site.release({ web: NOTE });

    expect([exit, site.values("web", "note"), site.drained.size], text).toEqual([1, [undefined, undefined], 0]);
    expect(flat(text)).toContain("health:probe site of role:lb on lb failed while it was drained");

    expect([(await site.reconcile()).exit, site.events]).toEqual([1, []]);
  });

  it("stops a reboot", async () => {
    const site = await siteServedByW2();
    const { boots } = site.desk.nodes.get("w2");
    const { exit } = await site.desk.restart(null, ["w2"], { reason: "kernel" });
    expect([exit, site.desk.nodes.get("w2").boots, site.drained.size]).toEqual([1, boots, 0]);
  });

  it("passes at a retry once the other node serves again", async () => {
    const site = await siteServedByW2();
    await site.release({ web: NOTE });

    site.fails = () => false;
    await site.desk.signal("retry", "role:web");
    const { exit, text } = await site.reconcile();
    expect([exit, site.values("web", "note")], text).toEqual([0, ["new", "new"]]);
  });

  it("passes after a merge that corrects only the other node", async () => {
    const resources = [{ type: "file", path: "/etc/bind", content: "{{ bind | default('all') }}" }];
    const site = await installedSite({ web: { ...TWO, resources } });
    site.fails = (check) => check === "probe site" && site.drained.has("w2") && site.text("w1", "/etc/bind") !== "all";
    site.nodeKeys = { w1: { vars: { bind: "loopback" } } };
    expect((await site.release({ web: NOTE })).exit).toBe(1);

    site.nodeKeys = {};
    const { exit, text } = await site.release({});
    expect([exit, site.values("web", "note")], text).toEqual([0, ["new", "new"]]);
  });

  it("passes once an operator has given a reason", async () => {
    const site = await siteServedByW2();
    await site.release({ web: NOTE });

    await site.desk.signal("start", "role:web", { reason: "hotfix" });
    const { exit, text } = await site.reconcile();
    expect([exit, site.values("web", "note")], text).toEqual([0, ["new", "new"]]);
  });

  it("is only reported while a port moves in both roles", async () => {
    const site = await installedSite({ web: TWO });
    const lb = { settings: { backend: "8090" }, keys: { rollout: { after: ["role:web"] } } };
    const { exit, text } = await site.release({ web: { settings: { port: "8090" } }, lb });

    expect([exit, site.values("web", "port")], text).toEqual([0, ["8090", "8090"]]);
    expect(flat(text)).toContain("failed while it was drained");
  });

  it("is judged by the next run, if that of a node that is marked down was killed before its reading", async () => {
    const site = await installedSite({ web: TWO });
    const death = new Error("killed");
    site.fails = () => {
      if (site.drained.has("w2")) throw death;
      return false;
    };
    await expect(markDown(site, "w2")).rejects.toBe(death);

    site.fails = (check) => check === "probe site" && site.drained.has("w2");
    site.desk.nowMs += 3_600_000;
    const { exit, text } = await site.reconcile();
    expect([exit, [...site.drained]], text).toEqual([1, []]);

    site.fails = () => false;
    await site.reconcile();
    await site.reconcile();
    expect([site.events, [...site.drained]]).toEqual([[], ["w2"]]);
  });

  it("is undone for a node that is marked down, until the other node serves", async () => {
    const site = await siteServedByW2();
    site.nodeKeys = { w2: DOWN };
    const { exit, text } = await site.release({});
    expect([exit, site.events], text).toEqual([1, ["out w2", "in w2"]]);
    expect(flat(text)).toContain("its drain broke health:probe site of role:lb");

    site.fails = () => false;
    expect([(await site.reconcile()).exit, site.events]).toEqual([0, ["out w2"]]);
  });
});

describe("a node that is marked down", () => {
  it("leaves its load balancer once, and again after a change there", async () => {
    const site = await installedSite({ web: TWO });
    expect([(await markDown(site, "w2")).exit, site.events]).toEqual([0, ["out w2"]]);
    expect([(await site.reconcile()).exit, site.events]).toEqual([0, []]);
    expect([(await site.release({ lb: NOTE })).exit, site.events]).toEqual([0, ["out w2"]]);
  });

  it("is not called applied by the run that only takes it out", async () => {
    const site = await installedSite({ web: TWO });
    site.desk.paint = { ...site.desk.paint, isBrief: true };
    const { text } = await markDown(site, "w2");
    expect(flat(text)).toContain("web on w2: not changed it is marked down, and was taken out of service");
  });

  it("stays in it if no live node would remain", async () => {
    const site = await installedSite({ web: TWO });
    await markDown(site, "w1", "w2");
    expect(site.events).toEqual([]);
  });

  it("holds nothing if its drain fails", async () => {
    const site = await installedSite({ web: TWO });
    const { program } = site.desk.nodes.get("lb");
    site.desk.nodes.get("lb").program = (node, run) =>
      run.includes("take out") ? { exitCode: 1, output: "no socket" } : program(node, run);
    const { exit, text } = await markDown(site, "w2");
    expect([exit, flat(text)]).toEqual([0, expect.stringContaining("may get requests as soon as it returns")]);
  });

  it("returns only once it has what its stage got meanwhile, also in another role", async () => {
    const site = await installedSite({ web: TWO, team: { nodes: ["w1", "w2"] } });
    await markDown(site, "w2");
    await site.release({ team: NOTE, web: NOTE });
    await site.desk.signal("pause", "role:team");

    await markDown(site);
    expect([site.values("web", "note"), site.drained.has("w2")]).toEqual([["new", "new"], true]);
    expect(flat((await site.desk.board()).text)).toContain("out of service since it was marked down");

    await site.desk.signal("resume", "role:team");
    const { exit, text } = await site.reconcile();
    expect([exit, site.values("team", "note"), site.drained.size], text).toEqual([0, ["new", "new"], 0]);
  });

  it("does not fail a good change of a load balancer that forgets it at a restart", async () => {
    const site = await installedSite({ web: TWO, lb: { hasService: true, health: ["probe backends"] } });
    await markDown(site, "w2");

    const balancer = site.desk.nodes.get("lb");
    const { program } = balancer;
    let isOut = false;
    balancer.program = (node, run) => {
      isOut ||= run.includes("take out") && site.settings("lb", "lb").note === "new";
      return program(node, run);
    };
    site.fails = (check) => check === "probe backends" && site.settings("lb", "lb").note === "new" && !isOut;

    const { exit, text } = await site.release({ lb: NOTE });
    expect([exit, site.values("lb", "note"), [...site.drained]], text).toEqual([0, ["new"], ["w2"]]);
  });

  it("goes out again if its return breaks the check of the site, and returns after its repair", async () => {
    const site = await installedSite({ web: TWO });
    await markDown(site, "w2");
    site.fails = (check) => check === "probe site" && !site.drained.has("w2");

    const { exit, text } = await markDown(site);
    expect([exit, site.events], text).toEqual([1, ["in w2", "out w2"]]);
    expect(flat(text)).toContain("its return to service broke health:probe site of role:lb on lb");
    expect(flat((await site.desk.board()).text)).toContain("out of service since it was marked down");

    site.fails = () => false;
    expect([(await site.reconcile()).exit, site.events]).toEqual([0, ["in w2"]]);
  });

  it("stays in service if the check of the site recovers within its health_timeout", async () => {
    const site = await installedSite({ web: TWO });
    await markDown(site, "w2");

    // A reading runs the check ten times.
    let runs = 0;
    site.fails = (check) => check === "probe site" && !site.drained.has("w2") && ++runs <= 25;

    const { exit, text } = await markDown(site);
    expect([exit, site.events], text).toEqual([0, ["in w2"]]);
  });

  it("returns although the check of the site has failed without it too", async () => {
    const site = await installedSite({ web: TWO });
    await markDown(site, "w2");
    site.fails = (check) => check === "probe site";
    expect([(await markDown(site)).exit, site.events]).toEqual([0, ["in w2"]]);
  });

  it("returns at once if it has missed nothing", async () => {
    const site = await installedSite({ web: TWO });
    await markDown(site, "w2");
    expect([(await markDown(site)).exit, site.events]).toEqual([0, ["in w2"]]);
  });
});

describe("a load balancer that forgets its drains whenever it starts", () => {
  /** Returns the instances of the balancer that were checked before they had been told of the drain. */
  async function listGaps(act: (site: ServedSite) => Promise<unknown>): Promise<string[]> {
    const site = await installedSite({ web: TWO, lb: { hasService: true } });
    await markDown(site, "w2");

    const balancer = site.desk.nodes.get("lb");
    const instance = (): string => `${balancer.boots} ${balancer.runtime.get("lb.service")?.invocation}`;
    const first = instance();
    const gaps: string[] = [];
    let told = first;

    const { program } = balancer;
    balancer.program = (node, run) => {
      if (run.includes("take out")) told = instance();
      else if (run.includes("probe") && told !== instance()) gaps.push(instance());
      return program(node, run);
    };

    await act(site);
    expect([instance() === first, told]).toEqual([false, instance()]);
    return gaps;
  }

  const failOn = (failing: string) => (site: ServedSite) => {
    site.fails = (_, node) => node === failing && site.settings("lb", "lb").note === "new";
    return site.release({ lb: NOTE });
  };

  it.each([
    { event: "a change", act: (site: ServedSite) => site.release({ lb: NOTE }) },
    {
      event: "a change that may reboot it",
      act: (site: ServedSite) => site.release({ lb: { ...NOTE, keys: { reboot: "if-needed" } } }),
    },
    { event: "a restart", act: (site: ServedSite) => site.desk.restart("role:lb", [], { reason: "leak" }) },
    { event: "a reboot", act: (site: ServedSite) => site.desk.restart(null, ["lb"], { reason: "kernel" }) },
    { event: "the rollback for its own check", act: failOn("lb") },
    { event: "the rollback for a witness", act: failOn("w1") },
  ])("has a drained node out again before any check that follows $event", async ({ act }) => {
    expect(await listGaps(act)).toEqual([]);
  });
});

describe("two stages with one node each behind one load balancer", () => {
  const stages = [{ name: "early", match: ["class:s"] }, { name: "rest" }];

  const siteWith = (only?: string[]) =>
    installedSite({ web: { nodes: ["s1", "w1"], keys: { drain: { ...DRAIN, only } } } }, { stages });

  it.each([{ only: undefined }, { only: ["class:w"] }])(
    "keep the later one in service when it is marked down, as the earlier may serve another site: only $only",
    async ({ only }) => {
      const site = await siteWith(only);
      await markDown(site, "w1");
      expect(site.events).toEqual([]);

      await site.release({ web: NOTE });
      expect([site.events, site.values("web", "note")]).toEqual([[], ["new", undefined]]);
    },
  );

  it("drain the earlier one when it is marked down", async () => {
    const site = await siteWith();
    await markDown(site, "s1");
    expect(site.events).toEqual(["out s1"]);
  });
});

describe("a load balancer of production that also serves staging", () => {
  const stages = [
    { name: "staging", match: ["class:s"] },
    { name: "production", approval: "manual" },
  ];
  const NEW_DRAIN = { ...NOTE, keys: { drain: { ...DRAIN, out: "take out gently" } } };

  async function release(isApprovedBroken: boolean): Promise<string[]> {
    const site = await installedSite({ web: { ...TWO, nodes: ["s1", "w1", "w2"] } }, { stages });
    const balancer = site.desk.nodes.get("lb");
    const { program } = balancer;
    const commands: string[] = [];
    balancer.program = (node, run) => {
      commands.push(...(/take out.*/.exec(run) ?? []));
      return isApprovedBroken && run.endsWith("take out") ? { exitCode: 1, output: "" } : program(node, run);
    };

    site.change({ web: NEW_DRAIN });
    const plan = await site.desk.plan();
    await site.reconcile();
    expect(unplanned(plan.document, site.desk.sent)).toEqual([]);
    expect(site.values("web", "note")).toEqual(["new", undefined, undefined]);
    return commands;
  }

  it("runs the command that production has approved", async () => {
    expect(await release(false)).toEqual(["take out"]);
  });

  it("runs the new command only if that one fails", async () => {
    expect(await release(true)).toEqual(["take out", "take out gently"]);
  });
});
