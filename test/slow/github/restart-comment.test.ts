import { expect, it } from "vitest";
import { MergeTrial } from "../../integration/features/github/merge/merge-trial.ts";
import { closeServers } from "../../support/github/forge-fixture.ts";
import { fleetFiles } from "../../support/workspace/fleet-desk.ts";

closeServers();

const NODES = ["web-01", "web-02"];
const RESOURCES = [
  { type: "file", path: "/etc/systemd/system/app.service", content: "[Service]\nExecStart=/bin/app\n" },
  { type: "systemd_unit", name: "app.service", state: "started" },
];
const fleetFile = (generation, allowed) => ({
  "roster/fleet.yaml": JSON.stringify({
    version: "3",
    counters: "written",
    generation,
    github: { allow_comments: allowed },
  }),
});

async function appliedFleet(allowed) {
  const files = { ...fleetFiles(NODES, 1, "", { resources: RESOURCES }), ...fleetFile("1", allowed) };
  const trial = await MergeTrial.of(NODES, files);
  await trial.reconcile();
  const instances = () =>
    [...trial.nodes.values()].map(({ boots, runtime }) => [boots, runtime.get("app.service").invocation]);
  const lastInputs = () => trial.api.world.dispatches.at(-1).inputs;
  return { trial, number: trial.api.world.issue("octocat").number, instances, lastInputs };
}

it("a comment is refused without a reason, and unless the fleet allows that very command", async () => {
  const { trial, number } = await appliedFleet(["restart"]);
  for (const [comment, reply] of [
    ["/rollcall restart role:web", "wrong arguments for restart"],
    ['/rollcall restart web-01 --reason "x"', "wrong arguments for restart"],
    ['/rollcall restart role:web --service "app web-01" --reason "x"', "wrong arguments for restart"],
    ['/rollcall reboot --reason "x"', "wrong arguments for reboot"],
    ['/rollcall reboot web-01 --reason "x"', "comment-not-allowed"],
  ])
    expect((await trial.follow(number, comment)).reply, comment).toContain(reply);
  expect(trial.api.world.dispatches).toEqual([]);
});

it.each(["restart role:web", "reboot web-01 web-02"])(
  "/rollcall %s runs once, is logged with its author and reason, and repeats nothing when its job runs again",
  async (words) => {
    const { trial, number, instances, lastInputs } = await appliedFleet(["restart", "reboot"]);
    const before = instances();
    const { exitCode, reply } = await trial.follow(
      number,
      String.raw`/rollcall ${words} --reason "a \"leak\" in C:\\"`,
    );
    expect([exitCode, reply]).toEqual([0, expect.stringContaining("2 of 2 nodes")]);
    const after = instances();
    for (const [index, instance] of after.entries()) expect(instance).not.toEqual(before[index]);
    const events = [...trial.record.observed.files].flatMap(([path, text]) =>
      path.endsWith(".jsonl") ? text.split("\n") : [],
    );
    const request = JSON.parse(events.find((line) => line.includes("restart-requested")));
    expect(request).toMatchObject({ actor: "octocat", reason: 'a "leak" in C:\\', v: 8 });
    expect(await trial.runRequested(lastInputs())).toBe(0);
    expect(instances()).toEqual(after);
  },
);

it("a job does nothing if it starts late, after the permission was removed, or without a comment", async () => {
  const { trial, number, instances, lastInputs } = await appliedFleet(["reboot"]);
  const before = instances();
  await trial.comment(number, '/rollcall reboot web-01 --reason "kernel"');
  expect(await trial.runRequested({ instead: lastInputs().instead })).toBe(64);
  trial.nowMs += 3 * 3_600_000;
  expect(await trial.runRequested(lastInputs())).toBe(2);
  await trial.comment(number, '/rollcall reboot web-01 --reason "kernel"');
  trial.commit(fleetFile("2", []), "no more reboots");
  expect(await trial.runRequested(lastInputs())).toBe(2);
  expect(instances()).toEqual(before);
});

it("a comment's --service reaches the job that restarts", async () => {
  const { trial, number } = await appliedFleet(["restart"]);
  const restart = (name) => trial.follow(number, `/rollcall restart role:web --service ${name} --reason "x"`);
  expect((await restart("cache")).reply).toContain("unknown-service");
  expect((await restart("app")).reply).toContain("restarted app.service");
});
