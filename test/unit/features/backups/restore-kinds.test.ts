import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { simulateRequest } from "../../../../src/simulation/backups.ts";
import { removeFile } from "../../../../src/simulation/files/file-operations.ts";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";
import { DATA, ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

const unit = "role:shop";
const MOVE = { unit, from: "n1" };
/** Only the first machine of n1 has this group, so the file fails on any other. */
const NEEDS_GROUP = { type: "file", path: "/etc/engine", content: "a", group: "media" };
const flat = ({ text }) => text.replace(/\s+/g, " ");

/** Merges the fleet with further keys in the files of some roles. */
function merge(fleet: ShopFleet, roles: Record<string, object> = {}): void {
  fleet.merge();
  const files = { ...fleet.desk.files };
  for (const [name, keys] of Object.entries(roles)) {
    const path = `host-roles/${name}.yaml`;
    files[path] = JSON.stringify({ ...JSON.parse(files[path]), ...keys });
  }
  fleet.desk.files = files;
}

async function started(settings: Partial<ShopFleet> = {}, roles = {}): Promise<ShopFleet> {
  const fleet = Object.assign(new ShopFleet(), settings);
  const node = fleet.add("n1", true);
  fleet.desk.nodes.get("n1").groups.add("media");
  merge(fleet, roles);
  const answer = await fleet.desk.reconcile();
  expect(answer.exit, answer.text).toBe(0);

  fleet.setOrders(node, "orders");
  fleet.save(node);
  fleet.desk.sent.length = 0;
  return fleet;
}

async function rebuilt(settings: Partial<ShopFleet> = {}, roles = {}): Promise<ShopFleet> {
  const fleet = await started(settings, roles);
  fleet.rebuild(fleet.nodes[0]);
  return fleet;
}

/** Main has given the shop of n1 to n2. */
async function moving(settings: Partial<ShopFleet> = {}, roles = {}): Promise<ShopFleet> {
  const fleet = await started(settings, roles);
  fleet.nodes[0].hasRole = false;
  fleet.add("n2", true);
  merge(fleet, roles);
  await fleet.desk.reconcile();
  fleet.desk.sent.length = 0;
  return fleet;
}

/** A line without a time is no snapshot, so the node's list is empty. */
function hideSnapshots({ desk }, node: string): void {
  desk.nodes.get(node).values.set("snapshot-time-and-size", "none");
}

function failChange({ desk }, node: string, nth: number): void {
  const failure = { fault: "effect-fails", step: 0, operation: 0, code: "command-failed", detail: "no", done: false };
  desk.faults = [{ ...failure, node, on: { kind: "change", nth } }];
}

describe("a dry run sends nothing, and prints the plan of", () => {
  it.each([
    ["an empty start", rebuilt, "n1", { unit, isEmpty: true }, "would start with its storage as it is"],
    ["a rebuild", rebuilt, "n1", {}, "only then can it read the repository"],
    ["a snapshot", started, "n1", { unit, snapshot: "latest" }, "its present data would be saved, and then replaced"],
    ["a move", moving, "n2", MOVE, "would get a last backup, for which it is stopped on n1"],
  ])("%s", async (_, prepare, node, options, expected) => {
    const { desk } = await prepare();
    const answer = await desk.restore(node, { ...options, dryRun: true, reason: null });
    expect([answer.exit, flat(answer), desk.sent]).toEqual([0, expect.stringContaining(expected), []]);
  });
});

it.each([
  [{ unit, to: "v1", keepsImages: true }, "contradict each other"],
  [{ to: "v1" }, "--to needs a role"],
  [{ unit, snapshot: "yesterday" }, "neither a snapshot's id nor a time"],
  [{ unit: "role:shoe" }, "role:shoe"],
  [{ unit, to: "v9" }, "v9"],
])("the order %j is refused, and sends nothing", async (options, expected) => {
  const { desk } = await started();
  const { document } = await desk.restore("n1", options);
  expect([document.error.message, desk.sent]).toEqual([expect.stringContaining(expected), []]);
});

describe("a rebuild", () => {
  it("is refused if no role gives the node a backup", async () => {
    const { desk } = await rebuilt({ backup: null });
    expect((await desk.restore("n1")).document.error.message).toBe("no role gives n1 a backup");
  });

  it("without a snapshot is refused, and starts without data only with --allow-missing", async () => {
    const fleet = await rebuilt();
    hideSnapshots(fleet, "n1");
    expect((await fleet.desk.restore("n1")).document.error.message).toContain(`has no backup of ${DATA}`);
    expect(fleet.serves(fleet.nodes[0])).toBe(false);

    const answer = await fleet.desk.restore("n1", { allowsMissing: true });
    expect([answer.exit, fleet.serves(fleet.nodes[0])], answer.text).toEqual([0, true]);
  });

  it("names a missing owner and a missing snapshot in one refusal", async () => {
    const fleet = await rebuilt({ storage: "a mount", stack: { owners: { ".env": "root:media" } } });
    hideSnapshots(fleet, "n1");
    const { error } = (await fleet.desk.restore("n1")).document;
    expect(error.message).toMatch(/\(1\) .*groupadd media; \(2\) .*has no backup of compose:shop/);
  });

  it("starts empty although the backup cannot be applied", async () => {
    const { desk } = await rebuilt({ beside: [NEEDS_GROUP] });
    const answer = await desk.restore("n1", { unit, isEmpty: true });
    expect([answer.exit, flat(answer)]).toEqual([0, expect.stringContaining("role:backup is not applied yet")]);
  });

  it("keeps a failed release that has stayed, if the newest backup has no other images", async () => {
    const fleet = new MigratingFleet();
    fleet.late.add("2");
    for (const tag of ["1", "2"]) {
      fleet.merge({ tag });
      await fleet.desk.reconcile();
    }

    const answer = await fleet.desk.restore("n1", { unit });
    expect([flat(answer), fleet.tagOn("n1")]).toEqual([expect.stringContaining("keeps a release that had"), "2"]);
  });
});

describe("a restore over present data", () => {
  const restore = ({ desk }) => desk.restore("n1", { unit, snapshot: "latest" });

  it.each([
    [{ fault: "refused", message: "the remote is full" }, "the remote is full"],
    [{ fault: "lock-lost", by: "another" }, "this run has lost the fleet lock"],
  ])("sends nothing if its request cannot be logged: %j", async (fault, expected) => {
    const fleet = await started();
    fleet.desk.storeFaults.push({ on: "record", ...fault });
    const answer = await restore(fleet);
    expect([answer.exit, flat(answer), fleet.desk.sent]).toEqual([2, expect.stringContaining(expected), []]);
  });

  it("succeeds with a note if only its first backup fails", async () => {
    const fleet = await started();
    failChange(fleet, "n1", 2);
    const answer = await restore(fleet);
    expect([answer.exit, flat(answer)]).toEqual([0, expect.stringContaining("first backup after the restore failed")]);
  });

  it("succeeds with a note if the node cannot forget it after the report", async () => {
    const fleet = await started();
    fleet.desk.report = () => {};
    failChange(fleet, "n1", 3);
    const answer = await restore(fleet);
    expect([answer.exit, flat(answer)]).toEqual([0, expect.stringContaining("may only verify this restore")]);
  });

  it("verifies the role as it was if the node withdraws the request", async () => {
    const fleet = await started();
    const node = fleet.desk.nodes.get("n1");
    failChange(fleet, "n1", 1);
    fleet.desk.afterVisit = () => {
      fleet.desk.afterVisit = () => removeFile(node, dataFilePath(DATA, "request"));
    };

    expect(await restore(fleet)).toMatchObject({ exit: 1, text: expect.stringContaining("not finished") });
    expect((await fleet.desk.board()).text).not.toContain("failed");
  });

  it("says so if the role was applied, but the request is still on the node", async () => {
    const fleet = await started();
    const spared = { whole: [], directories: [] };
    const request = { name: DATA, snapshot: "a".repeat(64), repository: "n1", overwrites: true, spared };
    const node = fleet.desk.nodes.get("n1");
    fleet.desk.afterVisit = () => {
      fleet.desk.afterVisit = () => simulateRequest(node, request);
    };

    const answer = await restore(fleet);
    expect([answer.exit, flat(answer)]).toEqual([1, expect.stringContaining(`but ${DATA} was not restored`)]);
  });

  it("says that an interrupted run has ended early", async () => {
    const fleet = await started();
    fleet.desk.isInterrupted = true;
    const answer = await restore(fleet);
    expect([answer.exit, flat(answer)]).toEqual([1, expect.stringContaining("the run ended early")]);
  });
});

describe("a move", () => {
  async function moveBehindFailingRole(requiring: string) {
    const roles = { [requiring]: { requires: ["engine"] } };
    const fleet = await started({ others: { engine: [NEEDS_GROUP] } }, roles);
    fleet.nodes[0].hasRole = false;
    fleet.add("n2", true);
    merge(fleet, roles);

    const answer = await fleet.desk.restore("n2", MOVE);
    expect(fleet.serves(fleet.nodes[0])).toBe(true);
    return flat(answer);
  }

  it("is refused with the failure of a role that the data's role requires", async () => {
    expect(await moveBehindFailingRole("shop")).toMatch(/role:shop cannot start.*; role:engine: .*nothing was moved/);
  });

  it("moves nothing if the backup requires a role that fails", async () => {
    expect(await moveBehindFailingRole("backup")).toMatch(/role:backup cannot start.*its backup is not installed/);
  });

  it("names a freeze that has begun after the plan", async () => {
    const { desk } = await moving();
    desk.afterVisit = () => desk.freeze("an incident");
    const answer = await desk.restore("n2", MOVE);
    expect([answer.exit, flat(answer)]).toEqual([1, expect.stringContaining("role:shop cannot start on n2")]);
  });

  it("requests nothing if the new node does not see the last backup", async () => {
    const fleet = await moving();
    hideSnapshots(fleet, "n2");
    const { error } = (await fleet.desk.restore("n2", MOVE)).document;
    expect(error.message).toBe(`n1 has stopped ${DATA}, but n2 does not see its last backup`);
    expect(fleet.desk.sent.filter(({ node }) => node === "n2")).toEqual([]);
  });

  it("starts a stack as it is if that declares no storage, and neither node has a backup", async () => {
    const fleet = await moving({ storage: "an image's volume" });
    for (const node of ["n1", "n2"]) hideSnapshots(fleet, node);
    const answer = await fleet.desk.restore("n2", MOVE);
    expect([answer.exit, flat(answer)]).toEqual([0, expect.stringContaining("runs with its storage as it was")]);
  });

  it("does not repeat a request for the last backup that the node already has", async () => {
    const fleet = await moving();
    const spared = { whole: [], directories: [] };
    const request = { name: DATA, snapshot: sha256Hex(DATA), repository: "n1", overwrites: false, spared };
    simulateRequest(fleet.desk.nodes.get("n2"), request);
    expect(await fleet.desk.restore("n2", MOVE)).toMatchObject({ exit: 0 });
    expect(JSON.stringify(fleet.desk.sent)).not.toContain("request-restore");
  });

  it("warns of a writer that runs again on the old node for another role", async () => {
    const data = (path: string) => [{ type: "directory", path, data: { written_by: ["cron.service"] } }];
    const fleet = await moving(
      { others: { notes: data("/var/lib/notes") } },
      { shop: { resources: data("/var/lib/shop") } },
    );
    expect(flat(await fleet.desk.restore("n2", MOVE))).toContain("cron.service runs again on n1 for its other roles");
  });
});

describe("restore --to", () => {
  async function upgraded() {
    const fleet = new MigratingFleet();
    fleet.desk.commitOf = (count) => sha256Hex(String(count)).slice(0, 40);
    for (const tag of ["1", "2"]) {
      fleet.merge({ tag });
      await fleet.desk.reconcile();
    }

    const { values } = fleet.desk.nodes.get("n1");
    values.set(`images ${sha256Hex("compose:shop")}`, "image app app:1");
    const { next } = await fleet.desk.restore("n1", { unit, snapshot: "latest" });
    fleet.desk.sent.length = 0;
    return { fleet, order: { unit, snapshot: "latest", to: /--to (\w+)/.exec(next[0])[1] } };
  }

  it("records no rollback in a dry run, and returns to the release in a real one", async () => {
    const { fleet, order } = await upgraded();
    const { observed } = fleet.desk.refs;
    expect(await fleet.desk.restore("n1", { ...order, dryRun: true, reason: null })).toMatchObject({ exit: 0 });
    expect([fleet.desk.sent, fleet.desk.refs.observed]).toEqual([[], observed]);

    const answer = await fleet.desk.restore("n1", order);
    expect([answer.exit, fleet.tagOn("n1")], answer.text).toEqual([0, "1"]);
  });

  it("records no rollback if the node does not get the request", async () => {
    const { fleet, order } = await upgraded();
    failChange(fleet, "n1", 0);
    expect(await fleet.desk.restore("n1", order)).toMatchObject({ document: { error: { code: "backup-failed" } } });

    fleet.desk.faults = [];
    expect([(await fleet.desk.reconcile()).exit, fleet.tagOn("n1")]).toEqual([0, "2"]);
  });

  it("with --from takes the other node's last backup, and starts the earlier release on it", async () => {
    const fleet = await started();
    const [first] = fleet.nodes;
    fleet.release = 2;
    merge(fleet);
    await fleet.desk.reconcile();
    first.hasRole = false;
    const second = fleet.add("n2", true);
    merge(fleet);
    await fleet.desk.reconcile();
    await fleet.desk.restore("n2", MOVE);
    fleet.setOrders(second, "later orders");
    first.hasRole = true;
    second.hasRole = false;
    merge(fleet);
    await fleet.desk.reconcile();

    const answer = await fleet.desk.restore("n1", { unit, from: "n2", to: "v1" });
    expect([answer.exit, fleet.orders(first), fleet.releaseOn(first)], answer.text).toEqual([
      0,
      "later orders",
      "release 1",
    ]);
  });
});

it("rollback --with-data offers no other release if its snapshot turns out to have other images", async () => {
  const fleet = new MigratingFleet();
  for (const tag of ["1", "2", "3"]) {
    fleet.merge({ tag });
    await fleet.desk.reconcile();
  }

  const { values } = fleet.desk.nodes.get("n1");
  fleet.desk.afterVisit = () => {
    for (const key of values.keys()) if (key.startsWith("images ")) values.set(key, "image app app:1");
  };
  const { document } = await fleet.desk.rollBack(unit, { withData: true, allowsIrreversible: true });
  expect(document.error).toMatchObject({ code: "other-images", hint: expect.not.stringContaining("--to") });
});

it("after a move, neither the plan nor the audit says that the old stack keeps running", async () => {
  const { desk } = await moving({ storage: "a named volume" });
  expect(await desk.restore("n2", MOVE)).toMatchObject({ exit: 0 });
  const plan = flat(await desk.plan());
  expect(plan).toContain("stops managing role shop on 1 node");
  expect(plan).not.toContain("keeps running");
  await desk.reconcile();
  expect(flat(await desk.audit())).not.toContain("keeps running");
});

it("a stack whose successor has started empty is removed without its volumes", async () => {
  const { desk } = await moving({ storage: "a named volume" });
  expect(await desk.restore("n2", { unit, isEmpty: true })).toMatchObject({ exit: 0 });
  expect(flat(await desk.plan())).toMatch(/Removes: .*compose:shop \(app removed; its volumes stay/);
});
