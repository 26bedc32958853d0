import { expect, it, vi } from "vitest";
import { dataFilePath } from "../../../../../src/model/data/data-status.ts";
import { OTHER_DIRECTORIES } from "../../../../../src/shell/backup/backup-queries.ts";
import { LEFT_DATA } from "../../../../../src/shell/compose/data/left-data.ts";
import { putFile } from "../../../../../src/simulation/files/file-operations.ts";
import { MigratingFleet } from "../../../../invariants/data-days/migrating-fleet.ts";
import { ShopFleet } from "../../../../invariants/data-days/shop-fleet.ts";

const PG = "%2Fvar%2Flib%2Fpostgresql%2Fdata";
const DATABASE = ["service db postgres:16", `mount db ${PG} old_pg`];
const ANONYMOUS = "a".repeat(64);

it.each([
  ["the same application", [...DATABASE, "service web registry.example.org/app:0"], true],
  ["a database alone", DATABASE, true],
  ["a database under another name", ["service pg postgres:16", `mount pg ${PG} old_pg`], true],
  ["a volume that its image declares", ["service web app:0", `mount web %2Fdata ${ANONYMOUS}`], true],
  ["another application with the same database", [...DATABASE, "service app wiki:1"], false],
  ["another image's volume", ["service app wiki:1", `mount app %2Fdata ${ANONYMOUS}`], false],
  ["another target", ["service db postgres:16", "mount db %2Fdumps old_dumps"], false],
])("a new stack beside the data of %s", async (_, lines, isRefused) => {
  const answer = (_node, key) => (key === "-" ? lines.map((line) => `old ${line}`) : []);
  const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation(answer);
  const fleet = new MigratingFleet();
  fleet.merge();
  const { text } = await fleet.desk.reconcile().finally(() => probe.mockRestore());
  expect([text.includes("start_empty"), fleet.tagOn("n1")], text).toEqual(isRefused ? [true, undefined] : [false, "1"]);
});

it("a new stack that fits two former ones is offered the data of each", async () => {
  const lines = ["cache", "wiki"].flatMap((name) =>
    [`path /srv/${name}`, "service db postgres:16", `mount db ${PG} ${name}_pg`].map((line) => `${name} ${line}`),
  );
  const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation((_node, key) => (key === "-" ? lines : []));
  const fleet = new MigratingFleet();
  fleet.merge();
  const { text } = await fleet.desk.reconcile().finally(() => probe.mockRestore());
  expect(text.replace(/\s+/g, " ")).toMatch(/name: cache and path: \/srv\/cache.*name: wiki and path: \/srv\/wiki/);
});

it.each(["keep", "remove"])(
  "a stack that is renamed with its role does not start, with on_release: %s",
  async (on_release) => {
    const fleet = Object.assign(new ShopFleet(), { storage: "a named volume", keys: { on_release } });
    fleet.add("n1", true);
    fleet.merge();
    await fleet.desk.reconcile();

    const lines = ["shop service app app:1", "shop mount app %2Fdata shop_data"];
    const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation((_node, key) => (key === "-" ? lines : []));
    Object.assign(fleet, { role: "store", stack: { name: "store" } }).merge();
    const { text } = await fleet.desk.reconcile();
    probe.mockRestore();

    const running = fleet.desk.nodes.get("n1").engine.containers.map(({ stack }) => stack);
    expect(running, text).toEqual(["shop"]);
  },
);

it("a second stack of the same software starts beside a declared one", async () => {
  const first = { type: "compose", name: "first", source: "shop" };
  const fleet = Object.assign(new ShopFleet(), { storage: "a named volume", above: [first] });
  fleet.add("n1", true);
  fleet.merge();

  const lines = ["first service app app:1", "first mount app %2Fdata first_data"];
  const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation((_node, key) => (key === "-" ? lines : []));
  const { exit, text } = await fleet.desk.reconcile().finally(() => probe.mockRestore());
  expect(exit, text).toBe(0);
});

it.each([
  ["ghcr.io/acme/notes:1", "ghcr.io/acme/memos:1", 1],
  ["ghcr.io/umami/umami:1", "ghcr.io/acme/memos:1", 0],
  ["docker.io/library/redmine:1", "docker.io/library/xwiki:1", 0],
])("beside the database of %s, a new stack with %s exits %i", async (former, image, exit) => {
  const lines = [...DATABASE, `service app ${former}`].map((line) => `old ${line}`);
  const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation((_node, key) => (key === "-" ? lines : []));
  const fleet = new MigratingFleet();
  fleet.merge({ services: { app: { image } } });
  expect(await fleet.desk.reconcile().finally(() => probe.mockRestore())).toMatchObject({ exit });
});

it.each([
  ["is refused if it has the same writer", { written_by: ["notes.service"] }, [1, true]],
  ["names that data if it has another writer", { written_by: ["memos.service"] }, [0, true]],
  [
    "says nothing if it may start empty",
    { written_by: ["memos.service"], start_empty: ["/var/lib/notes"] },
    [0, false],
  ],
])("a new directory beside data that is no longer declared %s", async (_, data, expected) => {
  const probe = vi.spyOn(OTHER_DIRECTORIES, "simulate").mockReturnValue(["notes.service /var/lib/notes"]);
  const memos = [{ type: "directory", path: "/var/lib/memos", data }];
  const fleet = Object.assign(new ShopFleet(), { others: { memos } });
  fleet.add("n1", false);
  fleet.merge();

  const { exit, text } = await fleet.desk.reconcile().finally(() => probe.mockRestore());
  expect([exit, text.includes("/var/lib/notes")], text).toEqual(expected);
});

it("a former stack whose data has moved to another node is no candidate", async () => {
  const lines = ["cache", "wiki"].flatMap((name) =>
    [`path /srv/${name}`, "service db postgres:16", `mount db ${PG} ${name}_pg`].map((line) => `${name} ${line}`),
  );
  const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation((_node, key) => (key === "-" ? lines : []));
  const fleet = new MigratingFleet();
  putFile(fleet.desk.nodes.get("n1"), dataFilePath("compose:cache", "handed-over"), "none\n");
  fleet.merge();
  const { text } = await fleet.desk.reconcile().finally(() => probe.mockRestore());
  expect([text.includes("/srv/wiki"), text.includes("/srv/cache")], text).toEqual([true, false]);
});
