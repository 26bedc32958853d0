import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Running } from "../command-line.ts";
import { compareSnapshots } from "../snapshot.ts";
import { type End, RolloutEnd } from "./rollout-end.ts";
import { holdWork, killed, type Name, RolloutFleet, untilIdle, WAVES, work } from "./rollout-fleet.ts";

/**
 * A three-wave rollout is interrupted by killing the controller or cutting a connection, and then run again. It must
 * end in the same state as an uninterrupted one. The fleet alternates between two states, each time as a new version.
 */
let world: RolloutFleet;
let end: RolloutEnd;
const undisturbed = new Map<string, End>();
let side = "b";

const CANARY = WAVES[0]?.[0] as Name;
const [LEFT, RIGHT] = WAVES[2] as [Name, Name];

beforeAll(async () => {
  world = await RolloutFleet.start("rollout");
  end = new RolloutEnd(world);
  for (const _side of ["a", "b"]) {
    await change();
    expect((await world.rollcall("reconcile")).code).toBe(0);
    undisturbed.set(side, await end.seen());
  }
});
afterAll(() => world?.stop());

/** Merges the other of the two states, and resets the work counters on the nodes. */
async function change(): Promise<void> {
  side = side === "a" ? "b" : "a";
  await world.exec("rm -f /var/lib/app-*; : >/root/counts");
  world.merge(`${side}\n`, [
    work("first"),
    { type: "file", path: "/etc/app.last", content: `${side}\n` },
    work("last"),
  ]);
}

/** Runs reconcile again, and expects the same final state as an uninterrupted rollout. */
async function again(run: Running = world.start("reconcile", "--json")) {
  const { code, stdout, stderr } = await run.ended;
  expect([code, stderr]).toEqual([0, expect.any(String)]);
  const document = JSON.parse(stdout);
  expect(document).toMatchObject({ stopped: null, unrecorded: [], units: [{ state: "completed", applied: 4 }] });
  expect(await end.seen()).toEqual(undisturbed.get(side));
  return document;
}

describe("an uninterrupted rollout on real nodes", () => {
  test("updates the canary, then a node of another class, then the rest, strictly in wave order", async () => {
    await change();
    const { code, stderr } = await world.rollcall("reconcile");
    const said = stderr.split("\n").flatMap((line: string) => /wave \d of 3|n\d converged/.exec(line)?.[0] ?? []);
    const last = said.splice(5).sort();
    expect([code, said]).toEqual([
      0,
      ["wave 1 of 3", `${CANARY} converged`, "wave 2 of 3", "n3 converged", "wave 3 of 3"],
    ]);
    expect(last).toEqual([`${LEFT} converged`, `${RIGHT} converged`]);
    expect(await end.seen()).toEqual(undisturbed.get(side));
  });

  // host-state/5.schedule-safe, rollout-model/5.twice
  test("leaves a second reconcile nothing to do: it exits 0 and changes no node or observed state", async () => {
    const [before, refs] = [await world.snapshots(), world.remote.refs()];
    expect((await world.rollcall("reconcile")).code).toBe(0);
    const after = await world.snapshots();
    for (const [name, seen] of Object.entries(after))
      expect(compareSnapshots(before[name] ?? new Map(), seen)).toEqual([]);
    expect(world.remote.refs()["refs/heads/observed"]).toBe(refs["refs/heads/observed"]);
  });
});

describe("the next reconcile completes a rollout whose controller was killed", () => {
  // stories/interrupted.test.ts covers the other moments around writes of observed state.
  test("after the last node changed but before observed state was pushed", async () => {
    await change();
    world.remote.killAt("before", "^refs/heads/observed .*generation [0-9]+ ends");
    const { code, stdout } = await world.start("reconcile").ended;
    expect([code, stdout]).toEqual([null, ""]);
    expect(await again()).toMatchObject({ took_over: expect.stringContaining("whose process no longer exists") });
  });

  test("during the canary's steps, and stops the orphaned run on that node", async () => {
    const canary = world.node(CANARY);
    await change();
    const held = await holdWork(canary);
    const first = world.start("reconcile");
    await held.begun();
    await killed(first);
    const fence = (await canary.exec("cat /var/lib/rollcall/fence")).stdout.trim();
    const second = world.start("reconcile", "--json");
    await canary.exec(`until [ "$(cat /var/lib/rollcall/fence)" != '${fence}' ]; do sleep 0.02; done`);
    await held.letGo();
    const { run_id } = await again(second);
    // The orphaned run stops after its current step, and the second run does the rest.
    const outcome = await canary.exec(`cat /var/lib/rollcall/runs/${run_id}/outcome`);
    expect(outcome.stdout).toMatch(/^run \d+ .*\nend 0 done.*\nend 1 done/s);
  });
});

describe("the next reconcile completes a rollout that lost its connection to a node", () => {
  test("during the canary's steps", async () => {
    const canary = world.node(CANARY);
    await change();
    const held = await holdWork(canary);
    const run = world.start("reconcile");
    await held.begun();
    await canary.exec("pkill -f 'sshd: ops'");
    expect(await run.ended).toMatchObject({ code: 1, stdout: expect.stringContaining("unknown") });
    await held.letGo();
    await untilIdle(canary);
    expect(await again()).toMatchObject({ took_over: null });
  });

  test("just after that node's wave started", async () => {
    await change();
    const pushed = world.remote.holdAt("^refs/heads/observed .*wave 3 starts");
    const run = world.start("reconcile");
    await pushed.met();
    await world.node(RIGHT).cut();
    await pushed.letGo();
    expect(await run.ended).toMatchObject({ code: 4, stdout: expect.stringContaining(RIGHT) });
    await world.node(RIGHT).heal();
    await again();
  });
});
