import { afterEach, beforeEach, expect, it } from "vitest";
import { Workstation } from "../../slow/reference-fleet/workstation.ts";

const STACK = "services: { app: { image: app:1, restart: always } }\n";
const PUSH = "git add -A && git commit -qm Change && git push -q";
/** No test commits this node, so nothing connects to it. */
const ADD_NODE = "rollcall node add n1 --class server --address n1.invalid";
let owner: Workstation;

beforeEach(async () => {
  owner = new Workstation("");
  await owner.createRepository("server", { "old/compose.yaml": STACK });
  await owner.type(`rollcall init && ${PUSH}`);
});
afterEach(() => owner.remove());

it("reconcile names uncommitted edits, and plan prints one whole command that deploys them", async () => {
  await owner.type(ADD_NODE);
  expect(await owner.type("rollcall reconcile")).toMatch(/not committed: .*roster\/nodes\/n1.yaml/);
  expect(await owner.type("COLUMNS=50 rollcall plan")).toContain(
    "next:\n  git add -A roster && git commit && git push && rollcall reconcile\n",
  );
  expect(await owner.type("git switch -qc topic && rollcall plan")).toMatch(/&& git commit\n$/);
});

it("plan names a new Compose file that no role uses, also an untracked one, and no older one", async () => {
  const listUnused = async () => (await owner.type("rollcall plan")).match(/(?<=stack-unused: )[^:]+/g);
  owner.write({ "mail/docker-compose.yml": STACK });
  expect(await listUnused()).toEqual(["mail/docker-compose.yml"]);

  owner.write({ "host-roles/mail.yaml": "role: mail\nresources: [{ type: compose, name: mail, source: /mail }]\n" });
  await owner.type("git add mail");
  expect(await listUnused()).toBeNull();
});

it.each([false, true])(
  "revert and plan advise a pull request only if a workflow applies it: %s",
  async (hasWorkflow) => {
    if (hasWorkflow) owner.write({ ".github/workflows/reconcile.yml": "# rollcall\n" });
    owner.edit("host-roles/host.yaml", "Parts of", "All of");

    const revert = await owner.type(`${PUSH} && rollcall revert HEAD`);
    const plan = await owner.type("git switch -qc topic && git commit -qam Revert && rollcall plan");
    expect([revert, plan].map((text) => text.includes("pull request"))).toEqual([hasWorkflow, hasWorkflow]);
    expect(revert.endsWith("  git push\n  rollcall reconcile\n")).toBe(!hasWorkflow);
  },
);

it("warnings take one line for each stack and code, and --verbose lists all", async () => {
  const role = (name: string) => `role: ${name}\nresources: [{ type: compose, name: ${name}, source: /${name} }]\n`;
  const stack = "services: { a: { image: a }, b: { image: b }, c: { image: c } }\n";
  for (const name of ["blog", "wiki"])
    owner.write({ [`host-roles/${name}.yaml`]: role(name), [`${name}/compose.yaml`]: stack });
  await owner.type(`git add -A && ${ADD_NODE} && rollcall node set n1 roles+=blog,wiki`);

  expect((await owner.type("rollcall plan")).match(/not-enabled.*and 2 more/g)).toHaveLength(2);
  expect((await owner.type("rollcall plan --verbose")).match(/not-enabled/g)).toHaveLength(6);
});
