// Runs the guides' `gh` commands with the real program, against stand-ins for GitHub.
import { readFileSync, symlinkSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { findExample } from "../../support/docs/code-blocks.ts";
import { emptyDirectory } from "../../support/git-remote/bare-remote.ts";
import { ADMIN_PERMISSIONS } from "../../support/github/admin-routes.ts";
import { startGhHost } from "../../support/github/gh-host.ts";
import { startGitHub } from "../../support/github/server.ts";
import { World } from "../../support/github/world.ts";
import { installCondaPackages } from "../conda-packages.ts";

const COMMIT = "git add -A; git -c user.name=reader -c user.email=reader@example.org commit -qm Start";

/** Starts an empty repository, and a machine that has a token for it and no git configuration. */
async function startReader() {
  const prefix = await installCondaPackages(["gh=2.102.0"]);
  if (prefix === null) throw new Error("could not install gh from conda-forge with micromamba or conda");
  const world = new World(Date.now());
  const github = await startGitHub(world);
  onTestFinished(() => github.close());
  const host = await startGhHost(world, world.token("admin-token", { permissions: ADMIN_PERMISSIONS }));
  const home = emptyDirectory();
  symlinkSync(MAIN, `${home}/rollcall`);
  const PATH = `${home}:${prefix}/bin:${process.env.PATH}`;
  const env = { ...host.environment, PATH, HOME: home, GITHUB_API_URL: github.url, GITHUB_REPOSITORY: "acme/fleet" };
  async function run(script: string, stdin = ""): Promise<string> {
    const words = ["-ec", `exec 2>&1; cd\n${script}`];
    const { code, stdout } = await runProcess("bash", words, { env, stdin, timeoutMs: 300_000 });
    expect(code, stdout).toBe(0);
    return stdout;
  }
  return { ...host, github, home, run };
}

it("the commands for the free plan store each secret, and doctor then finds no problem", async () => {
  const { run, github, home, secrets } = await startReader();
  const message = "Upgrade to GitHub Pro or make this repository public to enable this feature.";
  for (const on of ["repos/get-branch-rules", "repos/get-branch-protection", "actions/get-repo-actions-policies"])
    github.fault({ on, kind: "answer", status: 403, message, times: 99 });
  // The reader has logged in to gh. rollcall passes no token from its environment to git.
  await run(`mkdir -p .config/gh; echo "$GH_HOST: { user: ada, oauth_token: admin-token }" >.config/gh/hosts.yml`);
  await run(`mkdir .ssh; ssh-keygen -q -t ed25519 -N "" -f .ssh/fleet-ci
gh auth setup-git; rollcall init fleet; cd fleet; rollcall secret keygen --output ~/fleet-ci.age-key
git remote add origin "https://$GH_HOST/acme/fleet.git"; ${COMMIT}; git push -qu origin HEAD
rollcall workflows --write`);

  const report = await run(`cd fleet\n${findExample("docs/guides/github.md", "gh secret set")}`, "typed-token");
  expect(report).toMatch(/\(free-plan\).*^0 problem, 0 unknown/ms);
  expect(secrets).toEqual({
    ROLLCALL_SSH_KEY: readFileSync(`${home}/.ssh/fleet-ci`, "utf8").trim(),
    ROLLCALL_AGE_KEY: readFileSync(`${home}/fleet-ci.age-key`, "utf8").trim(),
    API_TOKEN: "typed-token",
  });
});
