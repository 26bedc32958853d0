import { describe, expect, it } from "vitest";
import { SAMPLE_RUNS } from "../../../../src/model/node/node-query.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { DRAIN, installedSite, type ServedSite, WEB } from "../../../support/engine/served-site.ts";
import { killed } from "./reconcile-world.ts";

const AFTER_DB = { rollout: { after: ["role:db"] } };
const DRAINED = { drain: DRAIN, rollout: { max_unavailable: 1 } };
const LOOPBACK = { db: { settings: { bind: "loopback" } } };
const NOTE = { settings: { note: "new" } };
const MIGRATION = { type: "command", run: "migrate", creates: "/var/migrated" };
const ROTATING = { db: { hasPassword: true }, web: { hasPassword: true, keys: AFTER_DB } };
const APPROVAL = [
  { name: "first", match: ["class:d"] },
  { name: "rest", approval: "manual" },
];
const MANY = Array.from({ length: 8 }, (_, index) => `w${index + 1}`);

const flat = (text: string): string => text.replace(/\s+/g, " ");
const results = ({ document }) => [...new Set(document.witnesses.map(({ result }) => result))];
const isWhole = (site: ServedSite): boolean => site.listPassing().length === site.listChecks().length;

/** Lets the web nodes fail for this long on their own clocks, once the database has the note. */
function slowClients(site: ServedSite, ms: number): void {
  const since = new Map<string, number>();
  site.fails = (check, node) => {
    if (check !== "probe db" || site.settings("db", "db").note === undefined) return false;
    const { nowMs } = site.desk.nodes.get(node);
    if (!since.has(node)) since.set(node, nowMs);
    return nowMs - since.get(node) < ms;
  };
}

function crashClients(site: ServedSite): void {
  for (const name of WEB) {
    const { runtime } = site.desk.nodes.get(name);
    runtime.set("web.service", {
      ...runtime.get("web.service"),
      activeState: "failed",
      subState: "failed",
      result: "exit-code",
    });
  }
}

/** The simulation lets a minute pass between two requests, and a node gets three before its wait ends. */
const BEFORE_WAIT_MS = 120_000;

describe("a change that breaks a check elsewhere is rolled back", () => {
  it.each([
    { story: "the database binds to loopback", change: LOOPBACK, changes: ["db db"] },
    {
      story: "the same, and the client is due too",
      site: { web: { keys: AFTER_DB } },
      change: { ...LOOPBACK, web: NOTE },
      changes: ["db db", "web w1", "web w2", "web w3"],
    },
    { story: "only the site has a check", site: { web: { health: [] } }, change: LOOPBACK, changes: ["db db"] },
    {
      story: "a drained node is broken only for its balancer",
      site: { web: { keys: DRAINED }, lb: { health: ["probe backends"] } },
      change: { web: { settings: { port: "8090" } } },
      changes: ["web w1"],
    },
    {
      story: "a port moves, and the balancer is forgotten",
      site: { web: { keys: DRAINED } },
      change: { web: { settings: { port: "8090" } } },
      changes: ["web w1", "web w2"],
    },
    {
      story: "a firewall cuts off one of eight clients",
      site: { web: { nodes: MANY }, firewall: { nodes: ["db"] } },
      change: { firewall: { settings: { blocks: "w7" } } },
      changes: ["firewall db"],
    },
    {
      story: "the first install of a firewall cuts off a client",
      change: { firewall: { nodes: ["db"], settings: { blocks: "w2" } } },
      changes: ["firewall db"],
    },
    {
      story: "the change of one member breaks its peers",
      site: { web: { health: ["probe peers"] } },
      change: { web: { settings: { protocol: "noisy" } } },
      changes: ["web w1"],
    },
    { story: "a port moves in two commits", change: { db: { settings: { port: "6432" } } }, changes: ["db db"] },
  ])("$story", async ({ site: roles, change, changes }) => {
    const site = await installedSite(roles);
    const snapshot = () =>
      Object.keys(change).flatMap((role) => [...site.desk.nodes.keys()].map((node) => site.settings(role, node)));
    const before = snapshot();
    const answer = await site.release(change);

    expect(answer.exit, answer.text).toBe(1);
    expect(site.changes).toEqual(changes);
    expect(snapshot()).toEqual(before);
    expect([isWhole(site), site.drained.size, results(answer)]).toEqual([true, 0, ["recovered"]]);
    const cause = /it broke health:probe \w+ of role:\w+ on .*(: connection refused| once another node was drained)/;
    expect(flat(answer.text)).toMatch(cause);

    expect((await site.reconcile()).exit).toBe(1);
    expect(site.changes.filter((entry) => entry.startsWith(Object.keys(change)[0]))).toEqual([]);
  });

  it("on a node that is its own balancer, whose check fails during every drain", async () => {
    const site = await installedSite({ web: { nodes: ["lb"] } });
    const good = await site.release({ web: { ...NOTE, keys: { drain: DRAIN } } });
    expect(good.exit, good.text).toBe(0);

    const { exit } = await site.release({ web: { settings: { port: "8090" } } });
    expect([exit, ...site.values("web", "port"), isWhole(site)]).toEqual([1, "8080", true]);
  });

  it("although it failed once just before the visit to its node", async () => {
    const site = await installedSite({ firewall: { nodes: ["lb"] } });
    let runs = 0;
    site.fails = (check) => check === "probe site" && (runs++ === 0 || "blocks" in site.settings("firewall", "lb"));
    const { exit, text } = await site.release({ firewall: { settings: { blocks: "all" } } });
    expect([exit, isWhole(site)], text).toEqual([1, true]);
  });

  it("newest wave first, and each node is drained for it", async () => {
    const site = await installedSite({ web: { keys: DRAINED } });
    await site.release({ web: { settings: { port: "8090" } } });
    expect(site.events.slice(6).join(", ")).toBe("out w2, in w2, out w1, in w1");
  });

  it("the result names health_timeout if the clients only need longer", async () => {
    const site = await installedSite();
    slowClients(site, BEFORE_WAIT_MS + 300_000);
    const { exit, text } = await site.release({ db: NOTE });
    expect([exit, site.values("db", "note")]).toEqual([1, [undefined]]);
    expect(flat(text)).toContain("for longer than its health_timeout of 60s");
  });

  it("a check that a third party breaks is not blamed on unrelated rollouts", async () => {
    const site = await installedSite({ motd: { nodes: ["lb"] } });
    site.desk.afterVisit = () => {
      site.fails = (check) => check === "probe db";
    };
    const answer = await site.release({ db: NOTE, motd: NOTE });

    expect([answer.exit, ...site.values("db", "note"), ...site.values("motd", "note")]).toEqual([1, undefined, "new"]);
    expect(flat((await site.desk.status("role:db")).text)).toContain("so the change may not be the cause");
    expect(results(answer)).toEqual(["failing"]);
  });

  it("a check that this run has installed counts for the roles that follow", async () => {
    const site = await installedSite({ web: { health: [] }, lb: { health: [] } });
    const firewall = { nodes: ["db"], settings: { blocks: "w2" }, keys: { rollout: { after: ["role:web"] } } };
    const { exit } = await site.release({ web: { health: ["probe db"] }, firewall });
    expect([exit, ...site.values("firewall", "blocks")]).toEqual([1, undefined]);
  });

  it("peers stand in for a witness that was already unhealthy", async () => {
    const site = await installedSite({ lb: { health: [] } }, { rollout: { parallel: 1 } });
    site.fails = (_, node) => node === "w1";
    expect((await site.release(LOOPBACK)).exit).toBe(1);
    expect(site.values("db", "bind")).toEqual(["all"]);
  });

  it("the check of the version that a node runs counts, and the advice is to promote its cure", async () => {
    const site = await installedSite({ lb: { health: [] } }, { stages: APPROVAL });
    const web = { settings: { db: "6432" }, health: ["probe db", "probe other"] };
    const answer = await site.release({ db: { settings: { port: "6432" } }, web: { ...web, health: ["probe other"] } });
    expect([answer.exit, ...site.values("db", "port")]).toEqual([1, "5432"]);
    expect(flat(answer.text)).toContain('rollcall rollout promote role:web --reason "…"');

    await site.desk.signal("promote", "role:web", { reason: "it follows the database" });
    const status = flat((await site.desk.board()).text);
    expect(status).toContain("rollcall rollout retry role:db");
    expect(status).not.toMatch(/is not promoted|promote role:web/);

    await site.desk.signal("retry", "role:db");
    expect((await site.reconcile()).exit).toBe(0);
    expect(site.values("web", "db")).toEqual(["6432", "6432", "6432"]);
  });

  it("a freeze that holds the cure brings the verdict", async () => {
    const site = await installedSite({ web: { keys: AFTER_DB } });
    await site.desk.freeze("sale", { except: ["role:db"] });
    const { exit } = await site.release({ db: { settings: { port: "6432" } }, web: { settings: { db: "6432" } } });
    expect([exit, site.changes, isWhole(site)]).toEqual([1, ["db db"], true]);
  });
});

describe("a change that breaks a check and has no rollback stays, and fails", () => {
  it("it has run a migration", async () => {
    const site = await installedSite({ web: { keys: AFTER_DB } });
    const { exit, text } = await site.release({ db: { ...LOOPBACK.db, resources: [MIGRATION] }, web: {} });
    expect([exit, ...site.values("db", "bind")]).toEqual([1, "loopback"]);
    expect(flat(text)).toContain("not rolled back, because role:db on db has no automatic rollback");
    expect((await site.desk.board()).exit).toBe(1);
  });

  it("it revokes access", async () => {
    const sudoers = (content: string) => [{ type: "file", path: "/etc/sudoers.d/team", mode: "0440", content }];
    const site = await installedSite({
      db: { resources: [{ type: "directory", path: "/etc/sudoers.d" }, ...sudoers("ann ALL=(ALL) ALL\n")] },
    });
    const { text } = await site.release({
      db: { ...LOOPBACK.db, resources: [{ type: "directory", path: "/etc/sudoers.d" }, ...sudoers("\n")] },
    });
    expect(flat(text)).toContain("has no rollback: it revokes access");
    expect(site.text("db", "/etc/sudoers.d/team")).toBe("\n");
  });

  it("it repairs a fix that was made by hand", async () => {
    const site = await installedSite({}, { drift: { heal: true } });
    await site.release(LOOPBACK);
    await site.desk.signal("start", "role:db", { reason: "on purpose" });
    await site.reconcile();
    putFile(site.desk.nodes.get("db"), "/etc/db.json", JSON.stringify({ port: "5432", bind: "all" }));
    await site.desk.audit();

    const { exit, text } = await site.reconcile();
    expect([exit, ...site.values("db", "bind")]).toEqual([1, "loopback"]);
    expect(flat(text)).toContain("it repairs what was changed on the node");
  });

  it("a reboot stops at the first node after which a check fails", async () => {
    const site = await installedSite();
    site.fails = (check) => check === "probe site" && site.desk.nodes.get("w1").boots > boots;
    const { boots } = site.desk.nodes.get("w1");
    const { exit, text } = await site.desk.restart(null, WEB, { reason: "kernel" });
    expect([exit, ...WEB.map((node) => site.desk.nodes.get(node).boots - boots)], text).toEqual([1, 1, 0, 0]);
    expect(flat(text)).toContain("it broke health:probe site of role:lb on lb");
  });

  it("retry is refused while the check fails, and reaches no further node", async () => {
    const site = await installedSite({ lb: { health: ["probe backends"] } });
    await site.release({ web: { settings: { port: "8090" }, resources: [MIGRATION] } });
    await site.desk.signal("retry", "role:web");

    const { exit, text } = await site.reconcile();
    expect([exit, ...site.values("web", "port")]).toEqual([1, "8090", "8080", "8080"]);
    expect(flat(text)).toContain("health:probe backends of role:lb on lb still fails");
  });
});

describe("a fix for another node than the one that failed", () => {
  /** Returns a site on which a new limit has failed on w1, because of a value of w3. */
  async function failedSite(more: readonly object[] = []) {
    const resources = [{ type: "file", path: "/etc/limit", content: "{{ limit }} {{ bind }}" }];
    const site = await installedSite({ web: { resources } }, { vars: { limit: "old", bind: "loopback" } });
    site.fails = (check) =>
      check === "probe site" && site.text("w1", "/etc/limit").startsWith("new") && site.nodeKeys.w3 === undefined;
    site.fleet = { vars: { limit: "new", bind: "loopback" } };

    const { exit, text } = await site.release(more.length > 0 ? { web: { resources: [...resources, ...more] } } : {});
    expect(exit, text).toBe(1);
    return { site, text };
  }

  it("is advised, and applied without a retry", async () => {
    const { site, text } = await failedSite();
    expect(flat(text)).toContain("or merge a fix or a revert");
    expect([(await site.release({})).exit, site.changes]).toEqual([1, []]);

    site.nodeKeys.w3 = { vars: { bind: "all" } };
    const fixed = await site.release({});
    expect(fixed.exit, fixed.text).toBe(0);
    expect(WEB.map((node) => site.text(node, "/etc/limit"))).toEqual(["new loopback", "new loopback", "new all"]);
  });

  it("does not spread a change that has stayed on the failed node", async () => {
    const { site } = await failedSite([MIGRATION]);
    site.nodeKeys.w2 = { vars: { bind: "all" } };
    expect([(await site.release({})).exit, site.changes]).toEqual([1, []]);
  });
});

describe("a good change passes", () => {
  it("the clients need a few seconds after a restart of the database", async () => {
    const site = await installedSite();
    slowClients(site, BEFORE_WAIT_MS + 5000);
    const answer = await site.release({ db: NOTE });
    expect([answer.exit, results(answer)], answer.text).toEqual([0, []]);
  });

  it("clients that have died are started once", async () => {
    const site = await installedSite({ web: { hasService: true } });
    site.desk.afterVisit = () => crashClients(site);
    const { exit, text } = await site.release({ db: NOTE });
    expect([exit, isWhole(site), ...site.values("db", "note")], text).toEqual([0, true, "new"]);
  });

  it("the same after a reboot of the database", async () => {
    const site = await installedSite({ web: { hasService: true } });
    site.desk.afterVisit = () => crashClients(site);
    const { exit, text } = await site.desk.restart(null, ["db"], { reason: "kernel" });
    expect([exit, isWhole(site)], text).toEqual([0, true]);
  });

  it("one commit moves a port in both roles, and the result says how long the check failed", async () => {
    const site = await installedSite({ web: { keys: AFTER_DB }, motd: { nodes: ["lb"] } });
    const answer = await site.release({
      db: { settings: { port: "6432" } },
      motd: NOTE,
      web: { settings: { db: "6432" } },
    });

    expect([answer.exit, results(answer)], answer.text).toEqual([0, ["cured"]]);
    expect(site.changes).toEqual(["db db", "web w1", "web w2", "web w3", "motd lb"]);
    expect(flat(answer.text)).toMatch(/failed for about \d+s, until the change of role:web/);
  });

  it("a port moves together with its balancer", async () => {
    const site = await installedSite({ web: { keys: DRAINED }, lb: { keys: { rollout: { after: ["role:web"] } } } });
    const { exit, text } = await site.release({
      web: { settings: { port: "8090" } },
      lb: { settings: { backend: "8090" } },
    });
    expect([exit, isWhole(site)], text).toEqual([0, true]);
  });

  it("a password is rotated, and only the site has a check", async () => {
    const site = await installedSite({ ...ROTATING, web: { ...ROTATING.web, health: [] } });
    site.desk.secrets = { "env:PW": "second-password" };
    await site.desk.audit();
    const answer = await site.reconcile();
    expect([answer.exit, isWhole(site), results(answer)], answer.text).toEqual([0, true, ["cured"]]);
  });

  it("a leaked password is replaced on request, although its clients cannot follow", async () => {
    const site = await installedSite(ROTATING);
    await site.desk.signal("pause", "role:web");
    site.desk.secrets = { "env:PW": "second-password" };
    await site.desk.audit();
    expect(await site.desk.signal("start", "role:db", { reason: "leaked" })).toMatchObject({ exit: 0 });

    const answer = await site.reconcile();
    expect(site.text("db", "/etc/db.env"), answer.text).toContain("second-password");
    expect(results(answer)).toEqual(["failing"]);
  });

  it("the cure waits for the role that it comes after", async () => {
    const keys = { rollout: { after: ["role:db", "role:schema"] } };
    const site = await installedSite({ web: { keys }, schema: { nodes: ["lb"] } });
    await site.release({ db: { settings: { port: "6432" } }, schema: NOTE, web: { settings: { db: "6432" } } });
    expect(site.changes).toEqual(["db db", "schema lb", "web w1", "web w2", "web w3"]);
  });

  it("the client is removed with the change that breaks it", async () => {
    const site = await installedSite({ lb: { health: [] } });
    const { exit, text } = await site.release({ ...LOOPBACK, web: { nodes: [] } });
    expect([exit, ...site.values("db", "bind")], text).toEqual([0, "loopback"]);
  });

  it("the same pull request changes the check", async () => {
    const site = await installedSite({ lb: { health: [] } });
    const { exit, text } = await site.release({ ...LOOPBACK, web: { health: ["probe other"] } });
    expect([exit, ...site.values("db", "bind")], text).toEqual([0, "loopback"]);
  });

  it("start with a reason lets a rollout break the check, and start without one does not", async () => {
    const site = await installedSite();
    const { text } = await site.release(LOOPBACK);
    expect(flat(text)).toContain('rollcall rollout start role:db --reason "…"');

    await site.desk.signal("start", "role:db");
    expect((await site.reconcile()).exit).toBe(1);
    await site.desk.signal("start", "role:db", { reason: "the clients move next" });
    await site.reconcile();
    expect(site.values("db", "bind")).toEqual(["loopback"]);
  });

  it("that reason does not cover another value of a variable, although the rollout is unfinished", async () => {
    const db = { nodes: ["db", "lb"], resources: [{ type: "file", path: "/etc/limit", content: "{{ limit }}" }] };
    const site = await installedSite({ db, lb: { health: [] } }, { stages: APPROVAL, vars: { limit: "good" } });
    site.fails = () => site.text("db", "/etc/limit").startsWith("bad");
    const setLimit = (limit: string) => {
      site.fleet = { ...site.fleet, vars: { limit } };
      return site.release({});
    };

    await setLimit("bad");
    await site.desk.signal("start", "role:db", { reason: "the clients move next" });
    await site.reconcile();
    expect(site.text("db", "/etc/limit")).toBe("bad");

    await setLimit("better");
    const { exit, text } = await setLimit("bad again");
    expect([exit, site.text("db", "/etc/limit")], text).toEqual([1, "better"]);
  });

  it.each([
    { story: "was failing before", prepare: (site: ServedSite) => (site.fails = (check) => check === "probe db") },
    {
      story: "is on a node that does not answer",
      prepare: (site: ServedSite) => (site.desk.faults = WEB.map((node) => ({ node, fault: "unreachable" }))),
    },
    {
      story: "is under drift.ignore",
      prepare: (site: ServedSite) =>
        (site.fleet = {
          drift: {
            ignore: WEB.map((host) => ({ host, resource: "health:probe db", reason: "flaky", until: "2026-12-20" })),
          },
        }),
    },
  ])("the check $story", async ({ prepare }) => {
    const site = await installedSite({ lb: { health: [] } });
    prepare(site);
    const { text } = await site.release(LOOPBACK);
    expect(site.values("db", "bind"), text).toEqual(["loopback"]);
  });

  it("a check that fails before and after a change is named, because it has guarded nothing", async () => {
    const site = await installedSite();
    site.fails = (check) => check === "probe site";
    const answer = await site.release({ db: NOTE });
    expect([answer.exit, results(answer)], answer.text).toEqual([0, ["failing"]]);
    expect(answer.text).toContain("Failing now: health:probe site of role:lb on lb");
  });

  it("a rebuilt node gets its roles", async () => {
    const site = await installedSite();
    const machine = debianNode({ name: "w2-rebuilt" });
    site.attach("w2", machine);
    site.desk.nodes.set("w2", machine);
    await site.desk.audit();
    expect([(await site.reconcile()).exit, isWhole(site)]).toEqual([0, true]);
  });
});

describe("a run that cannot read its witnesses", () => {
  it.each([0, 1, 2])("is killed at request %i after the change, and the next one rolls back", async (later) => {
    const site = await installedSite();
    site.change(LOOPBACK);
    let requests = 0;
    site.fails = (_, node) => {
      if (node === "lb" && site.values("db", "bind")[0] === "loopback" && requests++ === later)
        throw new Error("killed");
      return false;
    };
    await site.reconcile().catch(() => {});
    site.fails = () => false;

    site.desk.nowMs += 3_600_000;
    expect([(await site.reconcile()).exit, ...site.values("db", "bind")]).toEqual([1, "all"]);
  });

  it("is killed after it has pushed during a long wave, and the next one still judges that wave", async () => {
    const site = await installedSite({ firewall: { nodes: ["db", "lb"] } });
    site.change({ firewall: { settings: { blocks: "w2" } } });
    site.desk.afterVisit = () => {
      site.desk.nowMs += 120_000;
      site.fails = (_, node) => {
        if (node === "w1") throw new Error("killed");
        return false;
      };
    };
    await site.reconcile().catch(() => {});
    site.fails = () => false;

    site.desk.nowMs += 3_600_000;
    expect([(await site.reconcile()).exit, ...site.values("firewall", "blocks")]).toEqual([1, undefined, undefined]);
  });

  it("is killed during the cure, and the next one is not green", async () => {
    const site = await installedSite({ web: { keys: AFTER_DB } });
    site.change({ ...LOOPBACK, web: NOTE });
    site.desk.faults = [
      { node: "w1", fault: "controller-killed", at: "end", orphan: "finishes", on: { kind: "change" } },
    ];
    await killed(site.reconcile());
    site.desk.faults = [];

    site.desk.nowMs += 3_600_000;
    expect((await site.reconcile()).exit).toBe(1);
  });

  it.each([
    ["does not cure it, and fails", NOTE, 1],
    ["cures it, and passes", { settings: { bind: "all", note: "new" } }, 0],
  ])("is killed after the change, and a later version %s", async (_name, next, exit) => {
    const site = await installedSite();
    site.change(LOOPBACK);
    site.fails = (_, node) => {
      if (node === "lb" && site.values("db", "bind")[0] === "loopback") throw new Error("killed");
      return false;
    };
    await site.reconcile().catch(() => {});
    site.fails = () => false;

    site.desk.nowMs += 3_600_000;
    expect([(await site.release({ db: next })).exit, isWhole(site)]).toEqual([exit, true]);
  });

  it("is not green without a role's only witness, and the next one asks that node again", async () => {
    const site = await installedSite({ web: { health: [] } });
    site.desk.faults = [{ node: "lb", fault: "unreachable" }];
    const unguarded = await site.release({ db: NOTE });
    expect([unguarded.exit, ...site.values("db", "note")]).toEqual([4, "new"]);
    expect(flat(unguarded.text)).toContain("its health checks cannot guard the change of role:db");

    site.desk.faults = [];
    expect([(await site.release(LOOPBACK)).exit, ...site.values("db", "bind")]).toEqual([1, "all"]);
  });

  it("does not repeat a change that has broken one of them", async () => {
    const site = await installedSite({ web: { health: [] } });
    await site.release(LOOPBACK);
    await site.desk.signal("retry", "role:db");
    site.desk.faults = [{ node: "lb", fault: "unreachable" }];
    const answer = await site.reconcile();

    expect([answer.exit, site.changes]).toEqual([1, []]);
    expect(flat(answer.text)).toContain("failed in the last attempt, and cannot be read now");
  });

  it("ends the rollout without a rollback if they stop answering", async () => {
    const site = await installedSite({ vpn: { nodes: ["db", "lb"] } });
    const faults = [];
    site.desk.faults = faults;
    site.desk.afterVisit = () => faults.push({ node: "w2", fault: "unreachable" });
    const answer = await site.release({ vpn: NOTE });

    expect([answer.exit, results(answer), ...site.values("vpn", "note")]).toEqual([1, ["silent"], "new", undefined]);
    expect(flat(answer.text)).toContain("it has not answered since the change of role:vpn");
  });

  it.each([
    { role: "db", settings: { bind: "loopback" } },
    { role: "web", settings: { port: "8090" } },
  ])("leaves the change of $role to the next one, which rolls it back", async ({ role, settings }) => {
    const site = await installedSite({ web: { health: [] }, lb: { health: ["probe backends"] } });
    const faults = [];
    site.desk.faults = faults;
    site.desk.afterVisit = () => faults.push({ node: "lb", fault: "unreachable" });
    expect((await site.release({ [role]: { settings } })).exit).toBe(1);

    site.desk.faults = [];
    const { exit, text } = await site.reconcile();
    expect([exit, isWhole(site)], text).toEqual([1, true]);
  });

  it("is not green without the only witness of a later stage", async () => {
    const site = await installedSite({ web: { health: [] } }, { stages: APPROVAL });
    site.desk.faults = [{ node: "lb", fault: "unreachable" }];
    expect((await site.release(LOOPBACK)).exit).toBe(4);
  });
});

it("nodes whose release of a role is rolled back return to service", async () => {
  const site = await installedSite({ web: { hasService: true, keys: DRAINED }, spare: { nodes: ["w4"] } });
  site.fails = (check) => check === "probe site" && WEB.every((node) => site.drained.has(node));
  site.roles.web = { ...site.roles.web, nodes: ["w4"] };

  const { exit, text } = await site.release({});
  expect(site.events, text).toContain("out w1");
  expect([exit, [...site.drained]], text).toEqual([1, []]);
});

it("an operator's rollback is neither delayed nor undone, and names the checks that fail", async () => {
  const site = await installedSite({ web: { keys: AFTER_DB } });
  await site.release({ db: { settings: { port: "6432" } }, web: { settings: { db: "6432" } } });
  site.desk.sent.length = 0;

  const { exit, text } = await site.desk.rollBack("role:db");
  expect([exit, ...site.values("db", "port")], text).toEqual([0, "5432"]);
  expect(site.desk.sent.map(({ node }) => node)).toEqual(["db"]);
  expect(text).toContain("Failing now: health:probe db of role:web on w1");
});

it("only the nodes of a change are contacted in a fleet without health checks", async () => {
  const site = await installedSite({ web: { health: [] }, lb: { health: [] } });
  const clocks = () => [...WEB, "lb"].map((node) => site.desk.nodes.get(node).nowMs);
  const before = clocks();
  expect([(await site.release({ db: NOTE })).exit, clocks()]).toEqual([0, before]);
});

it("each role is read on one node beyond rollout.parallel, once before the change and once after it", async () => {
  const site = await installedSite({ web: { nodes: MANY } }, { rollout: { parallel: 3 } });
  const asked: string[] = [];
  site.fails = (_, node) => asked.push(node) < 0;
  await site.release({ db: NOTE });
  expect(asked.sort()).toEqual(["lb", "w1", "w2"].flatMap((node) => Array(2 * SAMPLE_RUNS).fill(node)));
});

describe("a check that reaches one backend after the other", () => {
  const STAGES = [
    { name: "early", match: ["label:ring=early"] },
    { name: "rest", approval: "manual" },
  ];
  const BROKEN = { web: { settings: { page: "broken" } } };

  /** Lets the site's check fail whenever it is a broken backend's turn. */
  async function roundRobinSite(nodes = WEB): Promise<ServedSite> {
    const site = await installedSite({ web: { nodes, keys: { drain: DRAIN } }, motd: { nodes: ["db"] } });
    let turn = 0;
    site.fails = (check) => {
      const serving = nodes.filter((node) => !site.drained.has(node));
      return check === "probe site" && site.settings("web", serving[turn++ % serving.length]).page === "broken";
    };
    return site;
  }

  it.each([2, 3, 8])("fails a change that breaks the first of %i", async (count) => {
    const site = await roundRobinSite(MANY.slice(0, count));
    site.nodeKeys = { w1: { labels: { ring: "early" } } };
    site.fleet = { stages: STAGES };
    const answer = await site.release(BROKEN);

    expect([answer.exit, site.changes, results(answer)], answer.text).toEqual([1, ["web w1"], ["recovered"]]);
    expect(site.values("web", "page")).not.toContain("broken");
    expect(flat(answer.text)).toContain("it passes only some of its runs");
  });

  it("passes a change after which it is unsteady only for a while", async () => {
    const site = await installedSite();
    let runs = 0;
    site.fails = (check) =>
      check === "probe site" && "note" in site.settings("db", "db") && runs++ < 45 && runs % 2 > 0;
    const { exit, text } = await site.release({ db: NOTE });
    expect([exit, site.values("db", "note")], text).toEqual([0, ["new"]]);
  });

  it("blames no change for a backend that was broken before, but one after which it always fails", async () => {
    const site = await roundRobinSite();
    const { fails } = site;
    let runs = 0;
    site.fails = (check, node) => check === "probe site" && (runs++ % 3 === 0 || fails(check, node));
    expect((await site.release({ motd: NOTE })).exit).toBe(0);

    const answer = await site.release(BROKEN);
    expect([answer.exit, results(answer)], answer.text).toEqual([1, ["recovered"]]);
    expect(site.values("web", "page")).not.toContain("broken");
  });
});
