// Someone works alone with written counters, in a subdirectory, on a default branch called trunk. act.test.ts runs it in a network namespace.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { newKeyPair } from "../../../src/adapters/ssh/keys/private-keys.ts";
import { MAIN } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { ADMIN_PERMISSIONS } from "../../support/github/admin-routes.ts";
import { BRANCH, gitIn, Hub, type MergeMethod, type Played } from "./hub.ts";

assert.equal(execFileSync("ip", ["route"], { encoding: "utf8" }), "", "this must run without a route");

const ROLES = ["alpha", "beta", "gamma", "delta", "omega"];
const directory = mkdtempSync(join(tmpdir(), "rollcall-act-"));
const infra = join(directory, "clone/infra");
const hub = new Hub(directory);
const fleet = await startFleet({ id: "act", nodes: 2 });
await hub.start(fleet);
const env: NodeJS.ProcessEnv = {
  PATH: process.env.PATH,
  HOME: directory,
  ROLLCALL_SSH_KEY_FILE: fleet.keyFile,
  GITHUB_API_URL: hub.apiUrl,
  GITHUB_REPOSITORY: "acme/fleet",
  GITHUB_TOKEN: hub.world.token("admin-token", { login: "octocat", kind: "person", permissions: ADMIN_PERMISSIONS }),
};

const git = (...words: string[]): string => gitIn(infra, ...words);
const write = (path: string, text: string): void => writeFileSync(join(infra, path), text);
const edit = (path: string, from: string | RegExp, to: string): void =>
  write(path, readFileSync(join(infra, path), "utf8").replace(from, to));
const onNodes = (command: string): Promise<string[]> =>
  Promise.all(fleet.nodes.map(async (node) => (await node.exec(command)).stdout));
const reconcile = (): Promise<Played> => hub.play("reconcile.yml", "reconcile", "push");
const audit = (): Promise<Played> => hub.play("audit.yml", "audit", "schedule");

async function rollcall(line: string, expected = 0, where = infra): Promise<string> {
  const { code, stdout, stderr } = await runProcess(process.execPath, [MAIN, "-C", where, ...line.split(" ")], {
    env,
    timeoutMs: 120_000,
  });
  assert.equal(code, expected, `rollcall ${line}\n${stdout}${stderr}`);
  return stdout + stderr;
}

async function green(run: Promise<Played>): Promise<Played> {
  const played = await run;
  assert.equal(played.code, 0, played.log);
  return played;
}

function commit(): void {
  git("add", "--all", ":/");
  git("commit", "--quiet", "-m", "change");
}

function push(): void {
  commit();
  git("push", "--quiet", "origin", "HEAD");
}

async function localFleet(): Promise<void> {
  gitIn(directory, "init", "--quiet", "-b", BRANCH, "clone");
  await rollcall(`init ${infra}`, 0, directory);
  git("config", "init.defaultBranch", BRANCH);
  edit("roster/fleet.yaml", "version: 3", "version: 3\ncounters: written");
  edit("host-roles/host.yaml", "role: host\n", "role: host\nversion: 1\n");
  edit("roster/fleet.yaml", "user: deploy", "user: ops");
  edit("roster/fleet.yaml", "github: {", "github: { statuses: true,");
  write("roster/known_hosts", readFileSync(fleet.knownHostsFile, "utf8"));
  for (const role of ROLES)
    write(
      `host-roles/${role}.yaml`,
      `role: ${role}\nversion: 1\ndescription: Test.\nresources:\n  - { type: file, path: /etc/${role}, content: old }\n`,
    );
  for (const { name, address } of fleet.nodes)
    await rollcall(`node add ${name} --class server --address ${address} roles=${ROLES.join()}`);
  commit();
  await rollcall("reconcile");
  edit("host-roles/host.yaml", /$/, "  - { type: file, path: /etc/canceled, content: x }\n");
  await rollcall("generation bump");
  commit();
  await rollcall("rollout cancel role:host");
}

async function stateLeftBehind(): Promise<void> {
  git("remote", "add", "origin", hub.remote);
  assert.match(await rollcall("workflows --write", 2), /no default branch yet/);
  git("push", "--quiet", "-u", "origin", BRANCH);
  gitIn(directory, "clone", "--quiet", hub.remote, "colleague");
  assert.match(await rollcall("reconcile", 2, join(directory, "colleague/infra")), /state-missing/);
}

async function firstRun(): Promise<void> {
  assert.match(await rollcall("workflows --write"), /moved the observed state/);
  push();
  await rollcall(`github setup --ssh-key ${fleet.keyFile} --approvals 0 --apply`);
  await rollcall("doctor --repo");
  assert.match((await reconcile()).log, /canceled by/);
  assert.deepEqual(await onNodes("cat /etc/canceled"), ["", ""]);
  await rollcall("rollout start role:host");
  await green(reconcile());
  assert.deepEqual(await onNodes("cat /etc/canceled"), ["x", "x"]);
  assert.deepEqual(
    hub.world.statuses.map(({ state }) => state),
    ["pending", "failure", "success"],
  );
}

async function signedState(): Promise<void> {
  const key = newKeyPair();
  for (const secrets of [...hub.world.secretValues.values(), env])
    Object.assign(secrets, { ROLLCALL_SIGNING_KEY: key.private });
  await green(reconcile());
  await green(audit());
  for (const branch of ["observed", "observed-live"]) assert.match(hub.git("cat-file", "commit", branch), /^gpgsig/m);
  git("switch", "--quiet", "-c", "signers");
  write("roster/allowed_signers", `record namespaces="git" ${key.public}\n`);
  await rollcall("generation bump");
  push();
  const pull = hub.open("signers");
  await green(hub.check(pull));
  hub.merge(pull, "squash");
  await green(reconcile());
  git("switch", "--quiet", BRANCH);
  git("pull", "--quiet");
  assert.doesNotMatch(await rollcall("board"), /unsigned/);
}

async function fivePullRequests(): Promise<void> {
  const pulls = new Map<string, number>();
  for (const role of ROLES) {
    git("switch", "--quiet", "-c", role, BRANCH);
    // The second commit is a correction.
    for (const content of ["nwe", "new"]) {
      edit(`host-roles/${role}.yaml`, /content: \w+/, `content: ${content}`);
      await rollcall("generation bump");
      push();
    }
    pulls.set(role, hub.open(role));
  }
  await Promise.all([...pulls.values()].map((pull) => green(hub.check(pull))));
  const order: Record<string, MergeMethod> = {
    gamma: "rebase",
    alpha: "squash",
    omega: "merge",
    beta: "rebase",
    delta: "squash",
  };
  for (const [role, method] of Object.entries(order)) {
    const pull = pulls.get(role) ?? 0;
    // Its merge ref is four merges old by now. A new plan must not show those changes being undone.
    if (role === "delta") await green(hub.command(pull, "/rollcall plan"));
    const named = hub.planComment(pull).match(/\/etc\/\w+|Blocked/g);
    assert.deepEqual([...new Set(named)], [`/etc/${role}`], hub.planComment(pull));
    hub.merge(pull, method);
    const { artifact } = await green(reconcile());
    assert.equal(JSON.parse(readFileSync(join(artifact, "review.json"), "utf8")).kind, "reviewed");
    assert.deepEqual(await onNodes(`cat /etc/${role}`), ["new", "new"]);
  }
  git("switch", "--quiet", BRANCH);
  git("pull", "--quiet");
  await rollcall("validate");
  await rollcall("board");
}

async function forgottenBump(): Promise<void> {
  git("switch", "--quiet", "-c", "forgotten");
  edit("host-roles/alpha.yaml", "new", "newer");
  write("../.github/script.sh", "true\n");
  push();
  const [pull, other] = [hub.open("forgotten"), hub.open("forgotten")];
  assert.notEqual((await hub.check(pull)).code, 0);
  for (const part of ["stale-generation", "/infra/roster/fleet.yaml#L", "workflow-changed", `pull request ${other}`])
    assert.ok(hub.planComment(pull).includes(part), `${part} is missing in\n${hub.planComment(pull)}`);
  await green(hub.command(pull, "/rollcall bump"));
  assert.equal(
    hub.git("diff", "--name-only", "forgotten^", "forgotten"),
    "infra/host-roles/alpha.yaml\ninfra/roster/fleet.yaml",
  );
  // The deploy key's push starts the check by itself.
  assert.deepEqual(hub.world.dispatches, []);
  git("switch", "--quiet", BRANCH);
}

async function drift(): Promise<void> {
  await onNodes("rm /etc/beta");
  const { code, log } = await audit();
  assert.notEqual(code, 0, log);
  const issue = [...hub.world.issues.values()].find(
    ({ title, state }) => title.startsWith("Audit") && state === "open",
  );
  assert.match(issue?.body ?? "", /\/etc\/beta/, log);
  await rollcall("board", 1);
}

async function cancelledRun(): Promise<void> {
  git("switch", "--quiet", "-c", "slow");
  edit(
    "host-roles/alpha.yaml",
    /$/,
    '  - { type: command, run: "touch /run/started; sleep 600", creates: /run/finished }\n',
  );
  await rollcall("generation bump");
  push();
  const pull = hub.open("slow");
  await green(hub.check(pull));
  hub.merge(pull, "squash");
  git("switch", "--quiet", BRANCH);
  git("pull", "--quiet");
  const run = spawn(process.execPath, [MAIN, "-C", infra, "reconcile"], {
    env: { ...env, GITHUB_ACTIONS: "true" },
    stdio: "inherit",
  });
  while (!(await onNodes("sleep 0.3; ls /run/started")).join("")) assert.equal(run.exitCode, null);
  const lock = () => hub.git("log", "-1", "--format=%B", "observed-lock");
  assert.doesNotMatch(lock(), /"holder": ?null/);
  run.kill("SIGINT");
  await once(run, "exit");
  assert.match(lock(), /"holder": ?null/);
}

try {
  for (const step of [
    localFleet,
    stateLeftBehind,
    firstRun,
    signedState,
    fivePullRequests,
    forgottenBump,
    drift,
    cancelledRun,
  ]) {
    await step();
    process.stdout.write(`passed: ${step.name}\n`);
    if (step.name === process.argv[2]) break;
  }
} finally {
  await fleet.stop();
  rmSync(directory, { recursive: true, force: true });
  await hub.stop();
}
