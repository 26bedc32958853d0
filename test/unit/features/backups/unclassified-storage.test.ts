import { expect, it } from "vitest";
import { listBackupTodos } from "../../../../src/features/board/backup-todos.ts";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { HOST_PATH } from "../../../../src/model/data/unasked-storage.ts";
import { formatAdvice } from "../../../../src/model/next-step.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

const flat = ({ text }) => text.replace(/\s+/g, " ");

/** Starts a stack with a volume and further mounts, of which the node's backups leave these lines out. */
async function started(mounts: string[], leftOut: string[]) {
  const fleet = Object.assign(new ShopFleet(), { storage: "a named volume", mounts });
  const node = fleet.add("n1", true);
  fleet.desk.nodes.get("n1").nowMs = fleet.desk.nowMs;
  fleet.merge();
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  fleet.setOrders(node, "orders");
  putFile(fleet.desk.nodes.get("n1"), dataFilePath("compose:shop", "uncovered"), `${leftOut.join("\n")}\n`);
  return { fleet, desk: fleet.desk, node };
}

it.each([
  ["a path outside the stack", "/mnt/media:/media", "/mnt/media", "/mnt/media"],
  ["a share in the stack's directory", "./media:/media", "/srv/shop/media", "./media"],
  ["a share within a mount", "/opt/files:/files", "/opt/files/nas", "/opt/files/nas"],
])("%s that a backup leaves out fails it and the audit, until it is classified", async (_, mount, line, key) => {
  const { fleet, desk } = await started([mount], [line]);
  const backup = await desk.backUp("role:shop");
  expect([backup.exit, flat(backup)]).toEqual([1, expect.stringMatching(`no backup has ${key}: .* the rest is saved`)]);
  const audit = await desk.audit();
  expect([audit.exit, flat(audit)]).toEqual([1, expect.stringContaining(`no backup has ${key}`)]);
  expect(flat(backup)).toContain("next: classify that storage under the stack's data");
  const todos = listBackupTodos((await desk.board()).document);
  expect(todos.map(({ advice }) => formatAdvice(advice))).toEqual([expect.stringContaining("name it under data")]);

  fleet.stack = { data: { [key]: "external" } };
  fleet.merge();
  for (const run of [() => desk.reconcile(), () => desk.audit(), () => desk.backUp("role:shop")]) {
    const { exit, text } = await run();
    expect(exit, text).toBe(0);
  }
});

it.each([
  ["a path of the system", ["/etc/passwd:/etc/passwd"], "/etc/passwd"],
  ["a path that is no longer mounted", [], "/mnt/media"],
  ["Redis's latest writes", [], "the latest writes to shop_data (Redis needs appendonly, or a dump)"],
])("%s fails neither a backup nor the audit", async (_, mounts, line) => {
  const { desk } = await started(mounts, [line]);
  expect([(await desk.backUp("role:shop")).exit, (await desk.audit()).exit]).toEqual([0, 0]);
});

it("a move stops before the old node does, if its backups lack a path that the new node does not have", async () => {
  const { fleet, desk, node } = await started(["/mnt/media:/media"], ["/mnt/media"]);
  fleet.add("n2", true);
  node.hasRole = false;
  fleet.merge();
  await desk.reconcile();

  const refusal = await desk.restore("n2", { unit: "role:shop", from: "n1" });
  expect([refusal.exit, flat(refusal)]).toEqual([2, expect.stringContaining("no backup covers /mnt/media")]);
  expect(fleet.serves(node)).toBe(true);
});

it.each([
  ["that the snapshot has", "/opt/shop", "data-exists"],
  ["that the snapshot lacks", "/mnt/media", undefined],
])(
  "on a new machine, files in a path %s count as its data only if a restore would replace them",
  async (_, path, code) => {
    const { fleet, desk, node } = await started([`${path}:/files`], []);
    fleet.save(node);
    fleet.rebuild(node);
    putFile(desk.nodes.get("n1"), `${path}/film`, "on a disk that has survived");

    const { document, text } = await desk.restore("n1");
    expect(document.error?.code, text).toBe(code);
  },
);

it.each([
  ...["/", "/home", "/root", "/var", "/var/lib/docker", "/var/log/app", "/etc/ssl", "/usr/bin/docker"].map((path) => [
    path,
    true,
  ]),
  ...["/opt/uploads", "/home/ops/shop", "/var/www", "/var/lib/shop", "/usr/local/shop", "/etcd", "/library"].map(
    (path) => [path, false],
  ),
])("%s is a path of the system: %s", (path, expected) => {
  expect(HOST_PATH.test(path)).toBe(expected);
});
