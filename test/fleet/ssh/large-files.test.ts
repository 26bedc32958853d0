import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readdirSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { FleetRepository, fleetFile } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";

let fleet: Fleet;
let node: FleetNode;
let repository: FleetRepository;
let version = 0;

beforeAll(async () => {
  fleet = await startFleet({ id: "large-files", nodes: 1, light: true });
  node = fleet.nodes[0] as FleetNode;
  repository = new FleetRepository(fleet);
});

afterAll(async () => {
  repository.remove();
  await fleet.stop();
});

/** Commits a new version of the file, and returns its checksum. */
function commitFile(bytes: number, settings: Record<string, string> = {}): string {
  version += 1;
  const content = randomBytes(bytes);
  const role = `role: big\nversion: ${version}\ndescription: Big.\nresources:\n  - { type: file, path: /srv/big, source: big }\n`;
  repository.writeFleet({ big: role }, () => settings);
  repository.write({ "roster/fleet.yaml": fleetFile(version), "host-roles/big/files/big": content });
  repository.commit();
  return createHash("sha256").update(content).digest("hex");
}

async function onNode(command: string): Promise<string> {
  return (await node.exec(command)).stdout.trim();
}

test.each([
  ["dash", 17_000_001, {}],
  ["bash", 3_000_000, { user: "noisy" }],
  ["dash", 262_145, { transport: "openssh", user: "fishy" }],
])(
  "with %s as sh, a file of %i bytes arrives intact and leaves no temporary upload (%j)",
  async (shell, bytes, settings) => {
    await node.exec(`ln -sf ${shell} /bin/sh`);
    const checksum = commitFile(bytes, settings);
    const run = await repository.rollcall("reconcile");
    expect(run.code, run.stdout + run.stderr).toBe(0);
    expect(await onNode("sha256sum </srv/big")).toContain(checksum);
    expect(await onNode("ls /var/lib/rollcall")).not.toContain("uploads");
  },
);

test.each([
  ["an upload", 3_000_000, "true"],
  ["the run's own files", 10, "cat /dev/zero >/var/lib/rollcall/filler"],
])("a node whose state directory has no room for %s is reported as disk-full", async (_what, bytes, fill) => {
  const before = await onNode("sha256sum </srv/big");
  await node.exec(`mount -t tmpfs -o size=1m,mode=700 none /var/lib/rollcall && ${fill}`);
  const checksum = commitFile(bytes);
  const run = await repository.rollcall("reconcile");
  expect([run.code, run.stdout]).toEqual([1, expect.stringContaining("disk-full")]);
  const board = (await repository.rollcall("board")).stdout;
  expect(board).toContain("disk-full");
  expect(run.stdout + board).not.toMatch(/unreachable|no answer/);
  expect(await onNode("sha256sum </srv/big")).toBe(before);
  expect(await onNode("find /var/lib/rollcall -name '*.new' -o -path '*/uploads/*'")).toBe("");

  await node.exec("umount /var/lib/rollcall");
  await repository.rollcall("rollout", "retry", "role:big");
  expect((await repository.rollcall("reconcile")).code).toBe(0);
  expect(await onNode("sha256sum </srv/big")).toContain(checksum);
});

test("a full disk on the controller is reported as disk-full, and leaves no partial file", async () => {
  commitFile(10);
  const disk = `${repository.directory}/.git/small-disk`;
  mkdirSync(disk);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "none", disk]);
  onTestFinished(() => void execFileSync("umount", ["--lazy", disk]));
  for (const directory of ["roster", "host-roles"])
    cpSync(`${repository.directory}/${directory}`, `${disk}/fleet/${directory}`, { recursive: true });
  const commit = "git init -qb main && git add -A && git -c user.name=t -c user.email=t@example.org commit -qm fleet";
  execFileSync("sh", ["-c", commit], { cwd: `${disk}/fleet` });
  execFileSync("sh", ["-c", "cat /dev/zero >filler 2>/dev/null; true"], { cwd: disk });
  for (const words of [
    ["node", "set", node.name, "--class", "other"],
    ["workflows", "--write", "--action", `owner/rollcall@${"a".repeat(40)}`],
    ["reconcile"],
  ]) {
    const run = await repository.rollcall("-C", `${disk}/fleet`, "--json", ...words);
    expect([run.code, JSON.parse(run.stdout).error?.code], run.stdout).toEqual([70, "disk-full"]);
  }
  expect(readdirSync(`${disk}/fleet/.github/workflows`)).toEqual([]);
  expect(repository.git("-C", `${disk}/fleet`, "--no-optional-locks", "status", "--porcelain")).toBe("");
});
