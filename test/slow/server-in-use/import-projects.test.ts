// Imports two servers with awkward projects, under Debian's Compose 2 and under Compose 5. The tests depend on their order.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository, fleetFile } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh, useCompose } from "../compose/support/docker-node.ts";
import { type ServersInUse, startServersInUse } from "./server-in-use.ts";

const CONTAINERS = "docker inspect -f '{{.Name}} {{.Id}} {{.State.StartedAt}}' $(docker ps -aq)";
const FILES = "find /srv /opt /etc /root /var/lib/rollcall -printf '%p %m %u %T@\\n' 2>&1 | sort";

const PROJECTS = readFileSync(new URL("awkward-projects.sh", import.meta.url), "utf8");

const keys = mkdtempSync(join(tmpdir(), "rollcall-keys-"));
let fleet: ServersInUse;
let repository: FleetRepository;

async function importNode({ address, port }: FleetNode, ...more: string[]) {
  const ran = await repository.rollcall("node", "import", address, "--port", `${port}`, "--scan", ...more);
  expect(ran.stdout + ran.stderr).not.toContain("sesame");
  return ran;
}

async function importedProjects(node: FleetNode, ...more: string[]): Promise<Record<string, string>> {
  const { stdout } = await importNode(node, "--stacks", "--json", ...more);
  const projects = JSON.parse(stdout).workloads?.filter(({ kind }) => kind === "project");
  expect(projects, stdout).toBeDefined();
  return Object.fromEntries(
    projects.map(({ name, status, role, detail, notes, next }) => [
      name,
      [status, role, detail, ...notes, next].join(" "),
    ]),
  );
}

beforeAll(async () => {
  fleet = await startServersInUse({ id: "import-projects", servers: 2, parts: ["project", "nginx"] });
  await useCompose(fleet.nodes[1], "5.5.1");
  await sh(fleet.nodes[1], "cd /opt/shop; docker compose up -d");
  await Promise.all(fleet.nodes.map((node) => sh(node, PROJECTS)));
  repository = new FleetRepository(fleet, { ROLLCALL_AGE_KEY_FILE: `${keys}/key` });
  repository.write({ "roster/fleet.yaml": fleetFile().replace("counters: written", "counters: derived") });
  repository.commit();
});
afterAll(async () => {
  rmSync(keys, { recursive: true });
  repository?.remove();
  await fleet?.stop();
});

it("an import that fails writes nothing, not even the host key", async () => {
  const { code, stderr } = await importNode(fleet.nodes[0], "--stacks");
  expect([code === 0, stderr]).toEqual([false, expect.stringContaining("run rollcall secret keygen")]);
  expect(repository.git("status", "--porcelain")).toBe("");
  await repository.rollcall("secret", "keygen", "--output", `${keys}/key`);
});

it("if sudo wants a password, the printed command creates an account with which the import works", async () => {
  const [node] = fleet.nodes;
  const refused = await importNode(node, "--user", "asks");
  const [, remote] = /^ {2}ssh -t (?:-p \d+ )?'?asks@\S+ (".*")$/m.exec(refused.stdout) ?? [];
  expect([refused.code, remote]).toEqual([4, expect.any(String)]);
  await sh(node, `runuser -u asks -- sh -c "echo asks | "${remote.replace("sudo", "sudo -S")}`);
  const { code, stdout } = await importNode(node, "--user", "rollcall");
  expect(code, stdout).toBe(0);
  expect(stdout).toContain(`  shop: left\n    /opt/shop\n    next: rollcall node import ${node.address} --stacks\n`);
  expect(stdout).toMatch(/conf\.d\/shop\.conf +only observed by role:n1 +shop\.example\.org, www\.example\.org\n/);
  expect(stdout).toMatch(/^Certificates\n {2}shop\.example\.org +left +from certbot$/m);
});

const LEFT = {
  built: expect.stringMatching(/^left .*build context \/srv\/built of app is missing, or lacks its Dockerfile/),
  gone: expect.stringMatching(/^left .*\/srv\/gone\/compose\.yaml is missing Restore it/),
  linked: expect.stringMatching(/^left .*\/srv\/linked\/app\.env is a link.*Replace the link/),
};

it("each project is imported, or named with the way out, and the server is only read", async () => {
  const [node] = fleet.nodes;
  const before = [await sh(node, CONTAINERS), await sh(node, FILES)];
  expect(await importedProjects(node)).toEqual({
    ...LEFT,
    edited: expect.stringMatching(/^observed edited Compose would create or replace: app /),
    huge: expect.stringMatching(/^imported .*\.\/files, because it exceeds .*add it to source/),
    job: expect.stringMatching(/^imported .*Listed under oneshots, because it has ended: once/),
    odd: expect.stringMatching(/^imported odd .*\.\/key, because it is not world-readable/),
    shop: expect.stringMatching(/^imported shop /),
  });
  expect([await sh(node, CONTAINERS), await sh(node, FILES)]).toEqual(before);
});

it("the second server shares the roles that it equals, and the differences of another are named", async () => {
  const node = fleet.nodes[1];
  await sh(node, "cd /opt/shop; echo REGION=north >>app.env; docker compose up -d");
  expect(await importedProjects(node)).toEqual({
    ...LEFT,
    edited: expect.stringMatching(/^observed edited-n2 Compose would create or replace: app /),
    huge: expect.stringMatching(/^shared huge /),
    job: expect.stringMatching(/^shared job /),
    odd: expect.stringMatching(/^shared odd /),
    shop: expect.stringMatching(/^imported shop-n2 .*differs in REGION in app\.env\./),
  });
});

it("their takeover replaces no container and runs no job, and git holds no secret", async () => {
  const everywhere = () => Promise.all(fleet.nodes.map((node) => sh(node, CONTAINERS)));
  const before = await everywhere();
  repository.commit();
  const { code, stdout } = await repository.rollcall("reconcile");
  expect(code, stdout).toBe(0);
  for (const role of ["huge", "job", "odd"]) expect(stdout).toMatch(new RegExp(`^role:${role} +applied +2 of 2`, "m"));
  expect(await everywhere()).toEqual(before);
  const check = await repository.rollcall("check", "--diff");
  expect(stdout + check.stdout + repository.git("log", "--all", "-p")).not.toMatch(/sesame|project-password/);
  for (const node of fleet.nodes)
    expect(await sh(node, "cd /srv/awkward; docker compose -f prod.yaml -p odd --profile web up -d 2>&1")).toMatch(
      /Running$/,
    );
});
