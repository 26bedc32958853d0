import { describe, expect, it } from "vitest";
import { planVerification } from "../../../../src/features/backups/restore/plan/repeated-restore.ts";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";
import { advisedCommands, typeCommand } from "../../../support/workspace/type-command.ts";

const unit = "role:shop";
const flat = ({ text }) => text.replace(/\s+/g, " ");

function countRestores({ desk }, node = "n1") {
  return desk.nodes.get(node).journal.filter(({ operation }) => operation.name === "restore-stack-data").length;
}

async function released(...tags: string[]) {
  const fleet = new MigratingFleet();
  for (const tag of tags) {
    fleet.merge({ tag });
    expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  }
  return fleet;
}

/** Breaks the command in the request that runs this operation, which a trial on a copy of the fleet finds. */
async function interrupt({ desk }, command, { node = "n1", operation = "restore-stack-data", ...fault } = {}) {
  const journal = [];
  for (let nth = 0; nth < 20; nth++) {
    const trial = desk.clone();
    const on = { kind: "change", nth };
    trial.nodes.get(node).journal = journal;
    trial.faults = [{ node, on, fault: "controller-killed", at: "end", orphan: "finishes" }];
    await command(trial).catch(() => null);
    if (!journal.some((entry) => entry.operation.name === operation)) continue;

    desk.faults = [{ node, on, fault: "link-lost", at: { step: 0, operation: 0 }, orphan: "finishes", ...fault }];
    const answer = await command(desk);
    desk.faults = [];
    return answer;
  }
  throw new Error(`the command does not run ${operation}`);
}

const restoreLatest = (desk) => desk.restore("n1", { unit, snapshot: "latest" });
const SLOW = { orphan: { boundaries: 1 } };

describe("a restore whose link is lost", () => {
  it.each([
    ["has finished", {}],
    ["is still running", SLOW],
    ["has died", { orphan: "dies" }],
  ])("and that %s is done once, and a third command restores again", async (_, fault) => {
    const fleet = await released("1");
    const lost = await interrupt(fleet, restoreLatest, fault);
    expect(flat(lost)).toMatch(/next: rollcall restore role:shop n1 --snapshot latest .*reads the result/);
    expect(lost.text).not.toContain("not finished");

    const again = await restoreLatest(fleet.desk);
    expect([again.exit, countRestores(fleet)], again.text).toEqual([0, 1]);

    await restoreLatest(fleet.desk);
    expect(countRestores(fleet)).toBe(2);
  });

  it.each([{}, { unit, snapshot: "latest" }])("is only verified by %j, also after another run", async (options) => {
    const fleet = await released("1");
    await interrupt(fleet, restoreLatest);
    await fleet.desk.reconcile();

    expect(flat(await fleet.desk.restore("n1", { ...options, dryRun: true }))).toContain("would only be verified");
    const again = await fleet.desk.restore("n1", options);
    expect([again.exit, countRestores(fleet), again.text]).toEqual([0, 1, expect.stringContaining("already restored")]);
  });

  it("starts no earlier release if a later one has stayed since", async () => {
    const fleet = await released("1");
    await interrupt(fleet, restoreLatest);
    fleet.late.add("2");
    fleet.merge({ tag: "2" });
    await fleet.desk.reconcile();

    await fleet.desk.restore("n1");
    expect([fleet.tagOn("n1"), countRestores(fleet)]).toEqual(["2", 1]);
  });

  it("and that hangs is called running, and nothing advises another restore", async () => {
    const fleet = await released("1");
    await interrupt(fleet, restoreLatest, { orphan: "hangs" });
    expect(flat(await restoreLatest(fleet.desk))).toContain("n1 is still working on its data");

    const run = flat(await fleet.desk.reconcile());
    expect(run).toContain("the node is still working on it");
    expect(run).not.toContain("rollcall restore");
  });
});

it("a repeated restore prints the undo of the first", async () => {
  const fleet = new ShopFleet();
  const node = fleet.add("n1", true);
  fleet.merge();
  await fleet.desk.reconcile();
  fleet.setOrders(node, "saved");
  fleet.save(node);
  await interrupt(fleet, restoreLatest, { operation: "restore-data" });
  fleet.setOrders(node, "saved, and later");

  const again = await restoreLatest(fleet.desk);
  expect([fleet.orders(node), again.text]).toEqual(["saved, and later", expect.stringContaining("to undo it")]);
});

it("after a backup other than its own, latest has two readings", () => {
  const snapshots = ["c", "b", "a"].map((id) => ({ id, dataId: "1", state: "complete", at: "2027-01-01T00:00:00Z" }));
  const order = { node: { name: "n1" }, snapshot: "latest", from: null, to: null };
  const plan = (snapshot, hour = "00") =>
    planVerification(
      order,
      { role: { unit }, set: {} },
      { snapshots },
      { snapshot },
      new Date(`2027-01-01T${hour}:01Z`),
    );
  expect(plan("b").isRequested).toBe(true);
  expect(plan("c", "09").isRequested).toBe(true);
  expect(() => plan("b", "09")).toThrow("backups have followed");
  expect(() => plan("a")).toThrow("backups have followed");
});

it("a repeated rollback of data restores once, and prints the undo", async () => {
  const fleet = await released("1", "2", "3");
  const rollBack = (desk) => desk.rollBack(unit, { withData: true });
  expect(flat(await interrupt(fleet, rollBack))).toContain("the result is not known yet");

  const again = await rollBack(fleet.desk);
  expect([again.exit, countRestores(fleet), fleet.tagOn("n1")], again.text).toEqual([0, 1, "2"]);
  expect(again.text).toContain("to bring those writes back");
});

it.each([null, "latest"])("a repeated move with the snapshot %s restores once", async (snapshot) => {
  const fleet = Object.assign(new ShopFleet(), { storage: "a named volume" });
  const nodes = [fleet.add("n1", true), fleet.add("n2", false)];
  for (const holder of nodes) {
    for (const node of nodes) node.hasRole = node === holder;
    fleet.merge();
    await fleet.desk.reconcile();
  }
  fleet.desk.nodes.get("n2").journal = [];
  const move = (desk) => desk.restore("n2", { unit, from: "n1", snapshot });
  await interrupt(fleet, move, { node: "n2" });

  const again = await move(fleet.desk);
  expect([again.exit, countRestores(fleet, "n2")], again.text).toEqual([0, 1]);
});

it.each([
  ["good", 0, "2"],
  ["failing", 1, "1"],
])("after a %s closed release loses its link, the advice is the run that waits for it", async (kind, exit, tag) => {
  const fleet = await released("1");
  if (kind === "failing") fleet.crashes("2");
  fleet.merge({ tag: "2" });
  const lost = await interrupt(fleet, (desk) => desk.reconcile(), { operation: "close-stack", ...SLOW });
  expect(flat(lost)).toContain("next: once it answers: rollcall reconcile");

  const again = await fleet.desk.reconcile();
  expect([again.exit, fleet.tagOn("n1")], again.text).toEqual([exit, tag]);
  expect(again.text).not.toContain("rollcall restore");
});

it.each([
  ["is back", false],
  ["stays away", true],
])("no command calls a release failed whose node lost its link and %s", async (_, isAway) => {
  const fleet = await released("1");
  const { desk } = fleet;
  fleet.merge({ tag: "2" });
  const lost = await interrupt(fleet, (own) => own.reconcile(), { operation: "close-stack" });
  expect(lost).toMatchObject({ exit: 1, text: expect.stringContaining("result unknown") });
  expect(lost.document.units).toContainEqual(expect.objectContaining({ unit, standing: "failed" }));

  if (isAway) desk.faults = [{ node: "n1", fault: "unreachable" }];
  const texts = [lost.text];
  for (const command of ["board", "plan", "nodeList", "audit", "board", "reconcile"]) {
    texts.push((await desk[command]()).text, (await desk.status(unit)).text, (await desk.log(unit)).text);
  }
  expect([...new Set(texts.filter((text) => /(?<!retries the )failed/i.test(text)))]).toEqual([]);
});

it.each([
  ["restore", restoreLatest],
  ["rollback with data", (desk) => desk.rollBack(unit, { withData: true })],
])("a %s that is killed before it prints its result is reported by its repetition", async (_, command) => {
  const fleet = await released("1", "2");
  fleet.desk.report = () => {
    throw new Error("killed");
  };
  await expect(command(fleet.desk)).rejects.toThrow("killed");

  fleet.desk.report = undefined;
  const { exit, text } = await command(fleet.desk);
  expect([exit, countRestores(fleet), text]).toEqual([
    0,
    1,
    expect.stringMatching(/already restored|bring those writes back/),
  ]);
});

it.each([
  ["answers again at once", false],
  ["stays away until the command ends", true],
])("the advice finishes a rollback of data whose node loses its link and %s", async (_, isAway) => {
  const fleet = await released("1", "2");
  const { desk } = fleet;
  const cutLink = () => {
    const hasBegun = desk.sent.at(-1).steps.some(({ operations }) => operations.at(-1)?.name === "restore-stack-data");
    if (hasBegun) desk.faults.push({ node: "n1", fault: "unreachable" });
    else desk.afterVisit = cutLink;
  };
  const lost = await interrupt(fleet, (own) => {
    if (own === desk && isAway) desk.afterVisit = cutLink;
    return own.rollBack(unit, { withData: true });
  });

  const again = await typeCommand(desk, advisedCommands(lost.text.split("next:")[1])[0]);
  expect([again.exit, countRestores(fleet), fleet.tagOn("n1")], lost.text + again.text).toEqual([0, 1, "1"]);
});
