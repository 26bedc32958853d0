import { describe, expect, it } from "vitest";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { simulateRequest } from "../../../../src/simulation/backups.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { DATA, ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

async function started(names = ["n1"], settings: Partial<ShopFleet> = {}): Promise<ShopFleet> {
  const fleet = Object.assign(new ShopFleet(), settings);
  for (const name of names) fleet.add(name, true);
  await ship(fleet, 0);
  for (const node of fleet.nodes) {
    fleet.setOrders(node, `orders of ${node.name}`);
    fleet.save(node);
  }
  return fleet;
}

async function ship(fleet: ShopFleet, exit: number): Promise<string> {
  fleet.merge();
  const answer = await fleet.desk.reconcile();
  expect(answer.exit, answer.text).toBe(exit);
  return answer.text;
}

describe("a rebuilt node", () => {
  it.each(["freeze", "pause", "hold"])(
    "gets the release that it last ran, and its data, during a %s",
    async (obstacle) => {
      const fleet = await started();
      const { desk, nodes } = fleet;
      fleet.release = 2;
      if (obstacle === "freeze") await desk.freeze("an incident");
      fleet.merge();
      if (obstacle === "pause")
        expect(await desk.signal("pause", "role:shop", { reason: "wait" })).toMatchObject({ exit: 0 });
      await desk.reconcile();
      if (obstacle === "hold") expect(await desk.rollBack("role:shop")).toMatchObject({ exit: 0 });
      fleet.rebuild(nodes[0]);
      await desk.reconcile(true);
      await desk.apply();
      expect(fleet.serves(nodes[0])).toBe(false);
      const answer = await desk.restore("n1");
      expect([answer.exit, fleet.releaseOn(nodes[0]), fleet.orders(nodes[0])], answer.text).toEqual([
        0,
        "release 1",
        "orders of n1",
      ]);
    },
  );

  it.each(["a data directory", "a named volume", "an image's volume"] as const)(
    "keeps the last known backup of %s on the board, until it starts without it",
    async (storage) => {
      const fleet = await started(["n1"], { storage });
      const { desk } = fleet;
      const board = async () => (await desk.board()).text.replace(/\s+/g, " ");
      await desk.backUp("role:shop");
      const [backedUp] = /was backed up .*? UTC/.exec(await board());

      fleet.rebuild(fleet.nodes[0]);
      for (const run of [() => desk.audit(), () => desk.reconcile(), () => desk.audit()]) {
        await run();
        expect(await board()).toContain(`${backedUp}; that is the last known backup`);
      }

      await desk.restore("n1", { unit: "role:shop", isEmpty: true });
      expect(await board()).toContain("is not backed up");
    },
  );

  it("holds back no release of the other nodes", async () => {
    const fleet = await started(["n1", "n2", "n3"]);
    fleet.rebuild(fleet.nodes[0]);
    fleet.release = 2;
    expect(await ship(fleet, 1)).toContain("rollcall restore n1");
    expect(await fleet.desk.audit()).toMatchObject({ exit: 1, text: expect.stringContaining("waiting for data") });
    expect(fleet.nodes.map((node) => fleet.releaseOn(node))).toEqual([null, "release 2", "release 2"]);
  });

  it("waits in a fleet without a backup, until its storage has files", async () => {
    const fleet = await started(["n1"], { backup: null });
    const [node] = fleet.nodes;
    fleet.rebuild(node);
    const { exit, text } = await fleet.desk.apply();
    expect([exit, fleet.serves(node)]).toEqual([1, false]);
    expect(text).toContain(DATA);

    fleet.setOrders(node, "copied");
    await ship(fleet, 0);
    expect(fleet.serves(node)).toBe(true);
  });

  it.each([
    ["whose backups are only claimed", []],
    [
      "although another role has put a file there",
      [
        { type: "directory", path: "/var/lib/shop/etc", parents: true },
        { type: "file", path: "/var/lib/shop/etc/borg", content: "all" },
      ],
    ],
  ])("waits for another tool, %s", async (_, beside) => {
    const fleet = await started(["n1"], { backup: { external: "Borg" }, beside });
    expect((await fleet.desk.board()).text).toContain(`${DATA} on n1 is claimed to be backed up by Borg`);
    fleet.rebuild(fleet.nodes[0]);
    await fleet.desk.apply();
    expect((await fleet.desk.restore("n1")).text).toContain("restore it with Borg");
    expect(fleet.serves(fleet.nodes[0])).toBe(false);
    fleet.setOrders(fleet.nodes[0], "from Borg");
    await fleet.desk.apply();
    expect(fleet.serves(fleet.nodes[0])).toBe(true);
  });

  it("changes nothing in a dry run, and starts empty only on request", async () => {
    const fleet = await started();
    fleet.rebuild(fleet.nodes[0]);
    fleet.desk.sent.length = 0;
    expect(await fleet.desk.restore("n1", { dryRun: true })).toMatchObject({ exit: 0 });
    expect(fleet.desk.sent).toEqual([]);
    expect(await fleet.desk.restore("n1", { unit: "role:shop", isEmpty: true })).toMatchObject({ exit: 0 });
    expect([fleet.serves(fleet.nodes[0]), fleet.orders(fleet.nodes[0])]).toEqual([true, ""]);
  });
});

it("a third replica, a renamed node and a renamed role do not wait", async () => {
  const fleet = await started(["n1", "n2"]);
  fleet.add("n3", true);
  await ship(fleet, 0);
  fleet.rename(fleet.nodes[0], "first");
  fleet.role = "store";
  await ship(fleet, 0);
  expect(fleet.nodes.filter((node) => !fleet.serves(node))).toEqual([]);
});

it.each([
  ["data-exists", "n1", { unit: "role:shop" }],
  ["nothing-to-restore", "n1", {}],
  ["unknown-snapshot", "n1", { unit: "role:shop", snapshot: "0123abcd" }],
  ["source-in-use", "n2", { unit: "role:shop", from: "n1" }],
  ["other-stage", "n2", { unit: "role:shop", from: "s1" }],
  ["unknown-source", "n2", { unit: "role:shop", from: "n9" }],
  ["usage", "n2", { isEmpty: true, from: "n1" }],
  ["usage", "n2", { reason: null }],
])("a restore is refused with %s, and changes no data", async (code, node, options) => {
  const fleet = new ShopFleet();
  const holders = [fleet.add("s1", true, "staging"), fleet.add("n1", true)];
  await ship(fleet, 0);
  for (const one of holders) fleet.setOrders(one, "orders");
  fleet.add("n2", true);
  await ship(fleet, 0);
  fleet.desk.sent.length = 0;
  expect(await fleet.desk.restore(node, options)).toMatchObject({ document: { error: { code } } });
  expect(fleet.desk.sent).toEqual([]);
});

it("a backup runs during a freeze, and the board shows it", async () => {
  const fleet = await started();
  await fleet.desk.freeze("an incident");
  expect(await fleet.desk.backUp("role:shop")).toMatchObject({ exit: 0 });
  expect(await fleet.desk.backUp("role:shop", true)).toMatchObject({ exit: 0 });
  expect((await fleet.desk.board()).text).toMatch(/was backed up .*, and drilled/);
});

it("the audit fails once two scheduled backups have passed without one", async () => {
  const fleet = await started();
  fleet.desk.nodes.get("n1").nowMs = fleet.desk.nowMs;
  await fleet.desk.backUp("role:shop");
  fleet.desk.nowMs += 47 * 3_600_000;
  expect(await fleet.desk.audit()).toMatchObject({ exit: 0 });
  fleet.desk.nowMs += 3 * 3_600_000;
  expect(await fleet.desk.audit()).toMatchObject({
    exit: 1,
    text: expect.stringContaining("two scheduled backups have passed"),
  });
});

it.each([true, false])(
  "a move beside two other nodes waits, whether or not it is one merge (%s)",
  async (isOneMerge) => {
    const fleet = await started(["n1", "n2", "n3"]);
    fleet.nodes[1].hasRole = false;
    if (!isOneMerge) await ship(fleet, 0);
    const target = fleet.add("n4", true);
    expect(await ship(fleet, 1)).toContain("restore role:shop n4 --from n2");
    expect(await fleet.desk.restore("n4", { unit: "role:shop", from: "n2" })).toMatchObject({ exit: 0 });
    expect(fleet.orders(target)).toBe("orders of n2");
    fleet.add("n5", true);
    await ship(fleet, 0);
  },
);

it.each(["freeze", "pause", "hold"])("a move during a %s is refused before the old node stops", async (obstacle) => {
  const fleet = await started();
  const { desk, nodes } = fleet;
  fleet.release = 2;
  await ship(fleet, 0);
  if (obstacle === "hold") expect(await desk.rollBack("role:shop")).toMatchObject({ exit: 0 });
  nodes[0].hasRole = false;
  fleet.add("n2", true);
  if (obstacle === "freeze") await ship(fleet, 1);
  else fleet.merge();
  if (obstacle === "freeze") await desk.freeze("an incident");
  if (obstacle === "pause") await desk.signal("pause", "role:shop", { reason: "wait" });
  await desk.reconcile();
  const refused = await desk.restore("n2", { unit: "role:shop", from: "n1" });
  expect([refused.exit, fleet.serves(nodes[0])], refused.text).toEqual([2, true]);
  expect(refused.text).toContain("nothing was moved");
  const lift = { freeze: "unfreeze", pause: "resume", hold: "start" }[obstacle];
  expect(refused.next.join()).toContain(lift);
  await (obstacle === "freeze" ? desk.unfreeze() : desk.signal(lift, "role:shop", { reason: "it is correct" }));
  expect(await desk.restore("n2", { unit: "role:shop", from: "n1" })).toMatchObject({ exit: 0 });
  expect(fleet.orders(nodes[1])).toBe("orders of n1");
});

it("a move back before any other run gets the later data, and not the node's own backup", async () => {
  const fleet = await started();
  const [first] = fleet.nodes;
  first.hasRole = false;
  const second = fleet.add("n2", true);
  await ship(fleet, 1);
  expect(await fleet.desk.restore("n2", { unit: "role:shop", from: "n1" })).toMatchObject({ exit: 0 });
  fleet.setOrders(second, "later orders");
  [first.hasRole, second.hasRole] = [true, false];
  expect(await ship(fleet, 1)).toContain("restore role:shop n1 --from n2");
  await fleet.desk.reconcile();
  expect(fleet.serves(second)).toBe(true);
  const { exit, next } = await fleet.desk.restore("n1");
  expect(exit).toBe(2);
  expect(await fleet.type(next[0])).toMatchObject({ exit: 0 });
  expect([fleet.orders(first), fleet.serves(first), fleet.serves(second)]).toEqual(["later orders", true, false]);
  await ship(fleet, 0);
  fleet.add("n3", true);
  expect(await ship(fleet, 0)).not.toContain("--from n2");
});

it("a move whose new node has started and failed can be reverted, with what that node has taken", async () => {
  const fleet = await started(["n1"], { keys: { health: ["answers"] } });
  const [first] = fleet.nodes;
  first.hasRole = false;
  const second = fleet.add("n2", true);
  fleet.desk.nodes.get("n2").commands.set("answers", { exitCode: 1, output: "" });
  await ship(fleet, 1);
  const moved = await fleet.desk.restore("n2", { unit: "role:shop", from: "n1" });
  expect(moved.exit, moved.text).toBe(1);
  fleet.setOrders(second, "later orders");
  [first.hasRole, second.hasRole] = [true, false];
  const [command] = /rollcall restore role:shop n1 --from n2/.exec(await ship(fleet, 1));
  await fleet.desk.reconcile();
  expect(await fleet.type(command)).toMatchObject({ exit: 0 });
  expect([fleet.orders(first), fleet.serves(first)]).toEqual(["later orders", true]);
  await ship(fleet, 0);
});

it("such a move is finished by the board's command, and no advice replaces what that node has taken", async () => {
  const fleet = await started(["n1"], { keys: { health: ["answers"] } });
  const { desk } = fleet;
  fleet.nodes[0].hasRole = false;
  const second = fleet.add("n2", true);
  desk.nodes.get("n2").commands.set("answers", { exitCode: 1, output: "" });
  await ship(fleet, 1);
  const move = () => desk.restore("n2", { unit: "role:shop", from: "n1" });
  expect((await move()).text).toMatch(/restored from .* not verified.*next: rollcall board/s);
  fleet.setOrders(second, "later orders");
  expect((await move()).text).toMatch(/rollcall board.*discards/s);
  expect((await desk.board()).text).toContain("rollcall rollout retry role:shop");
  desk.nodes.get("n2").commands.delete("answers");
  await desk.signal("retry", "role:shop");
  expect([(await desk.reconcile()).exit, fleet.orders(second)]).toEqual([0, "later orders"]);
});

it("such a move that goes on to a third node is offered the later data", async () => {
  const fleet = await started(["n1"], { keys: { health: ["answers"] } });
  fleet.nodes[0].hasRole = false;
  const second = fleet.add("n2", true);
  fleet.desk.nodes.get("n2").commands.set("answers", { exitCode: 1, output: "" });
  await ship(fleet, 1);
  await fleet.desk.restore("n2", { unit: "role:shop", from: "n1" });
  second.hasRole = false;
  fleet.add("n3", true);
  expect(await ship(fleet, 1)).toContain("restore role:shop n3 --from n2");
  expect((await fleet.desk.reconcile()).text).toContain("restore role:shop n3 --from n2");
});

it("no run finishes an abandoned move, and the command takes a new last backup", async () => {
  const fleet = await started();
  const [first] = fleet.nodes;
  first.hasRole = false;
  const second = fleet.add("n2", true);
  await ship(fleet, 1);
  const spared = { whole: [], directories: [] };
  const snapshot = "a".repeat(64);
  simulateRequest(fleet.desk.nodes.get("n2"), { name: DATA, snapshot, repository: "n1", overwrites: false, spared });
  putFile(fleet.desk.nodes.get("n2"), dataFilePath(DATA, "begun"), `${snapshot}\n`);
  fleet.setOrders(first, "later orders");
  fleet.desk.sent.length = 0;
  expect((await fleet.desk.reconcile(true)).text).toContain("restore role:shop n2 --from n1");
  expect(JSON.stringify(fleet.desk.sent)).not.toContain("restore-data");
  expect(await fleet.desk.restore("n2", { unit: "role:shop", from: "n1" })).toMatchObject({ exit: 0 });
  expect([fleet.orders(second), fleet.serves(first)]).toEqual(["later orders", false]);
});

it("of two nodes that have left, the one that a restore has not named is offered next", async () => {
  const fleet = await started(["n1", "n2"]);
  for (const node of fleet.nodes) node.hasRole = false;
  for (const name of ["n3", "n4"]) fleet.add(name, true);
  await ship(fleet, 1);
  await fleet.desk.restore("n3", { unit: "role:shop", from: "n2" });
  expect(await ship(fleet, 1)).toContain("restore role:shop n4 --from n1");
});

it("a move that was started empty by mistake can still be made, with a last backup", async () => {
  const fleet = await started();
  fleet.nodes[0].hasRole = false;
  const target = fleet.add("n2", true);
  await ship(fleet, 1);
  await fleet.desk.restore("n2", { unit: "role:shop", isEmpty: true });
  fleet.setOrders(target, "a fresh file");
  fleet.setOrders(fleet.nodes[0], "later orders");
  const { next } = await fleet.desk.restore("n2", { unit: "role:shop", from: "n1" });
  expect(next[0]).toContain("--snapshot latest");
  expect(await fleet.type(next[0])).toMatchObject({ exit: 0 });
  expect(fleet.orders(target)).toBe("later orders");
});

it("a restore does not start a role on the files that a new machine came with", async () => {
  const fleet = await started();
  fleet.rebuild(fleet.nodes[0]);
  fleet.setOrders(fleet.nodes[0], "a fresh file");
  const { next } = await fleet.desk.restore("n1");
  expect(fleet.serves(fleet.nodes[0])).toBe(false);
  expect(await fleet.type(next[0])).toMatchObject({ exit: 0 });
  expect(fleet.orders(fleet.nodes[0])).toBe("orders of n1");
});

it("neither does a run, until the printed command keeps those files", async () => {
  const fleet = await started();
  fleet.rebuild(fleet.nodes[0]);
  fleet.setOrders(fleet.nodes[0], "a file of another role");
  const { text } = await fleet.desk.apply();
  expect(fleet.serves(fleet.nodes[0])).toBe(false);
  expect(await fleet.type(/rollcall restore \S+ n1 --as-is/.exec(text)[0])).toMatchObject({ exit: 0 });
  expect([fleet.serves(fleet.nodes[0]), fleet.orders(fleet.nodes[0])]).toEqual([true, "a file of another role"]);
});

it("the old node of a move stays in its load balancer until the new one has the data", async () => {
  const drain = { out: "echo out", in: "echo in" };
  const fleet = await started(["n1"], { keys: { drain } });
  const outs = () => JSON.stringify(fleet.desk.sent).split(drain.out).length - 1;
  fleet.nodes[0].hasRole = false;
  fleet.add("n2", true);
  fleet.desk.sent.length = 0;
  const printed = await ship(fleet, 1);
  expect(printed).toMatch(/waits for the data.*rollcall restore role:shop n2 --from n1/s);
  await fleet.desk.reconcile();
  expect(outs(), printed).toBe(0);
  expect(await fleet.desk.restore("n2", { unit: "role:shop", from: "n1" })).toMatchObject({ exit: 0 });
  const onOldNode = JSON.stringify(fleet.desk.sent.filter(({ node }) => node === "n1"));
  expect(onOldNode.match(/echo out|echo in|hand-over/g)).toEqual([drain.out, "hand-over"]);
  fleet.desk.sent.length = 0;
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  expect([outs(), fleet.orders(fleet.nodes[1])]).toEqual([1, "orders of n1"]);
});

it.each([
  ["its drain", 0],
  ["its last backup", 1],
])("the old node of a move returns to service if %s fails", async (_what, nth) => {
  const fleet = await started(["n1"], { keys: { drain: { out: "echo out", in: "echo in" } } });
  const { desk, nodes } = fleet;
  nodes[0].hasRole = false;
  fleet.add("n2", true);
  await ship(fleet, 1);

  const failure = {
    fault: "effect-fails",
    step: 0,
    operation: 0,
    code: "command-failed",
    detail: "",
    done: false,
  } as const;
  desk.faults = [{ ...failure, node: "n1", on: { kind: "change", nth } }];
  expect(await desk.restore("n2", { unit: "role:shop", from: "n1" })).toMatchObject({ exit: 2 });
  expect([
    fleet.serves(nodes[0]),
    JSON.stringify(desk.sent)
      .match(/echo (out|in)/g)
      .at(-1),
  ]).toEqual([true, "echo in"]);

  desk.faults = [];
  expect(await desk.restore("n2", { unit: "role:shop", from: "n1" })).toMatchObject({ exit: 0 });
});

it.each([
  ["a secret", { secret_ref: "env:KEY" }, "correct-horse"],
  ["a variable", "{{ key }}", "correct-horse"],
  ["a part of a text", "x-{{ key }}", "x-correct-horse"],
])("the password of a backup in a role with Jinja can be %s", async (_what, password, value) => {
  const keys = { vars: { key: { secret_ref: "env:KEY" }, host: "vault" } };
  const fleet = await started(["n1"], { keys, backup: { repository: "sftp:{{ host }}:backups", password } });
  const text = contentText(fleet.desk.nodes.get("n1").files.get("/etc/rollcall-backup.env").content);
  expect(text.replace(/["']/g, "")).toContain(`RESTIC_REPOSITORY=sftp:vault:backups\nRESTIC_PASSWORD=${value}\n`);
  expect(JSON.stringify(fleet.desk.refs, (_, one) => (one instanceof Map ? [...one] : one))).not.toContain(
    "correct-horse",
  );
});

it("no merge carries out a restore that was abandoned, and the printed command cancels it", async () => {
  const fleet = await started();
  const request = {
    name: DATA,
    snapshot: "a".repeat(64),
    repository: "n1",
    overwrites: true,
    spared: { whole: [], directories: [] },
  };
  simulateRequest(fleet.desk.nodes.get("n1"), request);
  fleet.release = 2;
  fleet.desk.sent.length = 0;
  expect(await ship(fleet, 1)).toContain("rollcall restore role:shop n1 --as-is");
  expect(await fleet.desk.restore("n1", { unit: "role:shop", isEmpty: true })).toMatchObject({ exit: 0 });
  await ship(fleet, 0);
  expect(JSON.stringify(fleet.desk.sent)).not.toContain("restore-data");
});
