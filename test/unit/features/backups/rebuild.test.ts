import { expect, it } from "vitest";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

const WEB = { networks: { web: { external: true } } };

/** Merges the fleet with edits of its JSON files, which may also add some. */
function merge(fleet: ShopFleet, edits: Record<string, (file) => object>): void {
  fleet.merge();
  const files = { ...fleet.desk.files };
  for (const [path, edit] of Object.entries(edits)) {
    const old = JSON.parse(files[path] ?? "{}");
    files[path] = JSON.stringify({ ...old, ...edit(old) });
  }
  fleet.desk.files = files;
}

async function deployAndLose(fleet: ShopFleet): Promise<void> {
  const [node] = fleet.nodes;
  const answer = await fleet.desk.reconcile();
  expect(answer.exit, answer.text).toBe(0);
  fleet.setOrders(node, "orders");
  fleet.save(node);
  fleet.rebuild(node);
}

const addGroup = (fleet: ShopFleet) => fleet.desk.nodes.get("n1").groups.add("media");

it("one refusal lists every role that only observes and every missing owner, and their cures are enough", async () => {
  const file = (name: string) => [{ type: "file", path: `/etc/${name}`, content: "a" }];
  const others = { engine: file("engine"), mounts: file("mounts"), unrelated: file("unrelated") };
  const fleet = Object.assign(new ShopFleet(), {
    storage: "a mount",
    stack: { owners: { ".env": "root:media" } },
    others,
  });
  const node = fleet.add("n1", true);
  const mergeWith = (mode: string) =>
    merge(fleet, {
      "host-roles/engine.yaml": () => ({ mode }),
      "host-roles/mounts.yaml": () => ({ mode }),
      "host-roles/unrelated.yaml": () => ({ mode: "observe" }),
      "host-roles/shop.yaml": () => ({ requires: ["engine", "mounts"] }),
    });
  for (const name of Object.keys(others)) putFile(fleet.desk.nodes.get("n1"), `/etc/${name}`, "a");
  addGroup(fleet);
  mergeWith("observe");
  await deployAndLose(fleet);

  for (const options of [{ dryRun: true }, {}, { unit: "role:shop", isEmpty: true }]) {
    const { exit, document } = await fleet.desk.restore("n1", options);
    expect([exit, document.error?.code]).toEqual([2, "restore-held"]);
    expect(document.error.message).toMatch(
      /enforce in host-roles\/engine.yaml.*enforce in host-roles\/mounts.yaml.*groupadd media/,
    );
    expect(document.error.message).not.toContain("unrelated");
  }

  mergeWith("enforce");
  addGroup(fleet);
  const answer = await fleet.desk.restore("n1");
  expect([answer.exit, fleet.orders(node)], answer.text).toEqual([0, "orders"]);
});

it.each([
  ["edge/web", false],
  ["other/web", true],
  [undefined, true],
])(
  "a stack that ensures the network of edge with defined_by: %s is told to require edge: %s",
  async (defined_by, warns) => {
    const fleet = Object.assign(new ShopFleet(), {
      storage: "a mount",
      stack: { ensure_networks: { web: { defined_by } } },
      others: { edge: [{ type: "compose", name: "edge", source: "edge" }] },
    });
    fleet.add("n1", true);
    const service = { image: "app:1", restart: "always", networks: ["web"] };
    merge(fleet, {
      "host-roles/edge/files/edge/compose.yaml": () => ({
        networks: { web: { name: "web" } },
        services: { proxy: service },
      }),
      "host-roles/shop/files/shop/compose.yaml": () => ({ ...WEB, services: { app: service } }),
    });
    const { text } = await fleet.desk.plan();
    expect(text.includes("network-missing"), text).toBe(warns);
  },
);

it.each([
  ["nginx:1", ["shop", "edge"]],
  ["caddy:2", ["edge", "shop"]],
])("a rebuild with the proxy %s starts the stacks in the order %j", async (image, order) => {
  const shared = { ensure_networks: { web: {} } };
  const others = { edge: [{ type: "compose", name: "edge", source: "edge", ...shared }] };
  const fleet = Object.assign(new ShopFleet(), { storage: "a mount", stack: shared, others });
  fleet.add("n1", true);
  merge(fleet, {
    "host-roles/edge/files/edge/compose.yaml": () => ({
      ...WEB,
      services: { proxy: { image, restart: "always", ports: ["80:80"], networks: ["web"] } },
    }),
    "host-roles/shop/files/shop/compose.yaml": ({ services }) => ({
      ...WEB,
      services: { app: { ...services.app, networks: ["web"] } },
    }),
  });
  await deployAndLose(fleet);

  const answer = await fleet.desk.restore("n1");
  expect(answer.exit, answer.text).toBe(0);
  expect(fleet.desk.nodes.get("n1").engine.containers.map(({ stack }) => stack)).toEqual(order);
});
