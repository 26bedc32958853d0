import { cpSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { bareRemote, emptyDirectory, fleetCheckout } from "../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";
import { copyPackageSources } from "../../support/workflows/package-sources.ts";

async function succeeds(file: string, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProcess(file, words, { timeoutMs: 500_000 });
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** Installs rollcall into a new prefix, and returns the path of its command. */
async function install(source: string): Promise<string> {
  const prefix = emptyDirectory();
  const options = ["--global", "--allow-git=all", "--prefer-offline", "--no-audit", "--prefix", prefix];
  await succeeds("npm", "install", ...options, source);
  return join(prefix, "bin/rollcall");
}

/** Provokes an error whose hint names a page, and follows that hint. */
async function pageOfHint(rollcall: string): Promise<string> {
  const fleet = emptyDirectory();
  await succeeds(rollcall, "init", fleet);
  await succeeds(rollcall, "-C", fleet, "node", "add", "n1", "--class", "web", "--address", "203.0.113.11");
  const resources = [{ type: "file", path: "/etc/a", content: "{{ 1 | qqqqqqqq }}", template: true }];
  const role = { role: "host", description: "A role.", resources };
  writeFileSync(join(fleet, "host-roles/host.yaml"), JSON.stringify(role));
  const { stdout } = await runProcess(rollcall, ["-C", fleet, "validate"], { timeoutMs: 60_000 });
  const [, page] = /rollcall manual ([\w/#-]+)/.exec(stdout) ?? [];
  expect(page, stdout).toBeDefined();
  return succeeds(rollcall, "-C", fleet, "manual", page);
}

it("rollcall installs globally from a git URL, and then has its manual and can write workflows", async () => {
  const source = emptyDirectory();
  copyPackageSources(source);
  gitIn(source, "init", "--quiet");
  gitIn(source, "add", ".");
  gitIn(source, "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "--quiet", "-m", "source");
  const rollcall = await install(`git+file://${source}`);
  rmSync(join(source, "docs"), { recursive: true });

  const remote = bareRemote();
  await succeeds(rollcall, "-C", fleetCheckout(remote), "workflows", "--write");
  expect(remote.file(remote.git("tag"), "action.yml")).toContain("main: main.mjs");
  expect(await pageOfHint(rollcall)).toMatch(/^# Templates/);
});

it("rollcall installs from a package, and then has its manual", async () => {
  const [source, packed] = [emptyDirectory(), emptyDirectory()];
  copyPackageSources(source);
  cpSync("dist", join(source, "dist"), { recursive: true });
  // Some versions of npm run this script despite --ignore-scripts, and dist/ is already built.
  writeFileSync(join(source, "prepare.mjs"), "");
  await succeeds("npm", "pack", source, "--pack-destination", packed);
  const rollcall = await install(join(packed, readdirSync(packed)[0]));
  rmSync(join(source, "docs"), { recursive: true });

  expect(await pageOfHint(rollcall)).toMatch(/^# Templates/);
});
