import { expect, it } from "vitest";
import { parseCommentCommand } from "../../../../../src/features/github/comments/comment-command.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { recurringFiles } from "../../../../support/units/recurring-desk.ts";
import { fleet, MergeTrial, node, role, site } from "../merge/merge-trial.ts";

closeServers();

const CHANGE = { "roster/fleet.yaml": fleet(2), "host-roles/web.yaml": role(2, [site("two\n")]) };

async function appliedFleet(): Promise<MergeTrial> {
  const world = await MergeTrial.of(["n1"], {
    "roster/fleet.yaml": fleet(1),
    "roster/nodes/n1.yaml": node("n1"),
    "host-roles/web.yaml": role(1, [site("one\n")]),
  });
  await world.reconcile();
  return world;
}

it.each([
  ['freeze --reason "a b"', { kind: "freeze", reason: "a b", until: null, except: [] }],
  ['freeze --until "2027-01-04 08:00 UTC" --reason=x', { until: "2027-01-04 08:00 UTC" }],
  ["freeze --except role:a role:b --until=2h --reason x", { until: "2h", except: ["role:a", "role:b"] }],
  ["unfreeze", { kind: "unfreeze", reason: null }],
  ["freeze", { kind: "unclear" }],
  ["freeze role:a --reason x", { kind: "unclear" }],
  ["freeze role:a --except role:b --reason x", { kind: "unclear" }],
  ["freeze --reason x --except", { kind: "unclear" }],
  ["freeze --reason x --until", { kind: "unclear", message: "--until has no text" }],
  ["freeze --reason x --until 2027-01-04 08:00", { kind: "unclear" }],
  ["unfreeze role:a", { kind: "unclear" }],
])("parses /rollcall %s", (line, command) => {
  expect(parseCommentCommand(`/rollcall ${line}`)).toMatchObject(command);
});

it("a freeze starts no run and appears in plans as text, and an unfreeze starts a run", async () => {
  const world = await appliedFleet();
  const number = world.proposed(CHANGE);
  const frozen = await world.comment(number, '/rollcall freeze --reason "@all <img> holidays" --until 2027-01-04');
  expect(frozen.reply).toContain("the fleet is frozen by octocat until 2027-01-05 00:00 UTC");
  expect(frozen.reply).toContain("to end it: /rollcall unfreeze");
  expect([frozen.exitCode, world.api.world.dispatches]).toEqual([0, []]);
  const plan = await world.plan(number);
  expect(plan).toMatch(
    /### .*\n\n> \[!IMPORTANT\]\n> \*\*The fleet was frozen\*\* by octocat .*@\u200ball \\<img\\> holidays/,
  );
  expect((await world.comment(number, "/rollcall status")).reply).toContain("The fleet was frozen");

  expect((await world.comment(number, "/rollcall unfreeze")).reply).toContain("the fleet is no longer frozen");
  expect((await world.comment(number, "/rollcall unfreeze")).reply).toContain("there was nothing to record");
  expect(world.api.world.dispatches).toMatchObject([{ workflow: "reconcile.yml" }]);
});

it("a wrong time or unit, or a comment without write access, changes nothing", async () => {
  const world = await appliedFleet();
  const number = world.proposed(CHANGE);
  const before = world.record.observed;
  world.api.world.person("reader", "read", "User");
  const replies = [
    await world.comment(number, "/rollcall freeze --reason x --until 2027-02-30"),
    await world.comment(number, "/rollcall freeze --reason x --except role:wbe"),
    await world.comment(number, "/rollcall freeze --reason x", { login: "reader" }),
  ];
  expect(replies.map(({ reply }) => reply)).toEqual(
    ["does not exist", "did you mean role:web?", "need write permission"].map((text) => expect.stringContaining(text)),
  );
  expect(world.record.observed).toBe(before);
});

it("a merge during a freeze shows it, opens no issue, and rolls out after the unfreeze", async () => {
  const world = await appliedFleet();
  const number = world.proposed(CHANGE);
  await world.comment(number, "/rollcall freeze --reason holidays");
  world.merge(number);
  expect((await world.reconcile()).result.exitCode).toBe(1);
  const [status, ...others] = world.comments(number);
  expect(status).toMatch(/### Rollout: paused\n\n> \[!IMPORTANT\]\n.*holidays/);
  expect(status).toContain("**next:** `/rollcall unfreeze`");
  expect(others.join()).not.toContain("needs someone");
  expect([world.site("n1"), world.openIssues()]).toEqual(["one\n", []]);
  await world.follow(number, "/rollcall unfreeze");
  expect(world.site("n1")).toBe("two\n");
  expect(world.comments(number)[0]).toMatch(/### Rollout: applied\n\n\|/);
});

it("a plan that was reviewed during a freeze covers the run after it", async () => {
  const world = await appliedFleet();
  await world.comment(world.proposed(CHANGE), "/rollcall freeze --reason holidays --until 1h");
  const number = world.proposed(CHANGE);
  world.nowMs += 600_000;
  await world.follow(number, "/rollcall unfreeze");
  world.merge(number);
  expect([(await world.reconcile()).result.exitCode, world.site("n1")]).toEqual([0, "two\n"]);
});

it("a round that falls due during a freeze waits, without an issue", async () => {
  const world = await appliedFleet();
  const number = world.mergeFiles({ "roster/fleet.yaml": fleet(2, { signatures: "off" }), ...recurringFiles() });
  await world.reconcile();
  await world.comment(number, "/rollcall freeze --reason holidays");
  world.nowMs += 86_400_000;
  await world.reconcile({ isScheduled: true });
  expect([world.nodes.get("n1").passing.size, world.openIssues()]).toEqual([0, []]);
  await world.follow(number, "/rollcall unfreeze");
  expect(world.nodes.get("n1").passing.size).toBe(1);
});
