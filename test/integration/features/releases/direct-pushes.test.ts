import { expect, it } from "vitest";
import { closeServers } from "../../../support/github/forge-fixture.ts";
import { ApplicationCi, COMPOSE, fleetSettings, MANIFEST, SHOP } from "../../../support/github/team/application-ci.ts";
import type { Edits } from "../../../support/github/team/memory-git.ts";
import { role } from "../../../support/github/team/shop.ts";

closeServers();
const ALLOWED = fleetSettings({}, { direct_pushes: "restart" });
const tag = (number: number, holders = "[]"): Edits => ({
  [MANIFEST]: SHOP.replace('"0"', `"${number}"`).replace("holds_data: []", `holds_data: ${holders}`),
});
const stack = (text: string): Edits => ({ "host-roles/shop/files/shop/compose.yaml": text });

async function push({ team }: ApplicationCi, edits: Edits): Promise<string> {
  team.push(edits);
  return (await team.reconcile()).text;
}

it("a pushed tag is held without the key, which the refusal names", async () => {
  const ci = await ApplicationCi.start();
  expect(await push(ci, tag(1))).toContain("set github.direct_pushes to restart");
  expect(ci.tags()).toEqual([0, 0]);
});

it("the key counts for later pushes, and not for its own", async () => {
  const ci = await ApplicationCi.start();
  await push(ci, { ...ALLOWED, ...tag(1) });
  await ci.team.reconcile();
  expect(ci.tags()).toEqual([0, 0]);

  await push(ci, tag(0));
  await push(ci, { ...tag(2), ...role("api", { limit: "2" }) });
  expect(ci.tags()).toEqual([2, 2]);
});

it.each([
  ["instead of", COMPOSE.replaceAll("data:", "other:")],
  ["lose its service", COMPOSE.replace("  app:", "  web:")],
  ["trust changes", COMPOSE.replace("restart:", "privileged: true\n    restart:")],
])("a push is still held with the reason: %s", async (reason, text) => {
  const ci = await ApplicationCi.start(ALLOWED);
  expect(await push(ci, { ...tag(1), ...stack(text) })).toMatch(
    new RegExp(`direct_pushes does not cover this: .*${reason}`),
  );
  expect(ci.tags()).toEqual([0, 0]);
});

it("neither a build nor a push starts older code on newer data", async () => {
  const holding = "[app]";
  const ci = await ApplicationCi.start({ ...ALLOWED, ...tag(1, holding) });
  await push(ci, tag(2, holding));
  expect((await ci.release(1)).ending).toBe("2 needs-person below-data");
  expect(await push(ci, tag(1, holding))).toContain("older than its data");
  expect(ci.tags()).toEqual([2, 2]);
});

it.each([false, true])(
  "after a rollback, pushes and unattended updates wait for a person (reverted: %s)",
  async (isReverted) => {
    const ci = await ApplicationCi.start(ALLOWED);
    await ci.rollBack(await ci.team.land(tag(1)));
    if (isReverted) expect(await push(ci, tag(0))).not.toContain("nobody reviewed");
    const { document } = await ci.team.check(await ci.team.open(tag(2)));
    expect(document.plan.unattended.obstacles).toContainEqual({ kind: "plan", message: "role:shop is rolled back" });

    for (const number of [2, 3]) expect(await push(ci, tag(number))).toContain("role:shop is rolled back");
    expect(ci.tags()).toEqual([0, 0]);

    await ci.team.reconcile({ accept: "3 is corrected" });
    await push(ci, tag(4));
    expect(ci.tags()).toEqual([4, 4]);
  },
);

it("the key's limits also hold while GitHub is down", async () => {
  const ci = await ApplicationCi.start(ALLOWED);
  ci.team.push(tag(1));
  await ci.team.reconcile({ forge: null });
  expect(ci.tags()).toEqual([1, 1]);

  await ci.rollBack(await ci.team.land(tag(2)));
  ci.team.push(tag(3));
  const { text } = await ci.team.reconcile({ forge: null });
  expect([ci.tags(), text]).toEqual([[1, 1], expect.stringContaining("role:shop is rolled back")]);
});

it("the key, pushed as the refusal advises, also covers the tags after a held one", async () => {
  const ci = await ApplicationCi.start();
  await push(ci, tag(1));
  await push(ci, ALLOWED);
  expect(await push(ci, tag(2))).not.toContain("does not cover");
  expect(ci.tags()).toEqual([2, 2]);
});

it.each([
  ["removal", COMPOSE.replace("  app:", "  web:")],
  ["change of storage", COMPOSE.replaceAll("data:", "other:")],
])("a reviewed %s that waits for an offline node stops neither a push nor a build", async (_change, text) => {
  const offline = { faults: [{ node: "web-01", fault: "unreachable" }] };
  const ci = await ApplicationCi.start(ALLOWED);
  await ci.team.land(stack(text), offline);

  ci.team.push(tag(1));
  await ci.team.reconcile(offline);
  expect(ci.tags()).toEqual([1, 0]);
  expect([(await ci.release(2, offline)).ending, ci.tags()]).toEqual(["4 unreachable unreachable", [2, 0]]);
});

it("a held removal still stops the next push and the next build", async () => {
  const ci = await ApplicationCi.start(ALLOWED);
  await push(ci, stack(COMPOSE.replace("  app:", "  web:")));
  expect(await push(ci, tag(1))).toContain("lose its service");
  expect([(await ci.release(2)).ending, ci.tags()]).toEqual(["2 needs-person removal", [0, 0]]);
});
