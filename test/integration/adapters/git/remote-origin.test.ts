import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import type { Fleet } from "../../../../src/desired/desired-state.ts";
import { refuseCopiedFleet } from "../../../../src/workspace/copied-fleet.ts";
import { emptyDirectory } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";

// The real ssh only prints this configuration. It connects to none of these hosts.
const SSH_CONFIG = `
Host github-work github.com-work
  HostName github.com
Host github-443 github.com
  HostName ssh.github.com
Host enterprise
  HostName Git.Example.org
Host inside.example.org
  HostName 192.0.2.7
Host lab.example.org
  HostName altssh.lab.example.org
`;

function cloneOf(url: string, ssh = "ssh") {
  const directory = emptyDirectory();
  writeFileSync(join(directory, "ssh config"), SSH_CONFIG);
  gitIn(directory, "init", "--quiet");
  gitIn(directory, "remote", "add", "--", "origin", url);
  gitIn(directory, "config", "core.sshCommand", `${ssh} -F "${directory}/ssh config"`);
  return gitRepository(directory);
}

it.each([
  ["git@github-work:Acme/fleet.git", "acme/fleet"],
  ["github.com-work:acme/fleet", "acme/fleet"],
  ["ssh://git@github-443:443/acme/fleet.git", "acme/fleet"],
  ["git@github.com:acme/fleet.git", "acme/fleet"],
  ["git@enterprise:acme/fleet.git", "git.example.org/acme/fleet"],
  ["git@inside.example.org:acme/fleet.git", "inside.example.org/acme/fleet"],
  ["git@lab.example.org:acme/fleet.git", "lab.example.org/acme/fleet"],
  ["git@unlisted:acme/fleet.git", "unlisted/acme/fleet"],
  ["https://github-work/acme/fleet", "github-work/acme/fleet"],
  ["-V:acme/fleet", "-v/acme/fleet"],
])("the git remote %s is normalized to the repository name %s", async (url, name) => {
  expect(await cloneOf(url).remote()).toBe(name);
});

it("an SSH host alias in a git remote is kept when the ssh command cannot resolve it", async () => {
  expect(await cloneOf("git@github-work:acme/fleet.git", "false").remote()).toBe("github-work/acme/fleet");
});

it.each([
  ["acme/fleet", "git@github-work:acme/fleet.git", undefined],
  ["acme/fleet", "https://github.com/acme/fleet", undefined],
  // 0.2.0 wrote the alias into home.
  ["github-work/acme/fleet", "git@github-work:acme/fleet.git", undefined],
  ["acme/fleet", "git@github-work:octocat/fleet.git", "copied-fleet"],
  ["acme/fleet", "git@enterprise:acme/fleet.git", "copied-fleet"],
])("for fleet.home %s and the git remote %s, the copied-fleet check returns %s", async (home, url, code) => {
  const fleet = { identity: { id: "f", home } } as Fleet;
  expect((await refuseCopiedFleet(fleet, cloneOf(url)))?.code).toBe(code);
});

it.each([
  ["git@github.com:acme/fleet.git", true],
  ["https://github.com/acme/fleet", false],
  ["/srv/git/fleet:old", false],
])("origin() reports for the remote %s that usesSsh is %s", async (url, usesSsh) => {
  expect(await cloneOf(url).origin?.()).toMatchObject({ usesSsh });
});
