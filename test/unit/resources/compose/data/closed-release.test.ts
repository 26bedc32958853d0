import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { dataFilePath } from "../../../../../src/model/data/data-status.ts";
import { contentText } from "../../../../../src/model/text-content.ts";
import { removeFile } from "../../../../../src/simulation/files/file-operations.ts";
import { stopStack } from "../../../../../src/simulation/stacks/stack-operations.ts";
import { MigratingFleet, type MigratingOptions } from "../../../../invariants/data-days/migrating-fleet.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";

const DUMP = { service: "db", dump: "pg_dumpall", load: "psql" };

async function started(options: Partial<MigratingOptions> = {}, stages?: Record<string, string>) {
  const fleet = new MigratingFleet(stages);
  await ship(fleet, options, 0);
  return fleet;
}

async function ship(fleet: MigratingFleet, options: Partial<MigratingOptions>, exit: number): Promise<string> {
  fleet.merge(options);
  fleet.desk.sent.length = 0;
  const answer = await fleet.desk.reconcile();
  expect(answer.exit, answer.text).toBe(exit);
  return answer.text.replace(/\s+/g, " ");
}

const sentNames = ({ desk }: MigratingFleet): string[] =>
  desk.sent.flatMap(({ steps }) => steps.flatMap(({ operations }) => operations.map((one) => one.name)));

async function planOf(fleet: MigratingFleet, options: Partial<MigratingOptions>): Promise<string> {
  fleet.desk.earlier = fleet.desk.files;
  fleet.merge(options);
  return (await fleet.desk.plan()).text.replace(/\s+/g, " ");
}

it.each<[string, Partial<MigratingOptions>, string, string]>([
  ["no backup", { backup: null }, "no backup has a repository", "error"],
  ["another tool's backup", { backup: { external: "Borg" } }, "no backup has a repository", "error"],
  ["a database without a check", { services: { db: { healthcheck: undefined } } }, "a new image of db", "error"],
  ["a sidecar without a check", { services: { cron: { image: "cron:1" } } }, "a new image of cron", "warning"],
  ["the host's network", { services: { db: { network_mode: "host" } } }, "db has network_mode: host", "error"],
  ...[{}, { "/mnt/pg": "external" }].map((data): [string, Partial<MigratingOptions>, string, string] => [
    `a database outside the backup, and ${JSON.stringify(data)}`,
    {
      stack: { rollback_data: "true", data },
      services: {
        db: { volumes: ["/mnt/pg:/var/lib/postgresql/data", "./dumps:/dumps"] },
        app: { volumes: ["pg:/uploads"] },
      },
    },
    "db writes to /mnt/pg",
    "error",
  ]),
  [
    "files outside the backup",
    { services: { app: { volumes: ["/opt/app:/data"] } } },
    "app writes to /opt/app",
    "error",
  ],
  ["a tunnel", { services: { edge: { image: "cloudflare/cloudflared:1" } } }, "through a tunnel", "error"],
  [
    "only disposable data",
    { stack: { rollback_data: "true", data: { pg: "disposable" } } },
    "no backup covers",
    "error",
  ],
  [
    "start_first",
    { stack: { rollback_data: "true", start_first: ["app"] }, services: { app: { ports: ["127.0.0.1:80:80"] } } },
    "start_first would keep taking writes",
    "error",
  ],
])("validate explains rollback_data with %s", (_what, options, message, severity) => {
  const fleet = new MigratingFleet();
  fleet.merge(options);
  const { diagnostics } = loadDesired(textFiles(fleet.desk.files));
  const found = diagnostics.find((one) => one.code === "rollback-data" && one.message.includes(message));
  expect(found?.isErrorIfNew ? "error" : found?.severity, JSON.stringify(diagnostics)).toBe(severity);
});

it("the plan says that the stack stops, what is saved and what is not, and otherwise suggests the key", async () => {
  const stack = { data: { "./cache": "disposable" } };
  const services = { app: { volumes: ["./cache:/cache"] } };
  const plan = await planOf(await started({ stack: { ...stack, rollback_data: "true" }, services }), { tag: "2" });
  expect(plan).toMatch(/Containers: .* the stack stops.* by a rollback: pg\. Not restored: .\/cache/);
  expect(plan).toContain("If it fails, the node is rolled back");
  expect(await planOf(await started({ stack: {} }), { tag: "2" })).toContain(
    "together with its data, set rollback_data: true",
  );
});

it.each<[string, Partial<MigratingOptions>, boolean]>([
  ["a new image", { databaseTag: "17.2" }, true],
  ["a job that runs", { services: { migrate: { command: ["again"] } } }, true],
  ["another setting", { greeting: "hi" }, false],
])("%s starts closed: %s", async (_what, options, isClosed) => {
  const fleet = await started();
  expect(sentNames(fleet)).not.toContain("close-stack");
  const jobs = fleet.desk.nodes.get("n1").engine.jobRuns;
  await ship(fleet, options, 0);
  expect(sentNames(fleet).includes("close-stack")).toBe(isClosed);
  expect(jobs.length).toBe(options.services ? 2 : 1);
});

it("refuses a new image that no health check would judge, and changes nothing", async () => {
  const fleet = await started({ services: { cron: { image: "cron:1", restart: "always" } } });
  const printed = await ship(fleet, { services: { cron: { image: "cron:2", restart: "always" } } }, 1);
  expect(printed).toContain("no health check would judge the new image of cron");
  expect(sentNames(fleet)).toEqual([]);
});

it("takes a failed release back only as far as one that has opened", async () => {
  const fleet = await started();
  fleet.late.add("2");
  expect(await ship(fleet, { tag: "2" }, 1)).toContain("rollcall rollback role:shop --with-data");
  await fleet.desk.signal("retry", "role:shop");
  await fleet.desk.reconcile();
  expect(fleet.tagOn("n1")).toBe("2");
  fleet.crashes("3");
  await ship(fleet, { tag: "3" }, 1);
  expect([fleet.tagOn("n1"), fleet.hasRequest("n1")]).toEqual(["2", false]);
});

it("carries a database over with a new image and a new volume, also without rollback_data", async () => {
  const fleet = await started({ stack: {} });
  const next = { databaseTag: "18", volume: "pg18", stack: { data: { pg18: DUMP } } };
  expect(await planOf(fleet, next)).toContain("db gets shop_pg18, loaded from a dump of shop_pg, which stays");
  fleet.desk.earlier = null;
  await ship(fleet, {}, 0);
  const closing = fleet.desk.sent.flatMap(({ steps }) => steps.flatMap(({ operations }) => operations));
  expect(closing.find(({ name }) => name === "close-stack").input.carried).toMatchObject([
    { from: "shop_pg", source: "shop_pg18" },
  ]);
});

const goBack = (fleet: MigratingFleet, more: object = {}) =>
  fleet.desk.rollBack("role:shop", { withData: true, ...more });

it("rollback --with-data restores every node in a freeze, runs no job, and holds the role", async () => {
  const fleet = await started({}, { n1: "production", n2: "production" });
  await ship(fleet, { tag: "2" }, 0);
  await fleet.desk.freeze("an incident");
  fleet.desk.sent.length = 0;
  expect((await goBack(fleet, { dryRun: true })).text).toContain("would be saved, and then discarded");
  expect(sentNames(fleet)).toEqual([]);
  const { exit, text, document } = await goBack(fleet);
  expect([exit, fleet.tagOn("n1"), fleet.tagOn("n2")], text).toEqual([0, "1", "1"]);
  expect(document).toMatchObject({ units: [{ held: true }], data: [{ done: true }, { done: true }] });
  expect(text).toContain("whether env:TOKEN changed since the snapshot");
  expect(sentNames(fleet).filter((name) => name === "restore-stack-data")).toHaveLength(2);
  expect(fleet.desk.nodes.get("n1").engine.jobRuns).toHaveLength(2);
  expect((await goBack(fleet)).document).toMatchObject({ error: { code: "nothing-to-restore" } });
});

it("a plain rollback leaves the data and mentions the option, which still works afterwards", async () => {
  const fleet = await started();
  await ship(fleet, { tag: "2" }, 0);
  fleet.desk.sent.length = 0;
  expect((await fleet.desk.rollBack("role:shop", { allowsIrreversible: true })).text).toContain("--with-data");
  expect(sentNames(fleet).filter((name) => /^(close-stack|restore-stack-data)$/.test(name))).toEqual([]);
  const { exit, text } = await goBack(fleet);
  expect([exit, sentNames(fleet).includes("restore-stack-data")], text).toEqual([0, true]);
});

it("rollback --with-data records nothing unless every node has the snapshot from before that release", async () => {
  const fleet = await started({}, { n1: "production", n2: "production" });
  await ship(fleet, { tag: "2" }, 0);
  await ship(fleet, { greeting: "hi" }, 0);
  expect((await goBack(fleet)).document).toMatchObject({ error: { code: "nothing-to-restore" } });
  removeFile(fleet.desk.nodes.get("n2"), dataFilePath("compose:shop", "releases"));
  const { document } = await goBack(fleet, { to: fleet.desk.commitBefore(2) });
  expect(document).toMatchObject({ error: { code: "unknown-snapshot" } });
  expect([fleet.hasRequest("n1"), (await fleet.desk.reconcile()).exit, fleet.tagOn("n1")]).toEqual([false, 0, "2"]);
});

const snapshotsOf = ({ desk }: MigratingFleet): string[] =>
  contentText(desk.nodes.get("n1").files.get(dataFilePath("compose:shop", "releases")).content)
    .split("\n")
    .map((line) => line.slice(0, 64));

it.each(["a revert", "a plain rollback and its revert", "a plain rollback"])(
  "rollback --with-data never goes back to the snapshot of a release that %s has left",
  async (way) => {
    const fleet = await started();
    await ship(fleet, { tag: "2" }, 0);
    if (way !== "a revert") await fleet.desk.rollBack("role:shop", { allowsIrreversible: true });
    if (way !== "a plain rollback") await ship(fleet, { tag: "1" }, 0);
    await ship(fleet, { tag: "3" }, 0);
    const [id] = snapshotsOf(fleet);
    const { document, text } = await goBack(fleet);
    expect(document, text).toMatchObject({ data: [{ done: true, snapshot: { id } }] });
    expect((await goBack(fleet)).document).toMatchObject({ error: { code: "nothing-to-restore" } });
  },
);

it("rollback --with-data --to takes the snapshot from before the first release that it undoes", async () => {
  const fleet = await started({ services: { cron: { image: "cron:1", restart: "always", pull_policy: "always" } } });
  await ship(fleet, { services: {} }, 0);
  for (const command of ["one", "two"]) await ship(fleet, { services: { migrate: { command } } }, 0);
  const [, id] = snapshotsOf(fleet);
  const { document, text } = await goBack(fleet, { to: fleet.desk.commitBefore(3) });
  expect(document, text).toMatchObject({ data: [{ done: true, snapshot: { id } }] });
});

it.each(["3", "1"])(
  "rollback --with-data undoes a release that has opened, after version %s has failed closed",
  async (tag) => {
    const fleet = await started();
    fleet.late.add("2");
    await ship(fleet, { tag: "2" }, 1);
    fleet.crashes(tag);
    await ship(fleet, { tag }, 1);
    fleet.desk.nodes.get("n1").engine.crashing.clear();
    const { exit, text } = await goBack(fleet, tag === "3" ? { to: "v1" } : {});
    expect([exit, fleet.tagOn("n1")], text).toEqual([0, "1"]);
  },
);

it("a rollback offers the data only across a release that has saved it", async () => {
  const fleet = await started({ stack: { data: { pg: DUMP } } });
  await ship(fleet, { tag: "2" }, 0);
  expect((await fleet.desk.rollBack("role:shop")).text).toMatch(/^(?!.*--with-data).*--allow-irreversible/s);
});

it.each(["a rotated secret", "on_failure: print", "a retry"])(
  "a release that has opened and failed gets both ways forward, also with %s",
  async (what) => {
    const fleet = await started(what === "on_failure: print" ? { role: { rollout: { on_failure: "print" } } } : {});
    if (what === "a rotated secret") fleet.desk.secrets = { ...fleet.desk.secrets, "env:TOKEN": "second-token" };
    fleet.late.add("2");
    await ship(fleet, { tag: "2" }, 1);
    if (what === "a retry") await fleet.desk.signal("retry", "role:shop");
    expect((await fleet.desk.reconcile()).text).toMatch(/merge a corrected release.*--with-data/s);
  },
);

it("no run opens a stack that has failed closed without a rollback", async () => {
  const fleet = await started({ role: { rollout: { on_failure: "print" } } });
  fleet.crashes("2");
  await ship(fleet, { tag: "2" }, 1);
  expect(await ship(fleet, { tag: "1" }, 1)).toContain("rollcall restore n1");
  expect(sentNames(fleet)).toEqual([]);
  expect([(await fleet.desk.restore("n1")).exit, fleet.tagOn("n1"), fleet.hasRequest("n1")]).toEqual([0, "1", false]);
});

it.each([
  ["with", { rollback_data: "true" }],
  ["without", {}],
])("the printed restore returns to a release that has failed and stayed, %s the key", async (_, stack) => {
  const fleet = await started({ stack, role: { rollout: { on_failure: "print" } } });
  fleet.late.add("2");
  await ship(fleet, { tag: "2" }, 1);
  fleet.crashes("3");
  await ship(fleet, { tag: "3", stack: { rollback_data: "true" } }, 1);
  const { exit, text } = await fleet.desk.restore("n1");
  expect(text).toContain("merge a corrected release");
  expect([exit, fleet.tagOn("n1"), fleet.hasRequest("n1")], text).toEqual([1, "2", false]);
  await fleet.desk.reconcile(true);
  expect(fleet.tagOn("n1")).toBe("2");
  await ship(fleet, { tag: "4" }, 0);
  expect(fleet.tagOn("n1")).toBe("4");
});

it("the plan of a database's new image on its old volume mentions a new one", async () => {
  const fleet = await started({ stack: { data: { pg: DUMP } } });
  expect(await planOf(fleet, { databaseTag: "18" })).toContain("may need a new volume");
});

it.each([
  ["has opened", { rollback_data: "true" }],
  ["has run a job", {}],
])(
  "no repair or advice downgrades a failed release that %s, after its correction was rolled back",
  async (_, stack) => {
    const fleet = await started({ stack });
    fleet.late.add("2");
    await ship(fleet, { tag: "2" }, 1);
    fleet.crashes("3");
    const result = await ship(fleet, { tag: "3", stack: { rollback_data: "true" } }, 1);
    expect(result).toMatch(/^(?!.*rollcall revert).*merge a corrected release/);
    await fleet.desk.audit();
    const { text } = await fleet.desk.reconcile(true);
    expect(fleet.tagOn("n1"), text).toBe("2");
    expect(await planOf(fleet, { tag: "1", stack })).toMatch(/app[: ].{0,20}→ (app:)?1/);
  },
);

it.each([
  ["secrets", { environment: "TOKEN" }],
  ["configs", { content: "text" }],
])("validate refuses a dump whose load would lack %s that are no files", (kind, definition) => {
  const fleet = new MigratingFleet();
  fleet.merge({ stack: { data: { pg: DUMP } }, services: { db: { [kind]: ["one"] } } });
  const path = "host-roles/shop/files/shop/compose.yaml";
  const text = JSON.stringify({ ...JSON.parse(fleet.desk.files[path]), [kind]: { one: definition } });
  const { diagnostics } = loadDesired(textFiles({ ...fleet.desk.files, [path]: text }));
  expect(diagnostics.map(({ message }) => message).join()).toContain(`would lack ${kind}.one`);
});

it("restore --as-is keeps a failed release that has opened", async () => {
  const fleet = await started();
  fleet.late.add("2");
  await ship(fleet, { tag: "2" }, 1);
  const { text } = await fleet.desk.restore("n1", { unit: "role:shop", isEmpty: true });
  expect(fleet.tagOn("n1"), text).toBe("2");
});

it.each([
  [{ rollback_data: "true" }, {}, "error"],
  [{}, {}, "error"],
  [{}, { environment: ["RABBITMQ_NODENAME=rabbit"] }, "error"],
  [{}, { environment: ["RABBITMQ_NODENAME=rabbit@localhost"] }, undefined],
  [{ rollback_data: "true" }, { hostname: "broker" }, undefined],
])("RabbitMQ in a stack with %j and with %j gets the verdict %s", (stack, keys, severity) => {
  const fleet = new MigratingFleet();
  fleet.merge({ stack, services: { db: { image: "rabbitmq:4.1", volumes: ["pg:/var/lib/rabbitmq"], ...keys } } });
  const found = loadDesired(textFiles(fleet.desk.files)).diagnostics.find(({ code }) => code === "hostname-changes");
  expect(found?.isErrorIfNew ? "error" : found?.severity).toBe(severity);
});

it("refuses major versions of two stacks of one role before the first step", async () => {
  const both = (volume: string) => ({
    volume,
    role: {
      resources: ["one", "two"].map((name) => ({ type: "compose", name, source: "shop", data: { [volume]: DUMP } })),
    },
  });
  const fleet = await started({ ...both("pg"), services: { app: { ports: [] } } });
  expect(await ship(fleet, { ...both("pg18"), databaseTag: "18" }, 1)).toContain("merge one after the other");
  expect(sentNames(fleet)).toEqual([]);
});

const STACK = {
  type: "compose",
  name: "shop",
  source: "shop",
  jobs: ["migrate"],
  rollback_data: "true",
  env: { TOKEN: { secret_ref: "env:TOKEN" } },
};

it.each([
  { type: "line", line: "mode=fast", create: "true" },
  { type: "download", url: "https://example.org/plugin.jar", sha256: "a".repeat(64) },
  { type: "git", repo: "https://example.org/theme.git", commit: "a".repeat(40) },
])("a $type in the data does not change together with a closed release", async (keys) => {
  const [directory, edit] = [
    { type: "directory", path: "/srv/shop/data" },
    { ...keys, path: "/srv/shop/data/part" },
  ];
  const fleet = await started({
    services: { app: { volumes: ["./data:/data"] } },
    role: { resources: [directory, STACK] },
  });
  expect(await ship(fleet, { tag: "2", role: { resources: [directory, edit, STACK] } }, 1)).toContain("leave it out");
  expect(sentNames(fleet)).toEqual([]);
  await ship(fleet, { role: { resources: [directory, STACK] } }, 0);
  await ship(fleet, { role: { resources: [directory, edit, STACK] } }, 0);
  expect(fleet.tagOn("n1")).toBe("2");
});

it("no repair downgrades a failed release whose command has migrated the data", async () => {
  const stack = { ...STACK, rollback_data: "false", rollback_after_jobs: "true", holds_data: ["db"] };
  const command = { type: "command", id: "migrate", run: "migrate", run_on: ["compose:shop"] };
  const fleet = await started({ role: { resources: [stack, command] } });
  fleet.late.add("2");
  await ship(fleet, { tag: "2" }, 1);
  fleet.crashes("3");
  await ship(fleet, { tag: "3" }, 1);
  await fleet.desk.audit();
  await fleet.desk.reconcile(true);
  expect(fleet.tagOn("n1")).toBe("2");
});

it("the node's record stops a downgrade that no marker knows of", async () => {
  const [fleet, other] = [await started(), await started({ tag: "2" })];
  const [node, { files, engine }] = [fleet.desk.nodes.get("n1"), other.desk.nodes.get("n1")];
  fleet.crashes("3");
  await ship(fleet, { tag: "3" }, 1);
  Object.assign(node, { files, engine });
  await fleet.desk.audit();
  const { text } = await fleet.desk.reconcile(true);
  expect(text.replace(/\s+/g, " ")).toContain("may have converted the data");
  expect(other.tagOn("n1")).toBe("2");
});

it("a restore names the secret that it lacks", async () => {
  const fleet = await started({ role: { rollout: { on_failure: "print" } } });
  fleet.crashes("2");
  await ship(fleet, { tag: "2" }, 1);
  fleet.desk.secrets = { "env:KEY": "correct-horse" };
  expect((await fleet.desk.restore("n1")).text).toContain("env:TOKEN");
});

it.each([{ rollback_data: "true" }, { rollback_after_jobs: "true" }])(
  "a release that was rolled back with %j may be reverted, and the node is still repaired",
  async (stack) => {
    const fleet = await started({ stack });
    fleet.crashes("2");
    expect(await ship(fleet, { tag: "2" }, 1)).toContain("rollcall revert role:shop");
    stopStack(fleet.desk.nodes.get("n1"), "shop");
    await fleet.desk.audit();
    await fleet.desk.reconcile(true);
    expect(fleet.tagOn("n1")).toBe("1");
  },
);

const composeFileOn = ({ desk }: MigratingFleet): string =>
  contentText(desk.nodes.get("n1").files.get("/srv/shop/compose.yaml").content);

it.each(["rollback", "print"])(
  "a failed release without a new image stays, after a correction with on_failure: %s",
  async (on_failure) => {
    const fleet = await started({ role: { rollout: { on_failure } } });
    fleet.desk.nodes.get("n1").program = () =>
      composeFileOn(fleet).includes("second") ? { exitCode: 1, output: "500" } : undefined;
    await ship(fleet, { services: { migrate: { command: ["second"] } } }, 1);
    fleet.crashes("3");
    await ship(fleet, { tag: "3", services: {} }, 1);
    if (on_failure === "print") await fleet.desk.restore("n1");
    await fleet.desk.audit();
    await fleet.desk.reconcile(true);
    expect([fleet.tagOn("n1"), composeFileOn(fleet)]).toEqual(["1", expect.stringContaining("second")]);
  },
);

it("without rollback_data, a failed release keeps its database's new image", async () => {
  const fleet = await started({ stack: {} });
  fleet.desk.nodes.get("n1").program = () =>
    composeFileOn(fleet).includes("postgres:17.2") ? { exitCode: 1, output: "500" } : undefined;

  await ship(fleet, { databaseTag: "17.2" }, 1);
  expect(composeFileOn(fleet)).toContain("postgres:17.2");
});

it("a restore brings the release that has stayed, and not a rolled-back one with its images", async () => {
  const fleet = await started();
  fleet.crashes("2");
  await ship(fleet, { tag: "2", greeting: "broken" }, 1);
  fleet.desk.nodes.get("n1").engine.crashing.clear();
  fleet.late.add("2");
  await ship(fleet, { greeting: "fixed" }, 1);
  fleet.crashes("3");
  await ship(fleet, { tag: "3", role: { rollout: { on_failure: "print" } } }, 1);
  await fleet.desk.restore("n1");
  expect([fleet.tagOn("n1"), composeFileOn(fleet)]).toEqual(["2", expect.stringContaining("fixed")]);
});

it("a restore uses a secret that only the failed release has dropped", async () => {
  const fleet = await started({ role: { rollout: { on_failure: "print" } } });
  fleet.crashes("2");
  await ship(fleet, { tag: "2", stack: { rollback_data: "true", env: { TOKEN: "none" } } }, 1);
  expect([(await fleet.desk.restore("n1")).exit, fleet.tagOn("n1")]).toEqual([0, "1"]);
});
