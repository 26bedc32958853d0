import { expect, it } from "vitest";
import { FleetDesk } from "../../../../support/workspace/fleet-desk.ts";

const STACK = { type: "compose", name: "whoami", source: "stack" };
const ending = () => ({ type: "compose", name: "whoami", path: "/srv/whoami", state: "absent" });
const COMPOSE = 'services: { whoami: { image: "whoami:1", restart: always, ports: ["8081:80"] } }';
const ADMIN = { type: "user", name: "ann", groups: ["sudo"] };

const role = (name, resources, more = {}) => ({
  [`host-roles/${name}.yaml`]: JSON.stringify({ role: name, version: 1, resources, ...more }),
});
const node = (name, roles) => ({
  [`roster/nodes/${name}.yaml`]: JSON.stringify({ name, class: "a", address: `${name}.example.org`, roles }),
});
const flat = ({ text }) => text.replace(/\s+/g, " ");

const BESIDE = {
  "roster/fleet.yaml": "version: 3\n",
  ...role("base", []),
  ...role("own", []),
  ...role("other", []),
  ...role("seen", [], { mode: "observe" }),
  ...node("n1", ["base", "other"]),
};

/** Deploys the stack on n2, and then merges a fleet without its role. */
async function deleteRole(files: object = {}): Promise<FleetDesk> {
  const fleet = (generation) => ({ ...BESIDE, "roster/fleet.yaml": `version: 3\ngeneration: ${generation}\n` });
  const desk = new FleetDesk(["n1", "n2"], {
    ...fleet(1),
    ...role("whoami", [STACK]),
    "host-roles/whoami/files/stack/compose.yaml": COMPOSE,
    ...node("n2", ["base", "seen", "own", "whoami"]),
  });
  for (const machine of desk.nodes.values()) machine.engine.state = "running";
  const first = await desk.reconcile();
  expect(first.exit, first.text).toBe(0);

  desk.merge({});
  desk.files = { ...fleet(2), ...node("n2", ["base", "seen", "own"]), ...files };
  return desk;
}

const runs = (desk: FleetDesk) => JSON.stringify([...desk.nodes.get("n2").engine.containers]).includes("whoami");

it("a stack that is absent in a role that only observes keeps running", async () => {
  const desk = await deleteRole(role("seen", [ending()], { mode: "observe", version: 2 }));
  expect(flat(await desk.plan())).not.toContain("Removes: compose:whoami");

  await desk.reconcile();
  expect(runs(desk)).toBe(true);
});

it("the plan lists the removal by an enforced role", async () => {
  const desk = await deleteRole(role("own", [ending()], { version: 2 }));

  const plan = await desk.plan();
  expect(flat(plan)).toMatch(/Removes: compose:whoami \((whoami|its containers) removed/);
  expect(flat(plan)).not.toContain("keeps running");
  await desk.reconcile();
  expect(runs(desk)).toBe(false);
});

it("a grant of a role that only observes becomes a trust change when the role is enforced", async () => {
  const desk = await deleteRole(role("seen", [ADMIN], { mode: "observe", version: 2 }));
  expect((await desk.plan()).document.trust).toMatchObject([{ code: "container", to: null }]);

  await desk.reconcile();
  desk.merge({ ...role("seen", [ADMIN], { version: 3 }), "roster/fleet.yaml": "version: 3\ngeneration: 3\n" });
  expect((await desk.plan()).document.trust).toMatchObject([{ code: "account", from: null }]);
});

it.each([
  [
    "moves to an enforced role",
    { ...role("own", [ending()], { version: 2 }), ...role("seen", [], { mode: "observe", version: 3 }) },
  ],
  ["becomes enforced", role("seen", [ending()], { version: 3 })],
])("the plan lists the removal when an entry that was only observed %s", async (_, files) => {
  const desk = await deleteRole(role("seen", [ending()], { mode: "observe", version: 2 }));
  await desk.reconcile();
  await desk.audit();
  desk.merge({ ...files, "roster/fleet.yaml": "version: 3\ngeneration: 3\n" });

  expect(flat(await desk.plan())).toContain("Removes: compose:whoami (whoami removed");
  await desk.reconcile();
  expect(runs(desk)).toBe(false);
});
