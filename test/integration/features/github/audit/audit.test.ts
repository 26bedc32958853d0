import { describe, expect, it } from "vitest";
import { runCiAudit } from "../../../../../src/features/github/audit/audit.ts";
import { AUDIT_ISSUE_MARKER } from "../../../../../src/features/github/audit/audit-issue.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import type { Forge } from "../../../../../src/ports/forge.ts";
import { MemoryStore } from "../../../../../src/simulation/adapters/observed/memory-store.ts";
import type { StoreFault } from "../../../../../src/simulation/adapters/observed/store-faults.ts";
import { settled } from "../../../../invariants/laws/search.ts";
import { fleetOf } from "../../../../invariants/laws/world/declared.ts";
import { editRole, revertRole } from "../../../../invariants/laws/world/merges.ts";
import type { World } from "../../../../invariants/laws/world/world.ts";
import { closeServers, type Trial, trial } from "../../../../support/github/forge-fixture.ts";
import { WrittenRun } from "../../../../support/github/written-run.ts";
import { BOT } from "../merge/merge-trial.ts";

closeServers();

const NAMES = ["n1", "n2", "n3"];
const AS_DECLARED = "good-1";

/** Three simulated nodes with main applied, and a fake of GitHub's API. */
class AuditTrial {
  readonly world: World;
  readonly api: Trial;
  unpushed = false;

  constructor(world: World, api: Trial) {
    this.world = world;
    this.api = api;
  }

  static async proved(): Promise<AuditTrial> {
    return new AuditTrial(await settled(fleetOf(`${NAMES.join(" ")} | a`)), await trial());
  }

  async audit(more: { away?: readonly string[]; faults?: readonly StoreFault[]; forge?: Forge | null } = {}) {
    const run = new WrittenRun();
    const { forge = this.api.forge, away = [], faults = [] } = more;
    this.world.off = new Set(away);
    const answer = await this.world.ask(({ repository, clock, open, signatures }) => {
      const standing = async () => ({
        ...(await repository.status()),
        merged: !this.unpushed,
        unpushed: this.unpushed,
      });
      return runCiAudit({
        run,
        clock,
        open,
        signatures,
        forge,
        forgeProblem: forge === null ? "no GitHub token is set" : "",
        repository: { ...repository, status: standing },
        store: () => new MemoryStore(this.world.refs, clock, faults),
        recheck: { run: async () => ({ passed: false, message: "" }) },
      });
    });
    if (answer === null) throw new Error("it was killed");
    const document = answer.document as Record<string, unknown>;
    return { exit: answer.exitCode, text: answer.text(PLAIN), document, run };
  }

  byHand(name: string, text: string): void {
    this.world.write(name, "a", text);
  }

  issues() {
    return [...this.api.world.issues.values()];
  }
}

describe("the GitHub issue of ci audit", () => {
  it("is opened on drift, updated, closed when the drift is gone, and reopened rather than duplicated", async () => {
    const world = await AuditTrial.proved();
    expect((await world.audit()).exit).toBe(0);
    expect(world.issues()).toEqual([]);
    world.byHand("n1", "by hand");
    const drift = await world.audit();
    expect(drift).toMatchObject({ exit: 1, document: { issue_told: true, not_told: [] } });
    expect(drift.text.trimEnd().split("\n").at(-1)).toBe("next: rollcall apply n1 (overwrites the edit)");
    expect(world.issues()).toMatchObject([
      { title: "Audit: 1 node differs from the repository", state: "open", author: BOT },
    ]);
    expect(drift.run.documents.get("board.html")).toMatch(/1 thing needs you.*n1 <span class=you>changed on the node/s);
    world.byHand("n2", "by hand");
    await world.audit({ away: ["n3"] });
    expect(world.issues()).toMatchObject([
      { title: "Audit: 1 node not responding, 2 nodes differ from the repository", state: "open" },
    ]);
    expect(world.issues()[0]?.body).toMatch(
      /#### Not responding[^#]*n3[^#]*#### Changed on the node[^#]*was edited on `n1 n2`/,
    );
    for (const name of NAMES) world.byHand(name, AS_DECLARED);
    expect((await world.audit()).exit).toBe(0);
    expect(world.issues()).toMatchObject([{ state: "closed", body: expect.stringContaining("all 3 nodes in order") }]);
    world.byHand("n1", "again");
    await world.audit();
    expect(world.issues()).toMatchObject([{ title: "Audit: 1 node differs from the repository", state: "open" }]);
  });

  it("lists drift on nodes, and is not opened for changes that only wait for a rollout", async () => {
    const world = await AuditTrial.proved();
    editRole(world.world, "a", "good");
    expect((await world.audit()).exit).toBe(0);
    expect(world.issues()).toEqual([]);
    world.unpushed = true;
    const { text } = await world.audit();
    expect(text).toContain("is not on main");
    expect(text.trimEnd().split("\n").at(-1)).toBe("next: git push");
    world.unpushed = false;
    revertRole(world.world, "a");
    await world.world.reconcile();
    world.byHand("n1", "by hand");
    await world.audit();
    const [issue] = world.issues();
    expect(issue?.body).toContain("Changed on the node");
    expect(issue?.body).not.toContain("Not rolled out yet");
  });

  it("is not confused with another user's issue that has the same marker", async () => {
    const world = await AuditTrial.proved();
    world.api.world.person("mallory", "read");
    const other = world.api.world.issue("mallory", {
      body: AUDIT_ISSUE_MARKER,
      labels: ["rollcall", "rollcall-audit"],
    });
    world.byHand("n1", "by hand");
    await world.audit();
    expect(other.body).toBe(AUDIT_ISSUE_MARKER);
    expect(world.issues()).toHaveLength(2);
  });

  it("is created again when it was deleted or locked", async () => {
    const world = await AuditTrial.proved();
    world.byHand("n1", "by hand");
    await world.audit();
    const [first] = world.issues();
    if (first === undefined) throw new Error("no issue");
    first.locked = true;
    expect((await world.audit()).document).toMatchObject({ issue_told: true, not_told: [] });
    await world.audit();
    expect(world.issues().map(({ state }) => state)).toEqual(["open", "open"]);
    for (const issue of world.issues()) issue.deleted = true;
    expect((await world.audit()).document).toMatchObject({ issue_told: true, not_told: [] });
    expect(world.issues().filter(({ deleted }) => !deleted)).toMatchObject([
      { title: "Audit: 1 node differs from the repository", state: "open" },
    ]);
  });

  it("exists only once after two concurrent audits", async () => {
    const world = await AuditTrial.proved();
    world.byHand("n1", "by hand");
    await Promise.all([world.audit(), world.audit()]);
    const open = world.issues().filter(({ state }) => state === "open");
    expect(open).toMatchObject([{ number: 1, title: "Audit: 1 node differs from the repository" }]);
  });

  it("is truncated to GitHub's size limit when there are 20,000 findings", async () => {
    const { auditIssue } = await import("../../../../../src/features/github/audit/audit-issue.ts");
    const world = await AuditTrial.proved();
    world.byHand("n1", "by hand");
    const { document } = await world.audit();
    const [one] = (document as { corrective: readonly { item: object }[] }).corrective;
    const corrective = Array.from({ length: 20_000 }, (_, index) => ({
      ...one,
      node: `n${index}`,
      item: { ...one.item, declared: { path: `/etc/${index}` } },
    }));
    const view = {
      corrective,
      intentional: [],
      aside: [],
      ignoredBesideDrift: [],
      expiredIgnores: [],
      unreachable: [],
      verdicts: [],
      plans: [],
      revocationSteps: [],
      updates: [],
      atWork: [],
      aging: [],
      broken: [],
      unchecked: [],
      drained: [],
      damaged: [],
      outcomes: [],
      reports: [],
      hadObservedState: true,
      recorded: { ok: true },
      unread: [],
      nothing: null,
      generation: 1,
      seen: new Map(),
      compared: 1,
      toMain: null,
    } as unknown as Parameters<typeof auditIssue>[0];
    const body = auditIssue(view, { run: null, at: new Date(0), keepOffers: new Map() }, 65_536);
    expect(body.length).toBeLessThanOrEqual(65_536);
    expect(body).toMatch(/Changed on the node.*<summary>19994 more/s);
    expect(body).toMatch(/and \d+ more, see the run's artifact/);
  });
});

describe("ci audit", () => {
  const faults = [{ on: "publish", fault: "refused", message: "the disk is full" }] as const;

  it("exits 3 when neither observed state nor the issue can be written, and 4 when only the issue can", async () => {
    const world = await AuditTrial.proved();
    world.byHand("n1", "by hand");
    expect((await world.audit({ faults, forge: null })).exit).toBe(3);
    expect((await world.audit({ faults })).exit).toBe(4);
    world.api.github.fault({ on: "issues/list-for-repo", kind: "answer", status: 503, times: 99 });
    const both = await world.audit({ faults });
    expect(both).toMatchObject({ exit: 3, document: { issue_told: false, not_told: [{ code: "server" }] } });
  });

  it("exits 4 for an unreachable node, and 1 for drift even if the issue update fails", async () => {
    const world = await AuditTrial.proved();
    expect((await world.audit({ away: ["n1"] })).exit).toBe(4);
    world.byHand("n2", "by hand");
    world.api.github.fault({ on: "issues/update", kind: "answer", status: 502, times: 99 });
    const untold = await world.audit();
    expect(untold).toMatchObject({ exit: 1, document: { issue_told: false } });
    expect(untold.run.annotations).toContainEqual(expect.objectContaining({ level: "warning" }));
    expect(untold.text).toContain("not reported the audit's issue: server");
  });
});
