import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { listUnmovedData } from "../../../../src/plan/data/unmoved-data.ts";
import { snapshotBranch } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { SAVED_STORAGE, ShopFleet, type Storage } from "../../../invariants/data-days/shop-fleet.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import type { Answer } from "../../../support/workspace/fleet-desk.ts";
import { sampled } from "../../../tiers.ts";

const OUTAGE = "the repository cannot be reached";
const BACKUP_FAILS = [{ type: "file", path: "/etc/broken", content: "", owner: "nosuch" }];

/** Expects an exit code, and returns the output with single spaces. */
async function exits(code: number, answer: Promise<Answer>): Promise<string> {
  const { exit, text } = await answer;
  expect(exit, text).toBe(code);
  return text.replace(/\s+/g, " ");
}

function ship(fleet: ShopFleet, code: number): Promise<string> {
  fleet.merge();
  return exits(code, fleet.desk.reconcile());
}

/** By its name, the role would come before the backup. */
function declare(storage: Storage, settings: Partial<ShopFleet> = {}) {
  const fleet = Object.assign(new ShopFleet(), { role: "app", storage }, settings);
  return { fleet, desk: fleet.desk, node: fleet.add("n1", true) };
}

async function start(storage: Storage, settings: Partial<ShopFleet> = {}) {
  const declared = declare(storage, settings);
  await ship(declared.fleet, 0);
  declared.fleet.setOrders(declared.node, "orders");
  return declared;
}

describe.each(sampled(SAVED_STORAGE, (storage) => /image|git/.test(storage)))(
  "with %s, before any audit",
  (storage) => {
    it("a new machine waits, even if no backup was taken", async () => {
      const { fleet, node } = await start(storage);
      fleet.rebuild(node);

      expect(await ship(fleet, 1)).toContain("role:app waiting for data");
      expect(fleet.serves(node)).toBe(false);
    });

    it.each([true, false])(
      "one restore is enough without observed state (a run comes first: %s)",
      async (isRunFirst) => {
        const { fleet, desk, node } = await start(storage);
        fleet.save(node);
        fleet.rebuild(node);
        fleet.loseObservedState();
        if (isRunFirst) {
          expect(await ship(fleet, 1)).toContain("rollcall restore n1");
          expect(await exits(1, desk.audit())).toContain("waiting for data");
        }
        await exits(0, desk.restore("n1", { dryRun: true }));
        expect(fleet.serves(node)).toBe(false);

        await exits(0, desk.restore("n1"));
        expect([fleet.serves(node), fleet.orders(node)]).toEqual([true, "orders"]);
        await exits(0, desk.reconcile());
      },
    );

    it("a move waits, also while the new node lacks a backup", async () => {
      const { fleet, desk, node } = await start(storage);
      const target = Object.assign(fleet.add("n2", true), { lacksBackup: true });
      node.hasRole = false;
      fleet.merge();
      expect(await exits(0, desk.plan())).toContain("brings its data from n1");
      expect(await exits(1, desk.reconcile())).toContain("give n2 and n1 the same backup");

      target.lacksBackup = false;
      expect(await ship(fleet, 1)).toContain("restore role:app n2 --from n1");
      expect(fleet.serves(target)).toBe(false);
      await exits(0, desk.restore("n2", { unit: "role:app", from: "n1" }));
      expect(fleet.orders(target)).toBe("orders");
    });

    it("a first rollout waits for nothing", async () => {
      const { fleet, desk } = declare(storage);
      fleet.add("n2", true);
      fleet.add("s1", false, "staging");
      fleet.merge();
      for (const ask of [() => desk.plan(), () => desk.check(), () => desk.apply({ dryRun: true })])
        expect((await ask()).text).not.toMatch(/data.missing|waits for|waiting for data/i);

      await exits(0, desk.reconcile());
      expect(fleet.nodes.filter((node) => fleet.serves(node))).toHaveLength(2);
    });
  },
);

it("a node without a backup keeps waiting after the old one has left the roster, until it is started empty", async () => {
  const { fleet, desk } = await start("a named volume");
  const target = Object.assign(fleet.add("n2", true), { lacksBackup: true });
  fleet.nodes = [target];
  await ship(fleet, 1);
  await ship(fleet, 1);
  expect(fleet.serves(target)).toBe(false);

  await exits(0, desk.restore("n2", { unit: "role:app", isEmpty: true }));
  expect(fleet.serves(target)).toBe(true);
});

describe("a stack that is renamed and moved in one commit", () => {
  async function renameAndMove(settings: Partial<ShopFleet> = {}) {
    const { fleet, desk, node } = await start("a named volume");
    const target = fleet.add("n2", true);
    node.hasRole = false;
    Object.assign(fleet, { stack: { name: "store" } }, settings);
    return { fleet, desk, node, target };
  }

  it.each(["the same", "a later"])("keeps waiting if %s commit replaces its node", async (commit) => {
    const { fleet, target } = await renameAndMove();
    await ship(fleet, 1);
    target.hasRole = false;
    if (commit === "a later") await ship(fleet, 0);
    fleet.add("n3", true);
    expect(await ship(fleet, 1)).toContain("it looks like compose:shop on n1 under another name");
  });

  it.each(["app", "store"])("waits in the role %s, and moves once it has its name again", async (role) => {
    const { fleet, desk, target } = await renameAndMove({ role });
    for (const _ of ["first", "second"]) {
      const result = await ship(fleet, 1);
      expect(result).toContain("it looks like compose:shop on n1 under another name, and data would start empty");
      expect(result).toMatch(/give the stack name: shop .* --empty/);
      expect(fleet.serves(target)).toBe(false);
    }

    fleet.stack = {};
    expect(await ship(fleet, 1)).toContain(`restore role:${role} n2 --from n1`);
    await exits(0, desk.restore("n2", { unit: `role:${role}`, from: "n1" }));
    expect(fleet.orders(target)).toBe("orders");
  });

  it("starts empty on request, and then stays quiet", async () => {
    const { fleet, desk, target } = await renameAndMove();
    await ship(fleet, 1);
    await exits(0, desk.restore("n2", { unit: "role:app", isEmpty: true }));
    expect(fleet.serves(target)).toBe(true);
    await ship(fleet, 0);
  });

  it("is not confused with other software, or with a stack of another stage", async () => {
    await ship((await renameAndMove({ image: "other:1" })).fleet, 0);

    const { fleet, node } = declare("a named volume");
    const other = fleet.add("s1", false, "staging");
    await ship(fleet, 0);
    node.hasRole = false;
    other.hasRole = true;
    fleet.stack = { name: "store" };
    await ship(fleet, 0);
  });

  it("is not confused with a stack that left in an earlier commit", async () => {
    const { fleet, target } = await renameAndMove();
    target.hasRole = false;
    await ship(fleet, 0);
    target.hasRole = true;
    await ship(fleet, 0);
  });
});

describe.each(["a data directory", "a named volume", "an image's volume"] as const)(
  "without any backup, a role with %s",
  (storage) => {
    const name = storage === "a data directory" ? "directory:/var/lib/shop" : "compose:shop";
    const unmovedData = ({ desk }: ShopFleet) =>
      listUnmovedData(
        loadDesired(textFiles(desk.files)).state,
        readObservedState(snapshotBranch(desk.refs.observed), snapshotBranch(desk.refs.live)),
      );

    it("waits in a move until it is started empty, and runs on the old node meanwhile", async () => {
      const { fleet, desk, node } = await start(storage, { backup: null });
      const target = fleet.add("n2", true);
      node.hasRole = false;
      fleet.merge();
      const plan = await exits(0, desk.plan());
      expect(plan).toContain("brings its data from n1, or starts it empty");
      expect(plan).toMatch(/its data stays on the node, in .*, and n2 gets a copy only from a restore/);

      const [command] = /rollcall restore \S+ n2 --empty/.exec(await exits(1, desk.reconcile()));
      await exits(1, desk.audit());
      expect([fleet.serves(node), fleet.serves(target)]).toEqual([true, false]);
      expect(unmovedData(fleet)).toEqual([{ data: name, from: "n1", units: ["role:app"], to: ["n2"] }]);

      await exits(0, fleet.type(command));
      expect(unmovedData(fleet)).toEqual([]);
      await exits(0, desk.reconcile());
      expect([fleet.serves(target), fleet.orders(node)]).toEqual([true, "orders"]);
    });

    it("waits on a new machine", async () => {
      const { fleet, desk, node } = await start(storage, { backup: null });
      fleet.rebuild(node);
      fleet.release++;
      expect(await ship(fleet, 1)).toContain("this node had it");
      expect(fleet.serves(node)).toBe(false);

      await exits(0, desk.restore("n1", { unit: "role:app", isEmpty: true }));
      expect(fleet.serves(node)).toBe(true);
    });

    it("says in the plan and in the result that its data stays on a node that loses it", async () => {
      const { fleet, desk, node } = await start(storage, { backup: null });
      node.hasRole = false;
      fleet.merge();

      expect(await exits(0, desk.plan())).toContain("its data stays on the node, in ");
      expect(unmovedData(fleet)).toEqual([]);
      expect(await exits(0, desk.reconcile())).toContain(`the data of ${name} stays on the node`);
      expect(fleet.orders(node)).toBe("orders");
    });
  },
);

it.each([true, false])("a replica beside the old node is no move (with a backup: %s)", async (hasBackup) => {
  const { fleet, desk } = await start("a named volume", hasBackup ? {} : { backup: null });
  const replica = fleet.add("n2", true);
  fleet.merge();

  expect(await exits(0, desk.plan())).toContain("it starts as a replica, without the data of n1");
  await exits(0, desk.reconcile());
  expect(fleet.serves(replica)).toBe(true);
});

it("files that were copied by hand need --as-is", async () => {
  const { fleet, node } = await start("a mount", { backup: null });
  const target = fleet.add("n2", true);
  node.hasRole = false;
  fleet.setOrders(target, "copied");

  const [command] = /rollcall restore \S+ n2 --as-is/.exec(await ship(fleet, 1));
  await exits(0, fleet.type(command));
  expect([fleet.serves(target), fleet.orders(target)]).toEqual([true, "copied"]);
});

it.each([null, "n1"])("a path that no backup covers waits until it is filled (moved from %s)", async (from) => {
  const { fleet, desk, node } = await start("an uncovered path");
  const target = from === null ? node : fleet.add("n2", true);
  node.hasRole = from === null;
  fleet.rebuild(target);
  expect(await ship(fleet, 1)).toContain("/etc/shop.d would start empty");
  expect(await exits(2, desk.restore(target.name, { from }))).toContain("no backup covers /etc/shop.d");
  expect(fleet.serves(target)).toBe(false);

  fleet.setOrders(target, "copied");
  await ship(fleet, 0);
});

it.each([
  ["no storage", {}],
  ["a named volume", { data: "disposable" }],
  ["an image's volume", { "app:/data": "disposable" }],
] as const)("a stack with %s and data: %j waits neither on a new machine nor in a move", async (storage, data) => {
  const { fleet, node } = await start(storage);
  fleet.stack = { data };
  await ship(fleet, 0);

  fleet.rebuild(node);
  await ship(fleet, 0);
  node.hasRole = false;
  fleet.add("n2", true);
  await ship(fleet, 0);
});

it("an added volume waits for nothing, even while the repository gives no list", async () => {
  const { fleet, node } = await start("no storage");
  fleet.save(node);
  Object.assign(fleet, { storage: "a named volume", outage: OUTAGE });
  await ship(fleet, 0);
});

describe.each([
  ["the repository gives no list", { outage: OUTAGE }, OUTAGE],
  ["the backup's role has failed", { beside: BACKUP_FAILS }, "role:backup is not applied"],
])("a first start while %s", (_name, fault, cause) => {
  it("waits, and continues by itself once that is corrected", async () => {
    const { fleet, desk, node } = declare("a named volume", fault);
    expect(await ship(fleet, 1)).toContain(cause);
    await exits(1, desk.reconcile());
    expect(fleet.serves(node)).toBe(false);

    Object.assign(fleet, { outage: null, beside: [] });
    await ship(fleet, 0);
  });

  it("can be made with the printed --empty", async () => {
    const { fleet, node } = declare("an image's volume", fault);
    // The volume shows only once a run has pulled the image.
    await ship(fleet, 1);
    expect(fleet.serves(node)).toBe(false);
    const [command] = /rollcall restore \S+ n1 --empty/.exec((await fleet.desk.reconcile()).text);
    await exits(0, fleet.type(command));
    expect(fleet.serves(node)).toBe(true);
  });
});

it("another role's file in a mount does not end the wait for an external backup", async () => {
  const beside = [
    { type: "directory", path: "/srv/shop/data/etc", parents: true },
    { type: "file", path: "/srv/shop/data/etc/borg", content: "all" },
  ];
  const { fleet, node } = await start("a mount", { role: "shop", backup: { external: "Borg" }, beside });
  fleet.rebuild(node);
  await fleet.desk.apply();
  await ship(fleet, 1);
  expect(fleet.serves(node)).toBe(false);

  fleet.setOrders(node, "from Borg");
  await ship(fleet, 0);
});

it("a stack in a role with Jinja waits for its backup without observed state", async () => {
  const { fleet, desk, node } = await start("a named volume", { keys: {} });
  fleet.save(node);
  fleet.rebuild(node);
  fleet.loseObservedState();
  expect(await ship(fleet, 1)).toContain("it has a backup");

  await exits(0, desk.restore("n1"));
  expect(fleet.orders(node)).toBe("orders");
});

it.each([0, 1, 2])("a first rollout that is killed after change %i waits for nothing", async (nth) => {
  const { fleet, desk } = declare("an image's volume");
  fleet.add("n2", true);
  fleet.merge();
  desk.faults = [
    { node: "n1", fault: "controller-killed", at: "end", orphan: "finishes", on: { kind: "change", nth } },
  ];
  await expect(desk.reconcile()).rejects.toThrow();

  desk.faults = [];
  desk.nowMs += 3_600_000;
  await exits(0, desk.reconcile());
  expect(fleet.nodes.filter((node) => fleet.serves(node))).toHaveLength(2);
});

it.each(["an image's volume", "a mount with a file from git"] as const)(
  "a move of %s waits, although the new node has the stack's media",
  async (storage) => {
    const { fleet, desk, node } = await start(storage, { mounts: ["/mnt/media:/media"] });
    const target = fleet.add("n2", true);
    putFile(desk.nodes.get("n2"), "/mnt/media/film", "shared");
    putFile(desk.nodes.get("n1"), dataFilePath("compose:shop", "uncovered"), "/mnt/media\n");
    node.hasRole = false;

    for (const lacksBackup of [true, false]) {
      target.lacksBackup = lacksBackup;
      expect(await ship(fleet, 1)).toContain("would start empty");
      expect(fleet.serves(target)).toBe(false);
    }

    await exits(0, desk.restore("n2", { unit: "role:app", from: "n1" }));
    expect(fleet.orders(target)).toBe("orders");
  },
);

it("a reinstalled machine that has kept its ID does not start on an empty mount point", async () => {
  const { fleet, desk, node } = await start("a data directory");
  const machineId = contentText(desk.nodes.get("n1").files.get("/etc/machine-id").content);
  fleet.save(node);
  fleet.rebuild(node);
  putFile(desk.nodes.get("n1"), "/etc/machine-id", machineId);
  fleet.beside = [{ type: "directory", path: "/var/lib/shop/lost+found", parents: true }];

  await ship(fleet, 1);
  expect(fleet.serves(node)).toBe(false);
  await exits(0, desk.restore("n1"));
  expect(fleet.orders(node)).toBe("orders");
});

it.each(["a data directory", "a mount", "an uncovered path"] as const)(
  "a reinstalled machine that has kept its ID and has a package's files waits for %s",
  async (storage) => {
    const { fleet, desk, node } = await start(storage);
    const machineId = contentText(desk.nodes.get("n1").files.get("/etc/machine-id").content);
    if (storage !== "an uncovered path") fleet.save(node);
    fleet.rebuild(node);
    putFile(desk.nodes.get("n1"), "/etc/machine-id", machineId);
    for (const path of ["/var/lib/shop", "/srv/shop/data"]) putFile(desk.nodes.get("n1"), `${path}/example`, "new");

    fleet.merge();
    await desk.apply();
    expect(await exits(1, desk.reconcile())).toContain("waiting for data");
    expect(fleet.serves(node)).toBe(false);
  },
);

it("a stack returns to the files that it has left on its machine", async () => {
  const { fleet, desk, node } = await start("a mount");
  fleet.save(node);
  await exits(0, desk.backUp("role:app"));
  node.hasRole = false;
  await ship(fleet, 0);

  node.hasRole = true;
  await ship(fleet, 0);
  expect([fleet.serves(node), fleet.orders(node)]).toEqual([true, "orders"]);
});

it("a new machine waits, although its engine answers only once the role has configured it", async () => {
  const above = [
    { type: "directory", path: "/etc/docker" },
    { type: "file", path: "/etc/docker/daemon.json", content: "{}" },
  ];
  const { fleet, desk, node } = await start("a named volume", { above });
  fleet.save(node);
  fleet.rebuild(node);
  const { engine, files } = desk.nodes.get("n1");
  Object.defineProperty(engine, "state", {
    get: () => (files.get("/etc/docker/daemon.json") === undefined ? "unreachable" : "running"),
    set: () => {},
  });

  expect(await ship(fleet, 1)).toContain("waiting for data");
  expect(engine.containers).toEqual([]);
  await exits(0, desk.restore("n1"));
  expect([fleet.serves(node), fleet.orders(node)]).toEqual([true, "orders"]);
});

/** A killed run, or a release that kept no ledger without a backup, has not noted the image's volume. */
async function startUnrecorded() {
  const started = await start("an image's volume");
  await started.desk.editObserved("data.json", null);
  return started;
}

it.each(["reconcile", "audit"])(
  "a move brings an image's volume that no run has recorded, if %s comes first",
  async (first) => {
    const { fleet, desk, node } = await startUnrecorded();
    const target = fleet.add("n2", true);
    node.hasRole = false;
    fleet.merge();

    await desk[first]();
    expect(await exits(1, desk.reconcile())).toContain("restore role:app n2 --from n1");
    expect([fleet.serves(node), fleet.serves(target)]).toEqual([true, false]);

    await exits(0, desk.restore("n2", { unit: "role:app", from: "n1" }));
    expect(fleet.orders(target)).toBe("orders");
  },
);

const OLD_NODES = Object.entries({
  "is unreachable": ({ desk, nodes }: ShopFleet) => {
    nodes[0].hasRole = false;
    desk.faults = [{ node: "n1", fault: "unreachable" }];
  },
  "has left the roster": ({ nodes }: ShopFleet) => nodes.shift(),
  "is another machine": (fleet: ShopFleet) => {
    fleet.nodes[0].hasRole = false;
    fleet.rebuild(fleet.nodes[0]);
  },
});

describe.each(OLD_NODES)("if a stack's first node %s", (_, change) => {
  async function startsOnSecondNode(fleet: ShopFleet): Promise<boolean> {
    const target = fleet.add("n2", true);
    change(fleet);
    fleet.merge();
    await fleet.desk.reconcile();
    await fleet.desk.reconcile();
    return fleet.serves(target);
  }

  it("the second waits for an image's volume that no run has recorded, until --empty", async () => {
    const { fleet, desk } = await startUnrecorded();
    expect(await startsOnSecondNode(fleet)).toBe(false);

    await exits(0, desk.restore("n2", { unit: "role:app", isEmpty: true }));
    expect(fleet.serves(fleet.nodes.at(-1))).toBe(true);
  });

  it("the second starts if a run has seen the stack without storage", async () => {
    const { fleet } = await start("no storage");
    expect(await startsOnSecondNode(fleet)).toBe(true);
  });
});

describe("a stack that the backup follows", () => {
  const backupKeys = { rollout: { after: ["role:app"] } };

  it.each(["no storage", "a named volume"] as const)(
    "waits for nothing in a first rollout with %s",
    async (storage) => {
      const { fleet, desk } = declare(storage, { backupKeys });
      fleet.add("n2", true);
      fleet.merge();

      await exits(0, desk.reconcile());
      expect(fleet.nodes.filter((node) => fleet.serves(node))).toHaveLength(2);
    },
  );

  it("waits without observed state, and is restored once a run has installed the backup", async () => {
    const { fleet, desk, node } = await start("a named volume", { backupKeys });
    fleet.save(node);
    fleet.rebuild(node);
    fleet.loseObservedState();
    expect(await exits(1, desk.restore("n1"))).toContain("next: rollcall reconcile");
    expect(await ship(fleet, 1)).toContain("it has a backup");
    expect(fleet.serves(node)).toBe(false);

    await exits(0, desk.restore("n1"));
    expect(fleet.orders(node)).toBe("orders");
  });

  it("starts with the printed --empty if the backup fails without it", async () => {
    const { fleet, node } = declare("a named volume", { backupKeys, beside: BACKUP_FAILS });
    const [command] = /rollcall restore \S+ n1 --empty/.exec(await ship(fleet, 1));
    await exits(0, fleet.type(command));
    expect(fleet.serves(node)).toBe(true);
  });
});

it("a backup follows an earlier role that it needs without requires, also on a new machine", async () => {
  const others = { apt: [{ type: "directory", path: "/etc/vault" }] };
  const beside = [{ type: "file", path: "/etc/vault/key", content: "" }];
  const { fleet, desk, node } = await start("a named volume", { others, beside });
  fleet.save(node);
  fleet.rebuild(node);

  await exits(0, desk.restore("n1"));
  expect(fleet.orders(node)).toBe("orders");
});

it("a move from a node that observed state does not know starts nothing", async () => {
  const { fleet, desk, node } = declare("an image's volume");
  fleet.merge();

  await exits(2, desk.restore("n1", { unit: "role:app", from: "lost", snapshot: "latest" }));
  expect(fleet.serves(node)).toBe(false);
});

it("a canceled move stops waiting once the old node runs with disposable storage", async () => {
  const { fleet, desk, node } = await start("a mount with a file from git");
  const replica = fleet.add("n2", true);
  node.hasRole = false;
  await ship(fleet, 1);

  node.hasRole = true;
  fleet.stack = { data: { "./kept": "disposable" } };
  fleet.merge();
  await desk.reconcile();
  await exits(0, desk.reconcile());
  expect(fleet.serves(replica)).toBe(true);
});

it.each([false, true])("a backup that follows data gets a warning (on another node: %s)", (isApart) => {
  const { fleet, desk, node } = declare("a named volume");
  node.lacksBackup = isApart;
  fleet.add("n2", false);
  fleet.merge();

  const path = "host-roles/backup.yaml";
  const role = JSON.stringify({ ...JSON.parse(desk.files[path]), rollout: { after: ["role:app"] } });
  const { diagnostics } = loadDesired(textFiles({ ...desk.files, [path]: role }));
  const found = diagnostics.filter(({ code }) => code === "backup-needs-data");
  expect(found.map(({ severity }) => severity)).toEqual(isApart ? [] : ["warning"]);
});
