// Runs the guides' `gh` commands with the real program, against stand-ins for GitHub and a real node.
import { symlinkSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { codeBlocks, findExample } from "../../support/docs/code-blocks.ts";
import { emptyDirectory } from "../../support/git-remote/bare-remote.ts";
import { OWNER_TOKEN } from "../../support/github/admin-routes.ts";
import { startGhHost } from "../../support/github/gh-host.ts";
import { startGitHub } from "../../support/github/server.ts";
import { World } from "../../support/github/world.ts";
import { installCondaPackages } from "../conda-packages.ts";

const COMMIT = "git add -A; git -c user.name=reader -c user.email=reader@example.org commit -qm Start";

const LONG = { timeout: 600_000 };

let fleet: Fleet;

beforeAll(async () => {
  fleet = await startFleet({ id: "gh", nodes: 1 });
});

afterAll(() => fleet?.stop());

/** Starts an empty repository, and a machine that has a token for it and no git configuration. */
async function startReader() {
  const prefix = await installCondaPackages(["gh=2.102.0"]);
  if (prefix === null) throw new Error("could not install gh from conda-forge with micromamba or conda");
  const world = new World(Date.now());
  const github = await startGitHub(world);
  onTestFinished(() => github.close());
  const host = await startGhHost(world, world.token("admin-token", OWNER_TOKEN));
  const home = emptyDirectory();
  symlinkSync(MAIN, `${home}/rollcall`);
  const PATH = `${home}:${prefix}/bin:${process.env.PATH}`;
  const env = {
    ...host.environment,
    PATH,
    HOME: home,
    GITHUB_API_URL: github.url,
    GITHUB_REPOSITORY: "acme/fleet",
    ROLLCALL_SSH_KEY_FILE: fleet.keyFile,
  };
  async function run(script: string, stdin = ""): Promise<string> {
    const words = ["-ec", `exec 2>&1; cd\n${script}`];
    const { code, stdout } = await runProcess("bash", words, { env, stdin, timeoutMs: 300_000 });
    expect(code, stdout).toBe(0);
    return stdout;
  }
  return { ...host, world, home, run };
}

/** Applies a fleet with a secret to the node, from a clone without a remote. */
async function applyLocalFleet({ run }: Awaited<ReturnType<typeof startReader>>): Promise<void> {
  const [{ name, address, port }] = fleet.nodes;
  await fleet.nodes[0].exec("rm -rf /var/lib/rollcall /etc/rollcall-managed");
  // The reader has logged in to gh. rollcall passes no token from its environment to git.
  await run(`mkdir -p .config/gh; echo "$GH_HOST: { user: ada, oauth_token: admin-token }" >.config/gh/hosts.yml
gh auth setup-git; rollcall init fleet; cd fleet; cp '${fleet.knownHostsFile}' roster/known_hosts
rollcall secret keygen --output ~/own.age-key; rollcall secret generate db
echo '{ role: app, description: An app., resources: [{ type: env, path: /etc/app.env, vars: { DB: { secret_ref: "age:db" } } }] }' >host-roles/app.yaml
rollcall node add ${name} --class server --address ${address} --port ${port} roles=app
${COMMIT}; ROLLCALL_AGE_KEY_FILE=~/own.age-key rollcall reconcile`);
}

const IN_CLONE = "cd fleet; export ROLLCALL_AGE_KEY_FILE=~/own.age-key";
const OPENING = codeBlocks("docs/guides/github.md")[0].text.replace("github.com", "$GH_HOST");

/** Asks the node whether this key opens it. */
async function expectLogin(home: string, key: string): Promise<void> {
  const [{ address, port }] = fleet.nodes;
  writeFileSync(`${home}/stored-key`, key, { mode: 0o600 });
  const options = ["IdentitiesOnly=yes", "BatchMode=yes", `UserKnownHostsFile=${fleet.knownHostsFile}`];
  const words = ["-F", "none", ...options.map((option) => `-o${option}`), "-i", `${home}/stored-key`, `-p${port}`];
  expect(await runProcess("ssh", [...words, `deploy@${address}`, "true"], { timeoutMs: 60_000 })).toMatchObject({
    code: 0,
  });
}

it("the two commands that open the GitHub guide take a local fleet to its first audit", LONG, async () => {
  const reader = await startReader();
  const { run, world, remote, home } = reader;
  await applyLocalFleet(reader);

  expect(OPENING.trim().split("\n")).toHaveLength(2);
  expect(await run(`${IN_CLONE}\n${OPENING}`)).toMatch(/acme\/fleet: done.*age\.key.*ssh\.key/s);
  expect(world.dispatches).toMatchObject([{ workflow: "audit.yml", ref: "main" }]);
  expect(remote.file("main", ".github/workflows/audit.yml")).toContain("secrets.ROLLCALL_SSH_KEY");
  await expectLogin(home, world.secretValues.get("rollcall").ROLLCALL_SSH_KEY);
});

it("the commands for the free plan store each secret, and doctor then finds no problem", LONG, async () => {
  const reader = await startReader();
  const { run, world, home, secrets } = reader;
  world.isFreePlan = true;
  await applyLocalFleet(reader);

  const commands = [...OPENING.split("\n").slice(0, 1), findExample("docs/guides/github.md", "--free-plan")];
  const output = await run(
    [IN_CLONE, ...commands, "GITHUB_TOKEN=$(gh auth token) rollcall doctor --repo"].join("\n"),
    "typed-token",
  );
  expect(output).toMatch(/everyone who can push a branch can read the keys.*\(free-plan\).*^0 problem, 0 unknown/ms);
  expect(secrets).toEqual({ API_TOKEN: "typed-token" });
  expect(Object.keys(world.repositorySecretValues)).toEqual(["ROLLCALL_SSH_KEY", "ROLLCALL_AGE_KEY"]);
  expect(world.dispatches).toHaveLength(1);
  await expectLogin(home, world.repositorySecretValues.ROLLCALL_SSH_KEY);
});
