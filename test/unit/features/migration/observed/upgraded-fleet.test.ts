import { expect, it } from "vitest";
import { upgradeFromEarlierRelease } from "../../../../support/workspace/earlier-release.ts";
import { file, Staged } from "../../../engine/run/staged-fleet.ts";

const NODES = ["s", "p1", "p2"];
const textsOf = (fleet: Staged) => NODES.map((node) => fleet.text(node, "/etc/a"));

async function released(...texts: string[]): Promise<Staged> {
  const fleet = new Staged();
  for (const text of texts) await fleet.release(fleet.role([file("/etc/a", text)]));
  return fleet;
}

it("a run after an upgrade alone sends nothing to a node, and writes nothing", async () => {
  const { desk } = await released("one", "two");
  await upgradeFromEarlierRelease(desk);
  const { observed } = desk.refs;
  desk.sent.length = 0;

  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  expect([desk.sent, desk.refs.observed]).toEqual([[], observed]);
});

it("a rollback reaches a release from before the conversion", async () => {
  const fleet = await released("one");
  await upgradeFromEarlierRelease(fleet.desk);
  await fleet.release(fleet.role([file("/etc/a", "two")]));

  const { text } = await fleet.desk.rollBack("role:web");
  expect(textsOf(fleet), text).toEqual(["one", "one", "one"]);
});

it("a node that was unreachable during a release and the conversion catches up", async () => {
  const fleet = await released("one");
  fleet.desk.faults = [{ node: "p2", fault: "unreachable" }];
  await fleet.stage(fleet.role([file("/etc/a", "two")]));
  await fleet.desk.signal("promote", "role:web");
  await fleet.desk.reconcile();
  await upgradeFromEarlierRelease(fleet.desk);
  expect(textsOf(fleet)).toEqual(["two", "two", "one"]);

  fleet.desk.faults = [];
  await fleet.desk.audit();
  const { exit } = await fleet.desk.reconcile();
  expect([exit, textsOf(fleet)]).toEqual([0, ["two", "two", "two"]]);
});
