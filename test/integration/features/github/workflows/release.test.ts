import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { EVENTS } from "../../../../support/workflows/events.ts";
import { copyPackageSources } from "../../../../support/workflows/package-sources.ts";
import { runWorkflow } from "../../../../support/workflows/run-workflow.ts";
import { workflowOf } from "../../../../support/workflows/workflow-file.ts";

const directory = mkdtempSync(join(tmpdir(), "release-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }), 60_000);

/** An npm wrapper that replaces `npm ci` with a link to the installed packages. */
const NPM = `#!/bin/sh
[ "$1" = ci ] && exec ln -s '${resolve("node_modules")}' node_modules
PATH=\${PATH#*:} exec npm "$@"
`;

/** A `gh` that keeps the files of a release. */
const GH = `#!/bin/sh
echo "gh $*"
for word; do [ ! -f "$word" ] || cp "$word" '${directory}'; done
`;

/** Reads release.yml, with a command in place of its call of the deep tests. */
function releaseWithDeepTests(command: string) {
  const text = readFileSync(".github/workflows/release.yml", "utf8");
  const job = `runs-on: ubuntu-24.04\n    steps: [{ run: "${command}" }]`;
  return workflowOf("release.yml", text.replace("uses: ./.github/workflows/deep.yml", job));
}

it("release.yml publishes nothing if the deep tests fail", async () => {
  const { jobs } = await runWorkflow(releaseWithDeepTests("false"), { event: EVENTS.workflowDispatch });
  expect([jobs.deep?.conclusion, jobs.release?.conclusion]).toEqual(["failure", "skipped"]);
});

it("release.yml publishes the action, a package that installs offline, and an executable, which both pin that action", async () => {
  const remote = join(directory, "remote");
  copyPackageSources(remote);
  const git = (...words: string[]) =>
    execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.org", ...words], {
      cwd: remote,
      encoding: "utf8",
    }).trim();
  git("init", "--quiet", "-b", "main");
  git("add", ".");
  git("commit", "--quiet", "-m", "source");
  const bin = join(directory, "bin");
  mkdirSync(bin);
  writeFileSync(join(bin, "npm"), NPM, { mode: 0o755 });
  writeFileSync(join(bin, "gh"), GH, { mode: 0o755 });
  // An installation of Node.js has its license beside its programs.
  symlinkSync(process.execPath, join(bin, "node"));
  writeFileSync(join(directory, "LICENSE"), "The license of Node.js\n");

  const release = releaseWithDeepTests("true");
  const event = { ...EVENTS.workflowDispatch, sha: git("rev-parse", "HEAD") };
  const environment = { PATH: `${bin}:${process.env.PATH}` };
  const run = await runWorkflow(release, { event, remote, environment });
  expect(run.jobs.release).toMatchObject({ conclusion: "success", log: expect.stringContaining("gh release create") });

  const { version } = JSON.parse(readFileSync("package.json", "utf8"));
  const commit = git("rev-parse", "action");
  expect(git("ls-tree", "--name-only", "action").split("\n")).toEqual(["action.yml", "licenses.txt", "main.mjs"]);
  expect([git("rev-parse", `v${version}`), git("rev-parse", `v${version.split(".")[0]}`)]).toEqual([commit, commit]);
  expect((await runWorkflow(release, { event, remote, environment })).jobs.release?.log).toContain("released already");

  const words = [
    "install",
    "--offline",
    "--no-audit",
    "--prefix",
    directory,
    join(directory, `rollcall-${version}.tgz`),
  ];
  execFileSync("npm", words, { stdio: "pipe", env: { ...process.env, npm_config_cache: join(directory, "empty") } });
  const rollcall = (...more: string[]) =>
    execFileSync(join(directory, "node_modules/.bin/rollcall"), more, { cwd: directory, encoding: "utf8" });
  rollcall("init", "fleet");
  rollcall("-C", "fleet", "vendor", "add", "--role", "firewall");
  const firewall = "firewall/files/firewall.service";
  expect(readFileSync(join(directory, "fleet/host-roles", firewall))).toEqual(readFileSync(join("library", firewall)));
  rollcall("-C", "fleet", "workflows", "--write");
  const written = readFileSync(join(directory, "fleet/.github/workflows/reconcile.yml"), "utf8");
  expect(written).toContain(`uses: acme/fleet@${commit} # v${version}\n`);

  const checked = execFileSync("sha256sum", ["--check", "SHA256SUMS"], { cwd: directory, encoding: "utf8" });
  expect(checked).toBe(`rollcall-linux-x64: OK\nrollcall-${version}.tgz: OK\n`);
  expect(readFileSync(join(directory, "licenses.txt"), "utf8")).toMatch(/^zod .*The license of Node.js/ms);
  rmSync(join(directory, "fleet/.github"), { recursive: true });
  execFileSync(join(directory, "rollcall-linux-x64"), ["-C", "fleet", "workflows", "--write"], { cwd: directory });
  expect(readFileSync(join(directory, "fleet/.github/workflows/reconcile.yml"), "utf8")).toBe(written);
});
