import { describe, expect, it } from "vitest";
import { fingerprintPlan } from "../../../../../src/features/github/plan/plan-fingerprint.ts";
import { slackMessage } from "../../../../../src/features/monitoring/slack-message.ts";
import { type Board, boardSchema } from "../../../../../src/model/document/board.ts";
import { cloudEventSchema } from "../../../../../src/model/document/cloud-event.ts";
import { planDocumentSchema } from "../../../../../src/model/document/plan-document.ts";
import { contentText } from "../../../../../src/model/text-content.ts";
import { FleetDesk, fleetFiles } from "../../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3"];
const UNTIL = "2027-01-04T08:00:00.000Z";
const SENTENCE = "the fleet is frozen by alice until 2027-01-04 08:00 UTC: holidays";

async function appliedFleet(settings: object = {}): Promise<FleetDesk> {
  const fleet = JSON.stringify({ version: "3", generation: "1", ...settings });
  const desk = new FleetDesk(NAMES, { ...fleetFiles(NAMES, 1, "one\n"), "roster/fleet.yaml": fleet });
  expect((await desk.reconcile()).exit).toBe(0);
  return desk;
}

const stored = (desk: FleetDesk, path: string): string => desk.refs.observed.files.get(path) ?? "";

describe("freeze", () => {
  it("prints its end in UTC, and takes no lock", async () => {
    const desk = await appliedFleet();
    const lock = desk.refs.lock;
    const answer = await desk.freeze("holidays", { until: "2027-01-04T09:00+01:00" });
    expect(answer).toMatchObject({ exit: 0, document: { recorded: true, freeze: { until: UNTIL }, previous: null } });
    expect(answer.text).toContain(SENTENCE);
    expect(desk.refs.lock).toBe(lock);
  });

  it.each([
    [null, {}, 64, "reason-missing"],
    [" ", {}, 64, "reason-missing"],
    ["x".repeat(2001), {}, 64, "usage"],
    ["holidays", { until: "soon" }, 64, "until-invalid"],
    ["holidays", { until: "2026-01-01" }, 64, "until-invalid"],
    ["holidays", { except: ["role:web", "role:wbe"] }, 2, "unknown-unit"],
    ["holidays", { except: ["n1"] }, 2, "unknown-unit"],
  ])("refuses wrong input and changes nothing (%#)", async (reason, more, exit, code) => {
    const desk = await appliedFleet();
    const before = desk.refs.observed;
    expect(await desk.freeze(reason, more)).toMatchObject({ exit, document: { error: { code } } });
    expect(desk.refs.observed).toBe(before);
  });

  it("replaces an earlier freeze", async () => {
    const desk = await appliedFleet();
    await desk.freeze("holidays", { until: UNTIL });
    const second = await desk.freeze("hotfix", { by: "carol", except: ["role:web", "role:web"] });
    expect(second.text).toContain("replaces the freeze by alice: holidays");
    expect((await desk.board()).document.freeze).toMatchObject({ by: "carol", until: null, except: ["role:web"] });
  });

  it("works while main is invalid", async () => {
    const desk = await appliedFleet();
    desk.merge({ "host-roles/web.yaml": "role: [" });
    expect((await desk.freeze("broken", { except: ["role:web"] })).exit).toBe(0);
    expect(stored(desk, "freezes.jsonl")).toContain("broken");
  });

  it("is shown in every output although nothing is due, until it expires", async () => {
    const desk = await appliedFleet();
    await desk.freeze("holidays", { until: UNTIL });
    const [board, plan] = [await desk.board(), await desk.plan()];
    for (const { text } of [board, plan]) expect(text).toContain(SENTENCE);
    expect(boardSchema.parse(board.document).freeze).toMatchObject({ by: "alice", reason: "holidays", until: UNTIL });
    expect(planDocumentSchema.parse(plan.document).freeze).toEqual((board.document as Board).freeze);
    expect(stored(desk, "board.md")).toMatch(/frozen\*\* by alice at .* until 2027-01-04 08:00 UTC: holidays/);
    const end = `rollcall_freeze_end_timestamp_seconds{by="alice",reason="holidays"} ${Date.parse(UNTIL) / 1000}\n`;
    for (const metrics of [(await desk.metrics()).text, stored(desk, "metrics.prom")]) {
      expect(metrics).toContain("\nrollcall_frozen 1\n");
      expect(metrics).toContain(end);
    }
    desk.nowMs = Date.parse(UNTIL);
    expect((await desk.board()).document).not.toHaveProperty("freeze");
    expect((await desk.metrics()).text).toContain("\nrollcall_frozen 0\n");
  });

  it("keeps its reason as text", async () => {
    const desk = await appliedFleet();
    const answer = await desk.freeze("\u001b[2J @all <b>\n# title");
    for (const { text } of [answer, await desk.board(), await desk.plan(), await desk.log(null), await desk.metrics()])
      expect(text.includes("\u001b") || text.includes("\n# title")).toBe(false);
    expect(stored(desk, "board.md")).not.toMatch(/@all|[^\\]<b>|\n# title/);
  });
});

describe("unfreeze", () => {
  it("writes nothing if the fleet is not frozen", async () => {
    const desk = await appliedFleet();
    const before = desk.refs.observed;
    const expected = { exit: 0, text: "the fleet is not frozen\n", document: { recorded: false, freeze: null } };
    expect(await desk.unfreeze()).toMatchObject(expected);
    expect(desk.refs.observed).toBe(before);
  });

  it("ends the freeze, and the log shows both", async () => {
    const desk = await appliedFleet();
    await desk.freeze("holidays", { until: UNTIL });
    const answer = await desk.unfreeze({ reason: "back early" });
    expect(answer).toMatchObject({ exit: 0, next: ["rollcall reconcile"], document: { previous: { by: "alice" } } });
    expect(stored(desk, "board.md")).not.toContain("frozen");
    expect((await desk.log(null, 2)).document.entries).toMatchObject([
      { actor: "bob", event: "unfreeze", what: "unfrozen: back early" },
      { actor: "alice", event: "freeze", what: "frozen until 2027-01-04 08:00 UTC: holidays" },
    ]);
    expect((await desk.events("fleet")).text).toMatch(/fleet\.frozen.*\n.*fleet\.unfrozen/);
  });

  it("does not end a later freeze when the job of its comment runs again", async () => {
    const desk = await appliedFleet();
    await desk.freeze("first");
    await desk.unfreeze({ comment: "7" });
    await desk.freeze("second");
    const again = await desk.unfreeze({ comment: "7" });
    expect(again.document).toMatchObject({ recorded: false, freeze: { reason: "second" } });
  });
});

describe("the webhook", () => {
  const NOTIFY = { secrets: { env: ["HOOK"] }, notify: { url: { secret_ref: "env:HOOK" }, on: ["failed"] } };
  const SECRETS = { "env:HOOK": "https://hook.example.org" };

  it("gets each freeze and unfreeze once, whatever `on` lists", async () => {
    const desk = await appliedFleet(NOTIFY);
    desk.secrets = SECRETS;
    await desk.freeze("<!channel> holidays", { until: UNTIL, except: ["role:web"] });
    await desk.unfreeze();
    await desk.reconcile();
    expect(desk.told.map((event) => slackMessage(cloudEventSchema.parse(event))?.text)).toEqual([
      "rollcall: alice froze the fleet until 2027-01-04 08:00 UTC, except for role:web\n&lt;!channel&gt; holidays\nnext: rollcall unfreeze",
      "rollcall: bob unfroze the fleet",
    ]);
  });

  it("is notified by the next run if whoever freezes lacks its secret", async () => {
    const desk = await appliedFleet(NOTIFY);
    const answer = await desk.freeze("holidays");
    expect(answer).toMatchObject({ exit: 0, document: { recorded: true, warnings: [{ code: "notify-failed" }] } });
    expect(desk.told).toEqual([]);
    desk.secrets = SECRETS;
    await desk.reconcile();
    await desk.reconcile();
    expect(desk.told).toMatchObject([{ type: "rollcall.fleet.frozen", data: { actor: "alice", reason: "holidays" } }]);
  });
});

describe("a frozen fleet", () => {
  const sites = (desk: FleetDesk): string[] =>
    [...desk.nodes.values()].map(({ files }) => contentText(files.get("/etc/site").content).trim()).sort();

  it("plans the same work as without the freeze, and does it afterwards", async () => {
    const desk = await appliedFleet();
    desk.merge(fleetFiles(NAMES, 2, "two\n"));
    const before = planDocumentSchema.parse((await desk.plan()).document);
    await desk.freeze("holidays", { until: UNTIL });
    const plan = await desk.plan();
    const frozen = planDocumentSchema.parse(plan.document);
    expect([frozen.counts.nodes, frozen.units]).toEqual([3, before.units]);
    expect(fingerprintPlan(frozen, [])).toBe(fingerprintPlan(before, []));
    expect(plan.next).toEqual(["rollcall unfreeze"]);
    const exception = 'rollcall freeze --reason "…" --until 2027-01-04T08:00:00Z --except role:web';
    expect(await desk.reconcile()).toMatchObject({ exit: 1, next: [`rollcall unfreeze, or ${exception}`] });
    expect(sites(desk)).toEqual(["one", "one", "one"]);
    desk.nowMs = Date.parse(UNTIL);
    expect((await desk.reconcile()).exit).toBe(0);
    expect(sites(desk)).toEqual(["two", "two", "two"]);
  });

  it("lets an excepted unit change", async () => {
    const desk = await appliedFleet();
    await desk.freeze("hotfix", { except: ["role:web"] });
    desk.merge(fleetFiles(NAMES, 2, "two\n"));
    expect((await desk.plan()).next).toEqual(["rollcall reconcile"]);
    expect((await desk.reconcile()).exit).toBe(0);
    expect(sites(desk)).toEqual(["two", "two", "two"]);
  });

  it("stops an active run after the node in progress", async () => {
    const desk = await appliedFleet();
    desk.merge(fleetFiles(NAMES, 2, "two\n"));
    desk.afterVisit = () => desk.freeze("incident");
    expect((await desk.reconcile()).exit).toBe(1);
    expect(sites(desk)).toEqual(["one", "one", "two"]);
  });
});
