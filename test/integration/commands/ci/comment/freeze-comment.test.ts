import { expect, it } from "vitest";
import { parseCommentCommand } from "../../../../../src/commands/ci/comment/comment-command.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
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
