// The table of removals on a real node, through the command line.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EDITS, type Edit, editFor, type Machine } from "../../fixtures/removals/edits.ts";
import { offerDebianPackages } from "../../slow/debian-packages.ts";
import { isDeep } from "../../tiers.ts";
import { FleetRepository } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";

const FLEET_FILE =
  "version: 3\nfleet: { id: 0123456789abcdef }\ngeneration: 1\ndefaults: { user: ops, step_timeout: 300s }\nrollout: { health_wait: 100ms }\n";

let fleet: Fleet;
let repository: FleetRepository;
let roles: readonly string[] = [];

beforeAll(async () => {
  fleet = await startFleet({ id: "leftovers", nodes: 1 });
  await offerDebianPackages(fleet.nodes, ["nginx", "redis-server", "memcached", "uuid-runtime", "cron"]);
  await sh("apt-get -qq update; mkdir -p /etc/cron.d");
  repository = new FleetRepository(fleet);
  repository.writeFleet({});
  repository.write({ "roster/fleet.yaml": FLEET_FILE });
  repository.commit();
}, 900_000);
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

async function sh(command: string): Promise<string> {
  const { code, stdout, stderr } = await fleet.nodes[0].exec(command, { timeoutMs: 120_000 });
  expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

async function rollcall(code: number, ...words: string[]): Promise<string> {
  const { code: actual, stdout, stderr } = await repository.rollcall(...words);
  expect(actual, `rollcall ${words.join(" ")}\n${stdout}${stderr}`).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

function commit(declared: Edit["commits"][number]): void {
  for (const name of roles) rmSync(join(repository.directory, `host-roles/${name}.yaml`));
  roles = Object.keys(declared);

  const node = repository.read("roster/nodes/n1.yaml").replace(/^roles: .*/m, `roles: ${JSON.stringify(roles)}`);
  repository.write({ "roster/nodes/n1.yaml": node });
  for (const [name, role] of Object.entries(declared))
    repository.write({ [`host-roles/${name}.yaml`]: JSON.stringify(role) });
  if (repository.git("status", "--porcelain") !== "") repository.commit();
}

async function expectMachine({
  has = [],
  lacks = [],
  runs = [],
  stopped = [],
  says = {},
  omits = {},
  groups = {},
  shell,
}: Machine) {
  const checks = [
    ...has.map((path) => `[ -e '${path}' ]`),
    ...lacks.map((path) => `[ ! -e '${path}' ] && [ ! -L '${path}' ]`),
    ...runs.map((unit) => `systemctl -q is-active ${unit}`),
    ...stopped.map(
      (unit) => `! systemctl -q is-active ${unit} && [ "$(systemctl is-enabled ${unit} 2>&1)" != enabled ]`,
    ),
    ...(shell === undefined ? [] : [shell]),
  ];
  for (const check of checks) await sh(check);
  for (const [path, text] of Object.entries(says)) expect(await sh(`cat '${path}'`)).toContain(text);
  for (const [path, text] of Object.entries(omits)) expect(await sh(`cat '${path}'`)).not.toContain(text);
  for (const [name, list] of Object.entries(groups))
    expect((await sh(`id -Gn ${name}`)).trim().split(" ").slice(1).join(" ")).toBe(list);
}

/** Applies the roles, and then makes the node and observed state forget that rollcall has added anything. */
async function importRoles(declared: Edit["commits"][number]): Promise<void> {
  commit(declared);
  await rollcall(0, "reconcile");
  await sh("rm -f /var/lib/rollcall/owned /var/lib/rollcall/written");
  for (const ref of repository.git("for-each-ref", "--format=%(refname)").match(/.*observed.*/g) ?? [])
    repository.git("update-ref", "-d", ref);
  await rollcall(0, "reconcile", "--state-lost", "--reason", "an import");
}

async function applyEarlierCommits(
  { commits, written = {} }: Pick<Edit, "commits" | "written">,
  isImported: boolean,
): Promise<void> {
  if (isImported) await importRoles(commits[0]);
  for (const declared of commits.slice(isImported ? 1 : 0, -1)) {
    commit(declared);
    await rollcall(0, "reconcile");
  }
  for (const [path, text] of Object.entries(written)) await sh(`printf '%s' '${text}' >'${path}'`);
}

/** Ends a row with a node that has no role and no open question. */
async function forget(): Promise<void> {
  const kept = Object.fromEntries(roles.map((name) => [name, { mode: "observe", resources: [] }]));
  commit(kept);
  commit({});
  await repository.rollcall("reconcile");
  // A row may have stopped cron, which would fail the audit of a later job.
  await sh("rm -f /var/lib/rollcall/owned; systemctl start cron || true");
  await repository.rollcall("audit");
}

describe.each([
  ["a new server", false],
  ["an imported server", true],
])("on %s", (_, isImported) => {
  const isChosen = (edit: Edit) =>
    isDeep || !isImported || (edit.imported && edit.asks === undefined && edit.where === undefined);
  const rows = EDITS.flatMap((edit, index) =>
    isChosen(edit) ? (editFor(edit, `${isImported ? "i" : "n"}x${index}`, isImported) ?? []) : [],
  );

  it.each(rows.map((edit) => [edit.title, edit] as const))(
    "%s",
    async (_, { commits, written = {}, asks, after, removed }) => {
      const [role] = Object.keys(commits[0]);
      try {
        await applyEarlierCommits({ commits, written }, isImported);

        commit(commits.at(-1));
        expect(await rollcall(asks === undefined ? 0 : 2, "plan", "--base", "HEAD~1")).toContain(asks ?? "");
        const { code, stdout } = await repository.rollcall("reconcile");
        await expectMachine(after);
        if (removed === undefined) return asks === undefined && expect(code, stdout).toBe(0);

        expect([code, stdout]).toEqual([1, expect.stringContaining("--keep")]);
        expect(await rollcall(1, "audit")).toContain("rollcall node leftover");
        if (removed === "refused") await rollcall(2, "node", "leftover", "n1", role, "--remove");

        await rollcall(0, "node", "leftover", "n1", role, removed === "refused" ? "--keep" : "--remove");
        repository.commit();
        await rollcall(0, "reconcile");
        await expectMachine(removed === "refused" ? after : removed);
        await rollcall(0, "audit");
      } finally {
        await forget();
      }
    },
    600_000,
  );
});

it("a sudoers file that is deleted after the failed rename of its role leaves the node", async () => {
  const base = { type: "file", path: "/etc/renamed-base", content: "x\n" };
  const rule = { type: "file", path: "/etc/sudoers.d/renamed", mode: "0440", content: "deploy ALL=(ALL) ALL\n" };
  const fails = { type: "file", path: "/etc/renamed-new", content: "x\n", owner: "nosuch" };
  try {
    commit({ before: { resources: [base, rule] } });
    await rollcall(0, "reconcile");
    commit({ after: { resources: [base, rule, fails] } });
    expect(await rollcall(1, "reconcile")).toContain("rolled-back");

    commit({ after: { resources: [base] } });
    await rollcall(0, "reconcile");
    await expectMachine({ has: [base.path], lacks: [rule.path] });
  } finally {
    await forget();
  }
});
