import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newKeyPair } from "../../../../../src/adapters/ssh/keys/private-keys.ts";
import { MAIN } from "../../../../fleet/command-line.ts";
import { runProcess } from "../../../../fleet/run-process.ts";
import { bareRemote, emptyDirectory } from "../../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../../support/git-remote/git-in.ts";
import { ADMIN_PERMISSIONS } from "../../../../support/github/admin-routes.ts";
import { closeServers, trial } from "../../../../support/github/forge-fixture.ts";

closeServers();

it("init, workflows, github setup and doctor --repo find the repository behind an SSH host alias", async () => {
  const { github, world } = await trial();
  const [directory, home, remote] = [emptyDirectory(), emptyDirectory(), bareRemote()];
  // The real ssh only resolves the alias. Every connection goes to the local repository instead.
  const ssh = `case " $* " in *" -G "*) exec ssh -F '${home}/config' "$@" ;; esac
for last; do :; done
exec \${last%% *} '${remote.path}'`;
  writeFileSync(join(home, "ssh.sh"), ssh);
  writeFileSync(join(home, "config"), "Host github-work\nHostName github.com\n");
  gitIn(directory, "init", "--quiet", "-b", "main");
  gitIn(directory, "config", "core.sshCommand", `sh '${home}/ssh.sh'`);
  gitIn(directory, "remote", "add", "origin", "git@github-work:acme/fleet.git");
  const GITHUB_TOKEN = world.token("admin", { login: "octocat", kind: "person", permissions: ADMIN_PERMISSIONS });
  const env = { PATH: process.env.PATH, HOME: home, GITHUB_API_URL: github.url, GITHUB_TOKEN };
  const rollcall = async (...words: string[]) => {
    const ended = await runProcess(process.execPath, [MAIN, "-C", directory, ...words], { env, timeoutMs: 120_000 });
    expect(ended.code, ended.stdout + ended.stderr).toBe(0);
    return ended.stdout;
  };

  await rollcall("init");
  expect(readFileSync(join(directory, "roster/fleet.yaml"), "utf8")).toMatch(/home: "?acme\/fleet/);
  await rollcall("workflows", "--write", "--action", `acme/rollcall@${"1".repeat(40)}`);
  gitIn(directory, "add", ".");
  gitIn(directory, "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "--quiet", "-m", "Add the fleet");
  gitIn(directory, "push", "--quiet", remote.path, "main");
  writeFileSync(join(home, "key"), newKeyPair().private);
  expect(await rollcall("github", "setup", "--ssh-key", join(home, "key"), "--apply")).toContain("acme/fleet: done");
  await rollcall("doctor", "--repo");
});
