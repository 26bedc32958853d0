import { expect, it } from "vitest";
import { debianNode } from "../../../../../src/simulation/adapters/debian-node.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { APPLY, BACKUP, recurringFiles } from "../../../../support/units/recurring-desk.ts";
import { fleet, MergeTrial, node, role, site } from "./merge-trial.ts";

closeServers();

const DAY_MS = 86_400_000;
const NAMES = ["n1", "n2"];
const STAGES = [
  { name: "staging", match: ["n1"] },
  { name: "production", approval: "manual" },
];
const settings = (generation: number, more = {}) => ({
  "roster/fleet.yaml": fleet(generation, { signatures: "off", ...more }),
});
const roundsOn = (world, name: string) => world.nodes.get(name).passing.size;
const roundIssues = (world) => [...world.api.world.issues.values()].filter(({ title }) => title.includes(BACKUP));

async function fleetOfTwo(more = {}) {
  const world = await MergeTrial.of(NAMES, {
    ...settings(1, more),
    ...Object.fromEntries(
      NAMES.map((name) => [
        `roster/nodes/${name}.yaml`,
        node(name, { address: `${name}.example.org`, roles: name === "n1" ? ["web"] : [] }),
      ]),
    ),
    "host-roles/web.yaml": role(1, [site("one\n")]),
  });
  await world.reconcile();
  return world;
}

it("gives each round that needs an approval an issue of its own, on which promote works", async () => {
  const world = await fleetOfTwo({ stages: STAGES });
  const pullRequest = world.mergeFiles({ ...settings(2, { stages: STAGES }), ...recurringFiles() });
  expect((await world.reconcile()).result.exitCode).toBe(0);
  const comments = world.comments(pullRequest);
  expect(comments[0]).toContain("round 1 is due at 2026-12-01T04:00:00Z");
  for (const round of [1, 2]) {
    world.nowMs += DAY_MS;
    await world.reconcile({ isScheduled: true });
    const [issue, ...others] = world.openIssues();
    expect([issue.title, others]).toEqual([`Round ${round} of ${BACKUP}`, []]);
    expect(NAMES.map((name) => roundsOn(world, name))).toEqual([round, round - 1]);
    expect((await world.follow(issue.number, "/rollcall promote")).exitCode).toBe(0);
    expect([roundsOn(world, "n2"), world.openIssues()]).toEqual([round, []]);
  }
  expect(world.comments(pullRequest)).toEqual(comments);
});

it("opens no issue for a round that passes, even in the run of an unrelated merge, and one for a round that fails", async () => {
  const world = await fleetOfTwo();
  world.mergeFiles({ ...settings(2), ...recurringFiles({ reboot: "if-needed" }) });
  await world.reconcile();
  const unrelated = world.proposed({ ...settings(3), "host-roles/web.yaml": role(2, [site("two\n")]) });
  world.nowMs += DAY_MS;
  world.merge(unrelated);
  expect((await world.reconcile()).result.exitCode).toBe(0);
  expect([roundsOn(world, "n2"), roundIssues(world)]).toEqual([1, []]);

  for (const machine of world.nodes.values()) machine.commands.set(APPLY, { exitCode: 1, output: "disk full" });
  expect((await world.follow(unrelated, `/rollcall start ${BACKUP}`)).exitCode).toBe(0);
  expect(world.openIssues()).toMatchObject([
    { title: `Round 2 of ${BACKUP}`, body: expect.stringContaining("disk full") },
  ]);
});

it("opens an issue when a round cannot begin", async () => {
  const world = await fleetOfTwo();
  world.mergeFiles({ ...settings(2), ...recurringFiles({ targets: ["n1", "n3"] }) });
  await world.reconcile();
  world.nowMs += DAY_MS;
  expect((await world.reconcile({ isScheduled: true })).result.exitCode).toBe(1);
  expect(world.openIssues()).toMatchObject([{ body: expect.stringContaining("there is no node n3") }]);
});

it("stops the merge run when two pull requests together give a schedule a target that neither showed", async () => {
  const world = await fleetOfTwo();
  world.nodes.set("n3", debianNode({ name: "n3" }));
  const schedule = world.proposed({ ...settings(2), ...recurringFiles() });
  const newNode = world.proposed({ ...settings(3), "roster/nodes/n3.yaml": node("n3", { roles: [] }) });
  world.merge(schedule);
  expect((await world.reconcile()).result.exitCode).toBe(0);
  world.merge(newNode);
  const { result, text } = await world.reconcile();
  expect([result.exitCode, text.replace(/\s+/g, " ")]).toEqual([
    2,
    expect.stringContaining(`${BACKUP} would run on nodes that were not reviewed`),
  ]);
});
