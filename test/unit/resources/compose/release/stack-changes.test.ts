// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables

import { describe, expect, it } from "vitest";
import { nodeWork } from "../../../../../src/engine/node/node-work.ts";
import { observeNode } from "../../../../../src/engine/node/observe-node.ts";
import { differingImages } from "../../../../../src/features/audit/findings/image-versions.ts";
import { renderOperation } from "../../../../../src/shell/operations/index.ts";
import { MemoryTransport } from "../../../../../src/simulation/adapters/memory-transport.ts";
import { putFile } from "../../../../../src/simulation/files/file-operations.ts";
import { simulatedImageId } from "../../../../../src/simulation/stacks/memory-engine.ts";
import { readStacks } from "../../../../../src/simulation/stacks/read-stacks.ts";
import { runContext } from "../../../engine/run-in-memory.ts";
import { installed, type Settings, Shop } from "../memory-shop.ts";
import { recordAsOf } from "../older-records.ts";
import { service } from "../stack-fleet.ts";

const file = (path: string, content: string, more: object = {}) => ({ type: "file", path, content, ...more });
const MIGRATE = { services: { migrate: { image: "app:${TAG:-1}", depends_on: ["db"] } }, stack: { jobs: ["migrate"] } };

it.each<[string, Settings, string[]]>([
  ["an unused variable", { env: { OTHER: "1" } }, []],
  ["a tag", { env: { TAG: "2" } }, ["app"]],
  ["a file in a mounted directory", { conf: "two" }, ["proxy"]],
  ["a mounted file elsewhere", { above: [file("/etc/proxy.key", "k")] }, ["proxy"]],
  ["a file that names one service", { above: [file("/etc/x", "x", { restarts: ["compose:shop/app"] })] }, ["app"]],
  [
    "a file that names the stack",
    { above: [file("/etc/x", "x", { restarts: ["compose:shop"] })] },
    ["app", "db", "proxy"],
  ],
  ["a service", { services: { proxy: undefined, cache: service("cache:1") } }, ["cache", "proxy"]],
])("a change of %s touches only the services that it concerns", async (_what, settings, touched) => {
  const shop = await installed();
  expect(await shop.change(settings)).toMatchObject({ outcome: "converged", touched });
  expect(shop.world.node("n1").pending.size).toBe(0);
});

it("a service is created again with the one whose network it shares", async () => {
  const shop = await installed({ services: { vpn: service("vpn:1", { network_mode: "service:app" }) } });
  expect((await shop.change({ env: { TAG: "2" } })).touched).toEqual(["app", "vpn"]);
});

it("a service is created again if the one whose network it shares has started again without it", async () => {
  const shop = await installed({ services: { vpn: service("vpn:1", { network_mode: "service:app" }) } });
  const node = shop.world.node("n1");
  shop.engine.containers = shop.engine.containers.map((one) =>
    one.service === "app" ? { ...one, startedMs: node.nowMs } : one,
  );
  expect(await shop.change({ env: { OTHER: "1" } })).toMatchObject({ outcome: "converged", touched: ["vpn"] });
  expect((await shop.change({ env: { OTHER: "2" } })).touched).toEqual([]);
});

it.each(["0.4.0", "0.10.0"] as const)(
  "a replica that is lost under a record of %s is no new scale",
  async (release) => {
    const settings = { services: { worker: service("worker:1", { scale: 3 }) } };
    const shop = await installed(settings);
    recordAsOf(release, shop);
    shop.engine.containers.splice(
      shop.engine.containers.findLastIndex((one) => one.service === "worker"),
      1,
    );
    const work = nodeWork(shop.state, shop.state.nodes[0], null, shop.world.secrets);
    const { observed } = await observeNode(work, runContext(new MemoryTransport(shop.world.nodes)));
    expect(observed.entries.flatMap(({ finding }) => finding.reasons)).toEqual(["container-missing"]);
  },
);

it("a service that version 0.4.0 created stays until it is edited, although its digest has been corrected", async () => {
  const shop = await installed();
  recordAsOf("0.4.0", shop);
  expect(await shop.change()).toMatchObject({ touched: [] });
  expect(await shop.change({ env: { OTHER: "1" } })).toMatchObject({ outcome: "converged", touched: [] });
  expect(await shop.change({ env: { TAG: "2" }, conf: "two" })).toMatchObject({
    outcome: "converged",
    touched: ["app", "proxy"],
  });
  shop.crashes("app:3");
  expect(await shop.change({ env: { TAG: "3" } })).toMatchObject({ outcome: "rolled-back", touched: ["app"] });
  expect(shop.imageOf("app")).toBe(simulatedImageId("app:2"));
});

describe.each([{}, {}])("in a role with %j", (role) => {
  const directory = (path: string, more: object) => ({ type: "directory", path, ...more });

  it("a data directory and a secret file can be declared in the stack's directory", async () => {
    const above = [directory("/srv/shop/data", { owner: "1000" }), file("/srv/shop/conf/key", "k")];
    const { files } = (await installed({ role, above })).world.node("n1");
    expect([files.get("/srv/shop/data")?.owner, files.get("/srv/shop/conf/key")?.type]).toEqual(["1000", "file"]);
  });

  it("the stack's directories can be declared with other attributes", async () => {
    const above = [directory("/srv/shop", { mode: "0750" }), directory("/srv/shop/conf", { owner: "1000" })];
    const { files } = (await installed({ role, above })).world.node("n1");
    expect([files.get("/srv/shop")?.mode, files.get("/srv/shop/conf")?.owner]).toEqual(["0750", "1000"]);
  });
});

it.each(["/srv/shop", "/opt"])("a purge of %s keeps what a service mounts there", async (path) => {
  const shop = await installed({ services: { files: service("files:1", { volumes: [`${path}/data:/data`] }) } });
  const node = shop.world.node("n1");
  for (const name of ["data/order", "stray"]) putFile(node, `${path}/${name}`, "x");
  const changed = await shop.change({ above: [{ type: "directory", path, purge: true }] });
  expect(changed).toMatchObject({ outcome: "converged", touched: [] });
  expect(["data/order", "stray"].map((name) => node.files.get(`${path}/${name}`)?.type)).toEqual(["file", undefined]);
});

it("a service keeps its image if only its tag has moved on the node", async () => {
  const shop = await installed();
  shop.engine.tags.set("proxy:1", simulatedImageId("other"));
  await shop.change({ conf: "two" });
  expect(shop.imageOf("proxy")).toBe(simulatedImageId("proxy:1"));
});

it("a database that someone has upgraded by hand is never created from its earlier image", async () => {
  const shop = await installed();
  const upgraded = { imageId: simulatedImageId("postgres:18") };
  shop.engine.containers = shop.engine.containers.map((one) => (one.service === "db" ? { ...one, ...upgraded } : one));
  expect(await shop.change({ env: { TAG: "2" } })).toMatchObject({ outcome: "converged", touched: ["app"] });
  const services = { db: service("postgres:${POSTGRES:-17}", { volumes: ["data:/data"], shm_size: "1g" }) };
  expect(await shop.change({ services })).toMatchObject({
    message: expect.stringContaining("to keep that image, declare it"),
    touched: [],
  });
  expect((await shop.change({ env: { TAG: "2", POSTGRES: "18" } })).outcome).toBe("converged");
});

describe("a failed change", () => {
  it.each([0, 1000])("to an image that crashes after %i ms is rolled back, and quotes the log", async (afterMs) => {
    const shop = await installed();
    shop.crashes("app:2", afterMs);
    const { outcome, message, touched } = await shop.change({ env: { TAG: "2" } });
    expect([outcome, touched, shop.imageOf("app")]).toEqual(["rolled-back", ["app"], simulatedImageId("app:1")]);
    expect(message).toMatch(/app keeps crashing.*fatal: no /);
    expect(message).not.toContain("a-long-password");
  });

  it("of a first install leaves no container", async () => {
    const shop = new Shop();
    shop.crashes("app:1");
    expect([(await shop.change()).outcome, shop.engine.containers]).toEqual(["rolled-back", []]);
  });

  it("spares only a new database, and needs the files that the stack does not ship", async () => {
    const shop = await installed();
    const node = shop.world.node("n1");
    node.journal = [];
    const stack = { holds_data: ["db", "cache"] };
    await shop.change({ conf: "two", env: { POSTGRES: "18" }, services: { cache: service("redis:7") }, stack });
    const { operation } = node.journal.find(
      ({ operation }) => operation.do === "own" && operation.name === "change-stack",
    );
    const script = renderOperation(operation).replaceAll("'", "");
    expect(script.match(/rc_st_(need|await_first_start) [^;&]*\w/g)).toEqual([
      "rc_st_need proxy /etc/proxy.key",
      "rc_st_await_first_start cache",
    ]);
  });

  it("stays if a database has got a new image", async () => {
    const shop = await installed();
    shop.crashes("postgres:18");
    expect((await shop.change({ env: { POSTGRES: "18" } })).message).toContain("gives db a new image");
    expect(shop.imageOf("db")).toBe(simulatedImageId("postgres:18"));
  });

  it("drains no node and writes no file if an image cannot be pulled", async () => {
    const shop = await installed({ nodes: ["n1", "n2"], role: { drain: { out: "out", in: "in" } } });
    const node = shop.world.node("n1");
    node.engine.registry.set("app:2", null);
    node.journal = [];
    const { outcomes, touched } = await shop.change({ env: { TAG: "2" } });
    expect([outcomes[0].message, touched]).toEqual([expect.stringMatching(/app:2.*nothing was changed/), []]);
    expect(node.journal.map(({ operation }) => operation.do === "own" && operation.name)).toEqual([
      "note-stack-hashes",
      "validate-stack",
    ]);
  });
});

describe("a job", () => {
  it("runs when its own image changes, and not for other changes or repairs", async () => {
    const shop = await installed(MIGRATE);
    await shop.change({ conf: "two" });
    shop.engine.containers = [];
    expect((await shop.change({ env: { OTHER: "1" } })).touched).toEqual(["app", "db", "proxy"]);
    expect(shop.engine.jobRuns).toHaveLength(1);
    await shop.change({ env: { TAG: "2" } });
    expect(shop.engine.jobRuns).toHaveLength(2);
  });

  it("that fails leaves the application running, and is not rolled back", async () => {
    const shop = await installed(MIGRATE);
    shop.crashes("app:2");
    const { message, touched } = await shop.change({ env: { TAG: "2" } });
    expect([message, touched]).toEqual([expect.stringContaining("runs the job migrate"), ["migrate"]]);
  });

  it("does not run again in a rollback that rollback_after_jobs allows", async () => {
    const shop = await installed({ ...MIGRATE, stack: { ...MIGRATE.stack, rollback_after_jobs: true } });
    shop.crashes("app:2", 1000);
    expect((await shop.change({ env: { TAG: "2" } })).outcome).toBe("rolled-back");
    expect([shop.imageOf("app"), shop.engine.jobRuns.length]).toEqual([simulatedImageId("app:1"), 2]);
  });
});

it.each([
  ["name", { name: "store" }, "in the project shop, db keeps /data in shop_data"],
  ["path", { path: "/opt/shop" }, "files keeps /files in /srv/shop/files"],
])("a new %s is refused if a service would lose its data", async (_what, stack, cause) => {
  const shop = await installed({ services: { files: service("files:1", { volumes: ["./files:/files"] }) } });
  expect(await shop.change({ stack })).toMatchObject({ message: expect.stringContaining(cause), touched: [] });
});

it("a role that only observes changes no container", async () => {
  const shop = await installed();
  expect((await shop.change({ env: { TAG: "2" }, role: { mode: "observe" } })).touched).toEqual([]);
});

it("nodes that have pulled different images under one tag are reported", async () => {
  const shop = new Shop({ nodes: ["n1", "n2", "n3"] });
  shop.world.node("n3").engine.registry.set("app:1", simulatedImageId("moved"));
  await shop.change();
  const nodes = [...shop.world.nodes].map(([node, machine]) => ({ node, stacks: readStacks(machine) }));
  expect(differingImages(nodes)).toEqual([
    { node: "n3", resource: "compose:shop", detail: expect.stringContaining("app runs another image than on n1") },
  ]);
});

it("a certificate restarts the service that it names, now and at each renewal", async () => {
  const certificate = { type: "certificate", name: "shop", domains: ["shop.example.org"], webroot: "/srv/acme" };
  const shop = await installed();
  const changed = await shop.change({ above: [{ ...certificate, restarts: ["compose:shop/proxy"] }] });
  expect(changed).toMatchObject({ outcome: "converged", touched: ["proxy"] });
  const hook = shop.world.node("n1").files.get("/etc/letsencrypt/renewal-hooks/deploy/rollcall-shop");
  expect(hook?.type === "file" && new TextDecoder().decode(hook.content.bytes())).toMatch(
    /service=proxy.*docker restart/,
  );
});
