// Runs the commands of docs/guides/github.md as they are printed, alone or as a team. act.test.ts runs it in a network namespace.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { MAIN } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { findExample } from "../../support/docs/code-blocks.ts";
import { type Files, pushedCommits } from "../../support/git-remote/pushed-commits.ts";
import { OWNER_TOKEN } from "../../support/github/admin-routes.ts";
import { RELEASE_APP, RELEASE_PERMISSIONS } from "../../support/github/release-routes.ts";
import { startComposeFleet } from "../compose/support/compose-fleet.ts";
import { logIn, REGISTRY } from "../compose/support/registry.ts";
import { BRANCH, gitIn, Hub, type Played } from "./hub.ts";

assert.equal(execFileSync("ip", ["route"], { encoding: "utf8" }), "", "this must run without a route");

const [lastStep, isTeam] = [process.argv[2], process.argv[3] === "team"];

const home = mkdtempSync(join(tmpdir(), "rollcall-act-"));
const hub = new Hub(home);
const hasApplication = lastStep === applicationReleases.name;
// The git server borrows the sshd of Debian 12, which is a single program, unlike that of the Docker nodes.
const plainFleet = await startFleet({ id: "act-guide", nodes: 1 });
const fleet = hasApplication ? await startComposeFleet("act-app", 1) : plainFleet;
await hub.start(plainFleet);
hub.world.person("hubot", "write");
const [node] = fleet.nodes;
const agent = spawn("ssh-agent", ["-D", "-a", join(home, "agent")], { stdio: "ignore" });

const role = (release: string): Files => ({
  "host-roles/web.yaml": `role: web
description: A release with a password.
vars: { password: { secret_ref: "age:db" } }
resources:
  - { type: file, path: /etc/release, content: "${release}" }
  - { type: file, path: /etc/db.conf, template: true, content: "password={{ password }}" }
`,
});

/** The programs of the user's machine. `gh` knows the one command that the guide needs. */
const PROGRAMS = {
  rollcall: `exec '${process.execPath}' '${MAIN}' "$@"`,
  gh: '[ "$*" = "auth token" ] && echo admin-token',
  passphrase: "echo correct horse",
};

/** Runs shell in a clone, and returns its output. The SSH key is only in the agent. */
async function shell(script: string, { clone = "fleet", fails = false } = {}): Promise<string> {
  const env = {
    PATH: `${home}/bin:${process.env.PATH}`,
    HOME: home,
    SSH_AUTH_SOCK: join(home, "agent"),
    ROLLCALL_AGE_KEY_FILE: join(home, "fleet.age-key"),
    GITHUB_API_URL: hub.apiUrl,
    GITHUB_REPOSITORY: "acme/fleet",
  };
  const words = ["-ec", `exec 2>&1 </dev/null; cd ~/${clone}\n${script}`];
  const { code, stdout } = await runProcess("bash", words, { env, timeoutMs: 300_000 });
  assert.equal(code !== 0, fails, `${script}\n${stdout}`);
  return stdout;
}

/** Plays the runs that GitHub would have started, none of which may fail. Returns their workflows. */
async function greenRuns(): Promise<readonly string[]> {
  const runs = await hub.playStarted();
  for (const { code, log } of runs) assert.equal(code, 0, log);
  return runs.map(({ file }) => file);
}

async function green(run: Promise<Played>): Promise<void> {
  const { code, log } = await run;
  assert.equal(code, 0, log);
}

const released = async (): Promise<string> => (await node.exec("cat /etc/release")).stdout;

async function merge(branch: string, files: Files): Promise<number> {
  hub.commit(branch, files);
  const pull = hub.open(branch);
  await green(hub.check(pull));
  if (isTeam) hub.approve(pull, "hubot");
  hub.merge(pull, "squash");
  return pull;
}

async function release(name: string): Promise<number> {
  hub.renewRequestLimit();
  const pull = await merge(name, role(name));
  assert.deepEqual(await greenRuns(), ["reconcile.yml", "comment.yml"]);
  assert.equal(await released(), name);
  return pull;
}

async function localFleet(): Promise<void> {
  for (const directory of ["bin", ".ssh", "fleet"]) mkdirSync(join(home, directory), { mode: 0o700 });
  for (const [name, script] of Object.entries(PROGRAMS))
    writeFileSync(join(home, "bin", name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  hub.world.token("admin-token", OWNER_TOKEN);
  while (!existsSync(join(home, "agent"))) await setTimeout(50);
  await shell(`install -m 600 '${fleet.keyFile}' ~/.ssh/fleet
ssh-keygen -q -p -N "$(passphrase)" -f ~/.ssh/fleet
SSH_ASKPASS=passphrase SSH_ASKPASS_REQUIRE=force ssh-add ~/.ssh/fleet
git config --global user.name octocat
git config --global user.email octocat@example.org
git config --global init.defaultBranch ${BRANCH}
git init --quiet
rollcall init .
sed -i 's/user: deploy/user: ops/' roster/fleet.yaml
echo 'rollout: { health_wait: 0s }' >>roster/fleet.yaml
cp '${fleet.knownHostsFile}' roster/known_hosts
rollcall secret keygen --output ~/fleet.age-key
rollcall secret generate db`);
  writeFileSync(join(home, "fleet/host-roles/web.yaml"), role("first")["host-roles/web.yaml"]);
  await shell(`rollcall node add ${node.name} --class server --address ${node.address} roles=web
git add --all && git commit --quiet -m "Start the fleet"
rollcall reconcile`);
}

async function guide(): Promise<void> {
  const opening = findExample("docs/guides/github.md", "git remote add");
  const output = await shell(opening.replace("https://github.com/acme/fleet.git", hub.remote));
  assert.deepEqual(await greenRuns(), ["audit.yml"]);
  assert.match(output, /if you work alone, add --approvals 0/);
  assert.match(await shell("GITHUB_TOKEN=$(gh auth token) rollcall doctor --repo"), /^0 problem, 0 unknown/m);

  const refusal = await shell("rollcall github setup --ssh-key ~/.ssh/fleet", { fails: true });
  assert.match(refusal, /has a passphrase.*ssh-keygen -t ed25519 -N "" -f ~\/.ssh\/fleet-ci/s);
  if (!isTeam) await shell("GITHUB_TOKEN=$(gh auth token) rollcall github setup --approvals 0 --apply");
  await green(hub.play("reconcile.yml", "reconcile", "schedule"));
}

async function protectedBranches(): Promise<void> {
  const pushes = [":observed", "+HEAD:observed", `$(git commit-tree -p HEAD -m direct 'HEAD^{tree}'):${BRANCH}`];
  for (const refspec of pushes) assert.match(await shell(`git push origin "${refspec}"`, { fails: true }), /GH013/);
  hub.commit("thief", { "README.md": "A branch has no keys.\n" });
  const { log } = await hub.play("audit.yml", "audit", "workflow_dispatch", {}, "refs/heads/thief");
  assert.match(log, /not allowed to deploy to rollcall/);
  const pull = hub.open("thief");
  assert.deepEqual(hub.mergeObstacles(pull), [
    "the check rollcall has not passed",
    ...(isTeam ? ["an approval is missing"] : []),
  ]);
}

async function administratorsIncident(): Promise<void> {
  await release("bad");
  await shell('git pull --quiet && rollcall rollback role:web --reason "outage"');
  assert.equal(await released(), "first");
  assert.match(await shell('rollcall freeze --reason "outage" && { rollcall board || true; }'), /frozen/i);
  await shell("rollcall unfreeze");
}

async function membersIncident(): Promise<void> {
  await release("fixed");
  const pull = await release("worse");
  const asMember = "git config remote.origin.receivepack 'REMOTE_USER=hubot git-receive-pack'";
  await shell(`git clone --quiet '${hub.remote}' ~/member && cd ~/member && ${asMember}`);
  for (const command of ['rollback role:web --reason "still down"', 'freeze --reason "still down"']) {
    const refusal = await shell(`rollcall ${command}`, { clone: "member", fails: true });
    assert.equal(/\/rollcall .*/.exec(refusal)?.[0], `/rollcall ${command}`, refusal);
    await green(hub.command(pull, `/rollcall ${command}`, "hubot"));
    await greenRuns();
  }
  assert.equal(await released(), "fixed");
  assert.match(await shell("rollcall board || true", { clone: "member" }), /frozen.*hubot/is);
}

/** A person who works alone audits the fleet, and rolls a release back by a comment. */
async function laterRollback(): Promise<void> {
  await release("fixed");
  const pull = await release("later");
  await green(hub.play("audit.yml", "audit", "schedule"));
  await green(hub.command(pull, '/rollcall rollback --reason "too late"'));
  await greenRuns();
  assert.equal(await released(), "fixed");
}

const SHOP = `role: shop
description: An application in a container.
resources:
  - { type: compose, name: shop, source: /shop, env: { TAG: first } }
`;

const REQUEST = "wget -qO- http://127.0.0.1:8000/";
const SHOP_STACK = `services:
  app:
    image: ${REGISTRY}/app:\${TAG}
    restart: always
    healthcheck: { test: "${REQUEST}", interval: 2s, start_period: 60s }
`;

async function servedVersion(): Promise<string | undefined> {
  return /version=(\w+)/.exec((await node.exec(`docker exec shop-app-1 ${REQUEST}`)).stdout)?.[1];
}

/** Pushes a commit of the application, and plays its job beside the runs that it starts in the fleet. */
async function buildApplication(
  parents: readonly string[],
  mode = "ok",
): Promise<Played & { readonly commit: string }> {
  const ref = `refs/heads/${BRANCH}`;
  const [commit] = pushedCommits(join(home, "acme/shop.git"), [
    { ref, message: "Fix $(prices) [skip ci]", parents, files: { "main.c": "" } },
  ]);
  await fleet.registry.pushApp(commit, { mode });
  const text = `on: push
jobs:
  release:
    runs-on: ubuntu-24.04
    steps:
      - { uses: actions/checkout@v7 , with: { fetch-depth: 0 } }
${findExample("docs/guides/releases.md", "FLEET_TOKEN").trimEnd().replace(/^/gm, "      ")}
        id: deploy
      - if: always()
        run: echo "the state is \${{ steps.deploy.outputs.state }}"
`;
  const secrets = {
    GITHUB_TOKEN: hub.world.token("shop-token", { permissions: [] }),
    FLEET_TOKEN: hub.world.token("fleet-token", { login: RELEASE_APP, permissions: RELEASE_PERMISSIONS }),
  };
  const job = hub.runWorkflow({
    name: "acme/shop",
    file: "ci.yml",
    text,
    event: "push",
    payload: {},
    ref,
    actor: "octocat",
    secrets,
  });

  while ((await Promise.race([job, setTimeout(500, null)])) === null) {
    for (const { number, pull, state } of hub.world.issues.values()) {
      if (pull === null || state !== "open" || hub.world.checksOf(pull.headSha).length > 0) continue;
      hub.synchronize(number);
      await green(hub.check(number));
    }
    await hub.playStarted();
  }
  return { ...(await job), commit };
}

async function applicationReleases(): Promise<void> {
  gitIn(home, "init", "--quiet", "--bare", "-b", BRANCH, "acme/shop.git");
  hub.world.apps.set(RELEASE_APP, 7);
  writeFileSync(join(home, "fleet/host-roles/shop.yaml"), SHOP);
  mkdirSync(join(home, "fleet/shop"));
  writeFileSync(join(home, "fleet/shop/compose.yaml"), SHOP_STACK);
  await Promise.all([fleet.registry.pushApp("first"), logIn(node)]);
  await shell(`git add shop
GITHUB_TOKEN=$(gh auth token) rollcall github setup --release-app 7 --apply
rollcall workflows --write --release
rollcall node set ${node.name} roles+=shop
git add --all && git commit --quiet -m "Add the shop" && git push --quiet origin HEAD:shop`);
  await merge("shop", {});
  await greenRuns();

  await shell(`git push --quiet origin HEAD:rollcall/down-${node.name}-1`);
  const good = await buildApplication([]);
  assert.equal(good.code, 0, good.log);
  assert.match(good.log, /the state is applied/);
  assert.equal(await servedVersion(), good.commit);
  assert.ok(
    (await shell("rollcall history role:shop")).includes(`acme/shop@${good.commit.slice(0, 12)} Fix $(prices)`),
  );

  const bad = await buildApplication([good.commit], "crash");
  assert.notEqual(bad.code, 0, bad.log);
  assert.match(bad.log, /role:shop failed: its rollout has failed.*the state is failed/s);
  assert.equal(await servedVersion(), good.commit);
  assert.doesNotMatch(good.log + bad.log, new RegExp(`\\b${node.name}\\b|${node.address}|/srv/shop|fleet-token`));
}

const incidents = [protectedBranches, administratorsIncident, isTeam ? membersIncident : laterRollback];
try {
  for (const step of [localFleet, guide, ...(hasApplication ? [applicationReleases] : incidents)]) {
    await step();
    process.stdout.write(`passed: ${step.name}\n`);
    if (step.name === lastStep) break;
  }
} finally {
  agent.kill();
  for (const started of new Set([fleet, plainFleet])) await started.stop();
  rmSync(home, { recursive: true, force: true });
  await hub.stop();
}
