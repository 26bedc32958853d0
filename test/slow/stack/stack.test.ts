// Debian's own haproxy, nginx and PostgreSQL. What is true comes from curl, psql and the nodes' files.
import { cpSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { offerDebianPackages } from "../debian-packages.ts";

const ROLES = { n1: ["lb", "db"], n2: ["web"], n3: ["web"] };
const fleet = await startFleet({ id: "stack", nodes: 3 });
const repository = new FleetRepository(fleet);
const [core, ...web] = fleet.nodes;
const output = async (node, command) => (await node.exec(command)).stdout.trim();

beforeAll(async () => {
  await offerDebianPackages(fleet.nodes, ["haproxy", "nginx", "postgresql"]);
  const vars = Object.fromEntries(
    await Promise.all(web.map(async (node) => [node.name, await output(node, "hostname -I | cut -d' ' -f1")])),
  );
  repository.writeFleet({}, ({ name }) => ({ roles: ROLES[name], vars }));
  repository.write({
    "roster/fleet.yaml":
      "version: 2\ngeneration: 1\ndefaults: { user: ops, step_timeout: 600s }\nrollout: { health_wait: 2s, health_timeout: 5s }\n",
  });
  cpSync(new URL("host-roles", import.meta.url), `${repository.folder}/host-roles`, { recursive: true });
  repository.commit();
});
afterAll(async () => {
  repository.remove();
  await fleet.stop();
});

async function merge(files) {
  repository.write(files);
  await repository.rollcall("generation", "bump");
  repository.commit();
  return JSON.parse((await repository.rollcall("reconcile", "--json")).stdout);
}

async function expectWorkingStack() {
  expect(await output(core, "for i in 1 2 3 4; do curl -sS http://127.0.0.1/; done | sort -u")).toBe(
    "shop on n2\nshop on n3",
  );
  expect(await output(core, "runuser -u postgres -- psql -Atc 'show work_mem'")).toBe("8MB");
}

it("brings up the stack on fresh nodes with one reconcile", async () => {
  const { code, stdout } = await repository.rollcall("reconcile", "--json");
  expect(JSON.parse(stdout).outcomes.map(({ unit, outcome, message }) => `${unit} ${outcome}${message}`)).toEqual(
    ["db", "web", "web", "lb"].map((role) => `role:${role} converged`),
  );
  expect(code).toBe(0);
  await expectWorkingStack();
});

it.each([
  [
    "a typo for nginx",
    "web/files/shop.conf",
    "proxy_pass",
    "proxy_pas ",
    /unknown directive "proxy_pas" in \S+shop.conf:\d/,
  ],
  ["a typo for haproxy", "lb/files/haproxy.cfg", "balance", "balanse", /unknown keyword 'balanse'/],
  ["a typo for PostgreSQL", "db/files/shop.conf", "8MB", "8 megs", /shop.conf: work_mem = 8 megs/],
  ["a valid config that answers 502", "web/files/shop.conf", "//127.0.0.1:8000", "//127.0.0.1:8001", /unhealthy.* 502/],
])("stops %s at the canary, rolls it back and names the cause", async (_what, file, right, wrong, cause) => {
  const path = `host-roles/${file}`;
  const original = repository.read(path);
  const { outcomes } = await merge({ [path]: original.replace(right, wrong) });
  try {
    expect(outcomes.map(({ outcome, message }) => [outcome, message])).toEqual([
      ["rolled-back", expect.stringMatching(cause)],
    ]);
    await expectWorkingStack();
    for (const node of fleet.nodes)
      expect(await output(node, `grep -rlF '${wrong}' /etc/nginx /etc/haproxy /etc/postgresql`)).toBe("");
  } finally {
    await merge({ [path]: original });
  }
});
