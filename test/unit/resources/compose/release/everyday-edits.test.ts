// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { describe, expect, it } from "vitest";
import { nodeWork } from "../../../../../src/engine/node/node-work.ts";
import { observeNode } from "../../../../../src/engine/node/observe-node.ts";
import { MemoryTransport } from "../../../../../src/simulation/adapters/memory-transport.ts";
import { putFile } from "../../../../../src/simulation/files/file-operations.ts";
import { simulatedImageId } from "../../../../../src/simulation/stacks/memory-engine.ts";
import { recordLines } from "../../../../../src/simulation/stacks/read-stacks.ts";
import { runContext } from "../../../engine/run-in-memory.ts";
import { installed, type Settings, Shop } from "../memory-shop.ts";
import { recordAsOf } from "../older-records.ts";
import { service } from "../stack-fleet.ts";

const attributesOf = (shop: Shop, name: string) => {
  const found = shop.world.node("n1").files.get(`/srv/shop/${name}`.replace(/\/\.$/, ""));
  return found && `${found.owner} ${found.mode}`;
};

function setAttributes(shop: Shop, name: string, attributes: object): void {
  const [{ files }, path] = [shop.world.node("n1"), `/srv/shop/${name}`.replace(/\/\.$/, "")];
  files.put(path, { ...files.get(path), ...attributes });
}

/** Returns a shop whose project runs, and of which rollcall has no record. */
async function startedByHand(settings: Settings = {}): Promise<Shop> {
  const first = await installed(settings);
  const [shop, node] = [new Shop(settings), first.world.node("n1")];
  const own = shop.world.node("n1");
  for (const name of [
    "",
    "/conf",
    "/conf/site",
    "/compose.yaml",
    "/.env",
    ...Object.keys(settings.more ?? {}).map((one) => `/${one}`),
  ])
    own.files.put(`/srv/shop${name}`, node.files.get(`/srv/shop${name}`));
  own.starts = node.starts;
  shop.engine.containers = first.engine.containers;
  const images = recordLines(node, "shop").flatMap((line) => (line.startsWith("service ") ? [line.split(" ")] : []));
  shop.engine.origins.set("shop", {
    images: new Map(images.map((words) => [words[1], words[4]])),
    files: ["/srv/shop/compose.yaml"],
  });
  return shop;
}

describe.each([{}, {}])("in a role with %j", (role) => {
  it("a script is executable, and an env_file is private unless a container mounts it", async () => {
    const services = { tool: service("tool:1", { env_file: ["a.env", "conf/b.env"], volumes: ["./conf:/c:ro"] }) };
    const more = { "run.sh": "exit", "a.env": "A=1", "conf/b.env": "B=1" };
    const stack = "syntax" in role ? { templates: ["run.sh"] } : {};
    const shop = await installed({ role, services, more, stack, executable: ["run.sh"] });
    expect([...Object.keys(more), ".env"].map((name) => attributesOf(shop, name))).toEqual([
      "root 0755",
      "root 0600",
      "root 0644",
      "root 0600",
    ]);
  });
});

it("an executable file that has lost its bit is drift, which the next change repairs", async () => {
  const shop = await installed({ more: { "run.sh": "exit" }, executable: ["run.sh"] });
  setAttributes(shop, "run.sh", { mode: "0644" });
  const work = nodeWork(shop.state, shop.state.nodes[0], null, shop.world.secrets);
  const context = runContext(new MemoryTransport(shop.world.nodes));
  const { observed } = await observeNode(
    { ...work, markers: shop.world.observedState.states.get("n1")?.markers },
    context,
  );
  expect(observed.entries.map(({ finding }) => [finding.severity, finding.reasons[0]])).toEqual([["drift", "mode"]]);
  expect(await shop.change({ env: { OTHER: "1" } })).toMatchObject({ outcome: "converged" });
  expect(attributesOf(shop, "run.sh")).toBe("root 0755");
});

describe("a takeover", () => {
  it("keeps containers, modes and owners, and runs no job", async () => {
    const shop = await startedByHand({ services: { migrate: { image: "app:1" } }, stack: { jobs: ["migrate"] } });
    for (const [name, mode] of Object.entries({ ".": "0750", ".env": "0640", "conf/site": "0664" }))
      setAttributes(shop, name, { owner: "1000", mode });
    expect(await shop.change()).toMatchObject({ outcome: "converged", touched: [] });
    expect(shop.engine.jobRuns).toEqual([]);
    expect(await shop.change({ conf: "two", env: { TAG: "2" } })).toMatchObject({ touched: ["app", "proxy"] });
    expect([".", ".env", "conf/site"].map((name) => attributesOf(shop, name))).toEqual([
      "1000 0750",
      "1000 0640",
      "1000 0664",
    ]);
  });

  it("recreates only a service whose mounted file differs", async () => {
    expect(await (await startedByHand()).change({ conf: "two" })).toMatchObject({
      outcome: "converged",
      touched: ["proxy"],
    });
  });

  it("is rolled back to the image that it found", async () => {
    const shop = await startedByHand();
    shop.crashes("app:2");
    expect(await shop.change({ env: { TAG: "2" } })).toMatchObject({ outcome: "rolled-back", touched: ["app"] });
    expect(shop.imageOf("app")).toBe(simulatedImageId("app:1"));
  });

  it("gives a new .env to the owner of the Compose file", async () => {
    const shop = await startedByHand();
    shop.world.node("n1").files.remove("/srv/shop/.env");
    setAttributes(shop, "compose.yaml", { owner: "1000" });
    expect(await shop.change()).toMatchObject({ outcome: "converged" });
    expect(await shop.change({ env: { OTHER: "1" } })).toMatchObject({ outcome: "converged" });
    expect(attributesOf(shop, ".env")).toBe("1000 0640");
  });

  it.each<[string, Settings, Settings, string]>([
    ["a service that is not declared", {}, { services: { proxy: undefined } }, "the project runs proxy"],
    ["a variable with a default", { env: { TAG: "2" } }, { env: {} }, "the project uses TAG from /srv/shop/.env"],
    [
      "a variable that env_file passes on",
      { env: { OTP: "1" }, services: { tool: service("tool:1", { env_file: ".env" }) } },
      { env: {} },
      "the project uses OTP",
    ],
    [
      "a variable that rollcall would add",
      { services: { tool: service("tool:1", { env_file: ".env" }) } },
      { stack: { files: ["compose.yaml"] } },
      "give the stack project_vars: false",
    ],
  ])("is refused because of %s", async (_what, found, declared, expected) => {
    const shop = await startedByHand(found);
    const before = shop.world.node("n1").files.get("/srv/shop/.env");
    expect(await shop.change(declared)).toMatchObject({ touched: [], message: expect.stringContaining(expected) });
    expect(shop.world.node("n1").files.get("/srv/shop/.env")).toBe(before);
  });

  it("is refused if the project has an override file that the stack lacks", async () => {
    const shop = await startedByHand();
    const files = ["compose.yaml", "compose.override.yaml"].map((name) => `/srv/shop/${name}`);
    shop.engine.origins.set("shop", { ...shop.engine.origins.get("shop"), files });
    expect((await shop.change()).message).toContain("started with /srv/shop/compose.override.yaml, and");
  });

  it("is refused if a script may depend on export in .env", async () => {
    const shop = await startedByHand();
    putFile(shop.world.node("n1"), "/srv/shop/.env", "export KEY=a-long-password\n");
    expect(await shop.change()).toMatchObject({ touched: [], message: expect.stringContaining("run set -a first") });
  });

  it("puts no new secret into a .env that everyone can read, unless its mode is stated", async () => {
    const shop = await startedByHand();
    setAttributes(shop, ".env", { mode: "0644" });
    expect(await shop.change()).toMatchObject({ outcome: "converged" });
    const env = { SECOND: { secret_ref: "env:PASSWORD" } };
    expect((await shop.change({ env })).message).toContain("state a mode under the stack's modes");
    expect(await shop.change({ stack: { modes: { ".env": "0600" } } })).toMatchObject({ outcome: "converged" });
    expect(attributesOf(shop, ".env")).toBe("root 0600");
  });
});

it.each([
  ["this version", () => {}],
  ["version 0.10.0", (shop: Shop) => recordAsOf("0.10.0", shop)],
  ["version 0.4.0", (shop: Shop) => recordAsOf("0.4.0", shop)],
])("a new scale keeps the containers that %s created", async (_which, record) => {
  const scaled = (scale?: number) => ({ services: { worker: service("worker:1", { scale }) } });
  const shop = await installed(scaled());
  record(shop);
  const workers = () => shop.engine.containers.filter((one) => one.service === "worker");
  const [first] = workers();
  const { plan, items } = await shop.planned(scaled(3));
  expect(plan).toContain("start compose:shop worker scaled from 1 to 3; db, app, proxy untouched");
  expect(items.at(-1)?.params.restart).toBeUndefined();
  expect(workers()).toEqual([first, expect.anything(), expect.anything()]);
  expect(await shop.change(scaled(1))).toMatchObject({ outcome: "converged" });
  expect(workers()).toEqual([first]);
});

it("a file that leaves the source is removed as the plan says, and comes back with a rollback", async () => {
  const shop = await installed({ more: { "conf/old": "x", "kept.conf": "x" } });
  shop.crashes("app:2");
  expect(await shop.change({ more: {}, env: { TAG: "2" } })).toMatchObject({ outcome: "rolled-back" });
  expect(attributesOf(shop, "conf/old")).toBe("root 0644");
  await shop.change({ more: { "conf/old": "x", "kept.conf": "x" }, env: {} });
  const services = { tool: service("tool:1", { volumes: ["./kept.conf:/kept.conf:ro"] }) };
  const { plan, ...result } = await shop.planned({ more: {}, services });
  expect(result).toMatchObject({ outcome: "converged", touched: ["proxy", "tool"] });
  expect(plan.filter((line) => line.startsWith("remove"))).toEqual(["remove file:/srv/shop/conf/old"]);
  expect([attributesOf(shop, "conf/old"), attributesOf(shop, "kept.conf")]).toEqual([undefined, "root 0644"]);
});

it("a new image for a service with unknown data is refused until the stack has holds_data", async () => {
  const services = { app: service("app:${TAG:-1}", { volumes: ["/srv/uploads:/up"] }) };
  const shop = await installed({ services, stack: { holds_data: undefined } });
  expect(await shop.change({ env: { TAG: "2" } })).toMatchObject({
    message: expect.stringMatching(
      /holds_data: \[db, app, proxy\], and a failed image stays; holds_data: \[db, proxy\] if/,
    ),
    touched: [],
  });
  expect(await shop.change({ stack: { holds_data: ["db"] } })).toMatchObject({ touched: ["app"] });
});
