import { expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const KEYS = ["IB9Mlm5YezB3GTahABTRNR199Dsh5qgFgkgNQJft4YXP", "IAiPm+7f9/+Bk6A+8jfV5XvdTFCcDpiikdsv4DvY8IIm"];
const keyOf = (node: string, key = KEYS[0]) => `${node}.example.org ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA${key}\n`;
const fleet = (generation: number) => ({ "roster/fleet.yaml": `version: 3\ngeneration: ${generation}\n` });

it("replacing a node's host key makes plan treat it as a new machine, and reconcile configures it", async () => {
  const desk = new FleetDesk(["n1", "n2"], {
    ...fleet(1),
    ...Object.fromEntries(
      ["n1", "n2"].map((name) => [
        `roster/nodes/${name}.yaml`,
        `name: ${name}\nclass: web\naddress: ${name}.example.org\n`,
      ]),
    ),
    "roster/known_hosts": keyOf("n1") + keyOf("n2"),
    "host-roles/host.yaml":
      'role: host\nversion: 1\ndescription: x\nresources:\n  - { type: file, path: /etc/x, content: "one" }\n',
  });
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  desk.nodes.set("n2", debianNode({ name: "another" }));
  desk.earlier = desk.files;
  desk.merge({ ...fleet(2), "roster/known_hosts": keyOf("n1") + keyOf("n2", KEYS[1]) });
  expect((await desk.plan()).text).toMatch(/unknown +write +file:\/etc\/x/);
  // If a run ends before it has checked the node, the next run must do so.
  desk.isInterrupted = true;
  await desk.reconcile();
  desk.isInterrupted = false;
  expect(await desk.reconcile()).toMatchObject({ exit: 0, text: expect.stringContaining("1 of 1 node converged") });
  expect(desk.nodes.get("n2")?.files.get("/etc/x")).toBeDefined();
});

it.each(["apply", "restore"])(
  "after %s has reached a machine with a new host key, the plan has nothing to do",
  async (command) => {
    const shop = new ShopFleet();
    const node = shop.add("n1", true);
    const mergeWith = (key: string): void => {
      shop.merge();
      shop.desk.files = { ...shop.desk.files, "roster/known_hosts": keyOf("n1", key) };
    };
    mergeWith(KEYS[0]);
    await shop.desk.reconcile();
    shop.setOrders(node, "orders");
    shop.save(node);

    if (command === "restore") shop.rebuild(node);
    mergeWith(KEYS[1]);
    expect((await shop.desk.plan()).document.units).not.toEqual([]);

    const answer = command === "restore" ? await shop.desk.restore("n1") : await applyAfterEdit(shop);
    expect(answer.exit, answer.text).toBe(0);
    const { units, decisions } = (await shop.desk.plan()).document;
    expect([units, decisions]).toEqual([[], []]);
  },
);

/** The machine only has a new key, and `apply` repairs one of its roles. */
async function applyAfterEdit({ desk }: ShopFleet) {
  desk.nodes.get("n1").files.remove("/etc/shop");
  return desk.apply();
}

it("a machine that is replaced again after its restore is planned as a new one", async () => {
  const shop = new ShopFleet();
  const node = shop.add("n1", true);
  const mergeWith = (key: string): void => {
    shop.merge();
    shop.desk.files = { ...shop.desk.files, "roster/known_hosts": keyOf("n1", key) };
  };
  mergeWith(KEYS[0]);
  await shop.desk.reconcile();
  shop.save(node);
  shop.rebuild(node);
  mergeWith(KEYS[1]);
  expect((await shop.desk.restore("n1")).exit).toBe(0);

  mergeWith(KEYS[1].replace("IAiP", "IAiQ"));
  expect((await shop.desk.plan()).document.decisions.map(({ code }) => code)).toContain("data-missing");
});
