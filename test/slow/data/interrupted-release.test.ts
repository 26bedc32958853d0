// Breaks each step of a release whose data goes back, on a node whose disk loses what was not flushed.

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { KILL_SCRIPT } from "../compose/support/trap.ts";
import { cutLink, cutPower, fillDisk } from "./support/faults.ts";
import { Orders } from "./support/orders.ts";
import { awaitTrap, installTraps, releaseTrap, setTrap } from "./support/traps.ts";
import { askShop } from "./support/writer.ts";

let orders: Orders;
let [running, last] = ["1", 1];

/** The pattern and its call, and the fault of the release that reaches the step. */
const STEPS = {
  "the live pass": ["restic backup *", 1, ""],
  "the second pass": ["restic backup *", 2, ""],
  "the creation of closed containers": ["docker container inspect*PortBindings}}{{println*", 1, ""],
  "the closed start after the migration": ["docker compose*.closed up -d *app", 1, ""],
  "the opening": ["docker compose* stop", 1, ""],
  "the second start": ["docker compose*compose.yaml up -d *", 1, ""],
  "the saving of the failed state": ["restic backup *", 3, "-crash"],
  "the restore": ["restic restore *", 1, "-crash"],
} as const;
type Step = keyof typeof STEPS;

const OPENED: readonly Step[] = ["the opening", "the second start"];

beforeAll(async () => {
  orders = await Orders.start("data-interrupted-release", {}, "ext4");
  await installTraps(orders.node);
});
afterAll(() => orders?.data.stop());

/** Releases the next version up to a step, and returns the run once the fault has happened there. */
async function interrupt(step: Step, fault: (kill: () => void) => Promise<unknown>) {
  const { data, node } = orders;
  const [pattern, nth, suffix] = STEPS[step];
  const tag = `${++last}${suffix}`;
  await orders.merge(tag);
  await setTrap(node, pattern, nth);
  const run = data.repository.start(join(data.repository.directory, ".git/pid"), "reconcile");
  await awaitTrap(node);
  await fault(() => run.process.kill("SIGKILL"));
  await releaseTrap(node);
  return { tag, ...(await run.ended) };
}

const awaitRest = (): Promise<string> =>
  sh(
    orders.node,
    "timeout 110 sh -c 'while pgrep -f [/]undo/role:orders/guard; do sleep 0.5; done'; flock /var/lib/rollcall/lock true",
  );

const FAULTS = {
  "the script is killed": () => sh(orders.node, KILL_SCRIPT),
  "the power is cut": () => cutPower(orders.node),
  "the controller is killed": async (kill: () => void) => kill(),
};

describe.each(Object.keys(STEPS) as Step[])("in %s", (step) => {
  it.each(Object.keys(FAULTS))("%s: one version runs on its own data, with every order", async (name) => {
    await orders.whileOrdering(async () => {
      const { tag } = await interrupt(step, FAULTS[name]);
      await awaitRest();
      const goesOn = OPENED.includes(step) || (name === "the controller is killed" && !tag.endsWith("crash"));
      if (goesOn) running = tag;
      // The node takes a release back by itself, and the next run opens one that has passed.
      else
        await expect
          .poll(() => askShop(orders.node.address, "").catch(String), { timeout: 60_000 })
          .toBe(`version=${running}`);
      if (goesOn || name === "the controller is killed")
        await orders.data.run(goesOn ? 0 : 1, "reconcile", "--take-over-lock", "--reason", "it was killed");
    });
    await orders.expectRunning(running);
  });
});

const OBSTACLES = {
  "the repository cannot be reached": () => cutLink(orders.data.vault),
  "the repository's disk is full": () => fillDisk(orders.data.vault),
  "the node's disk is full": () => fillDisk(orders.node),
};

async function obstruct(step: Step, obstacle: string, beforeRepair = async () => {}): Promise<string> {
  let repair = async (): Promise<unknown> => null;
  const { code, stdout } = await interrupt(step, async () => {
    repair = await OBSTACLES[obstacle]();
  });
  await beforeRepair().finally(repair);
  expect(code, stdout).not.toBe(0);
  return stdout;
}

it.each(Object.keys(OBSTACLES))("if %s in the second pass, the old version resumes", async (obstacle) => {
  await orders.whileOrdering(() => obstruct("the second pass", obstacle));
  await orders.expectRunning(running);
});

it.each([
  ["the repository cannot be reached", "the restore"],
  ["the repository's disk is full", "the saving of the failed state"],
  ["the node's disk is full", "the saving of the failed state"],
] as const)("if %s in %s, the stack stays stopped until its data is back", async (obstacle, step) => {
  const expectStopped = async () => expect(await sh(orders.node, "docker ps -q -f name=orders-")).toBe("");

  await orders.whileOrdering(async () => {
    const printed = await obstruct(step, obstacle, expectStopped);
    await awaitRest();

    // On a full disk, a failed rollback may be unable to disarm its guard, which then finishes it once there is room.
    const guardState = await sh(orders.node, "cat /var/lib/rollcall/undo/role:orders/state || true");
    if (obstacle === "the node's disk is full" && guardState.startsWith("undone ")) return;

    await expectStopped();
    await orders.data.runPrinted(0, printed, /^restore n1/);
  });
  await orders.expectRunning(running);
});

it("a release that has no rollback stays closed, and no run opens it, until the printed command has run", async () => {
  const rollout = "on_failure: print";
  await orders.whileOrdering(async () => {
    await orders.merge(`${++last}-crash`, { rollout });
    const printed = await orders.data.run(1, "reconcile");
    await orders.merge(running);
    await orders.data.run(1, "reconcile");
    expect(await askShop(orders.node.address, "").catch(() => "closed")).toBe("closed");
    await orders.data.runPrinted(0, printed, /^restore n1/);
  });
  await orders.expectRunning(running);
});

it.each([
  ["job", "hang"],
  ["job", "sick"],
  ["start", "crash"],
  ["start", "hang"],
  ["start", "sick"],
] as const)("a migration at the %s is undone after a %s, and loses no order", async (migrates, fault) => {
  await orders.merge(`${++last}-${fault}`, { migrates });
  expect(await orders.whileOrdering(() => orders.data.run(1, "reconcile"))).toContain("and was rolled back");
  await orders.expectRunning(running);
});
