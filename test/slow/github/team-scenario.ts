// A team works on GitHub alone: the administrator's clone is deleted after the setup. act.test.ts runs this in a network namespace.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { MAIN } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import type { Files } from "../../support/git-remote/pushed-commits.ts";
import { ADMIN_PERMISSIONS } from "../../support/github/admin-routes.ts";
import { BRANCH, gitIn, Hub, type MergeMethod, type Played } from "./hub.ts";

assert.equal(execFileSync("ip", ["route"], { encoding: "utf8" }), "", "this must run without a route");

const SETTINGS = `rollout: { health_wait: 300ms, health_timeout: 2s }
stages:
  - { name: staging, match: ["label:env=staging"] }
  - { name: production, approval: manual }
`;
const WEB = `role: web
description: A service with one configuration file.
health: ["grep ^port= /etc/site.conf"]
resources:
  - { type: file, path: /etc/site.conf, source: site.conf, restarts: [site.service] }
  - type: file
    path: /etc/systemd/system/site.service
    content: "[Service]\\nExecStart=/bin/sleep infinity\\n"
  - { type: systemd_unit, name: site.service, state: started }
`;
const SITE = "host-roles/web/files/site.conf";
const SMALL_ROLES = ["app", "other", "slow"];

const smallRole = (name: string, release: string, suffix = ""): Files => ({
  [`host-roles/${name}.yaml`]: `role: ${name}\ndescription: Test.\nvars: { release: "${release}" }\nresources:\n  - { type: file, path: /etc/${name}, template: true, content: "{{ release }}${suffix}" }\n`,
});

const directory = mkdtempSync(join(tmpdir(), "rollcall-act-"));
const hub = new Hub(directory);
const fleet = await startFleet({ id: "act-team", nodes: 2 });
await hub.start(fleet);
hub.world.person("hubot", "write");
const staging = fleet.nodes[0] ?? assert.fail("there is no node");

/** Returns the output on the staging node and on the production node. */
const onNodes = (command: string): Promise<string[]> =>
  Promise.all(fleet.nodes.map(async (node) => (await node.exec(command)).stdout));
const reconcile = (): Promise<Played> => hub.play("reconcile.yml", "reconcile", "push");
const lastComment = (number: number): string => hub.comments(number).at(-1) ?? "";

async function green(run: Promise<Played>): Promise<Played> {
  const played = await run;
  assert.equal(played.code, 0, played.log);
  return played;
}

async function red(run: Promise<Played>): Promise<void> {
  const { code, log } = await run;
  assert.notEqual(code, 0, log);
}

function propose(branch: string, files: Files, author?: string): number {
  hub.commit(branch, files);
  return hub.open(branch, author);
}

async function checkAndMerge(pull: number, method: MergeMethod = "squash"): Promise<number> {
  await green(hub.check(pull));
  approveAndMerge(pull, method);
  return pull;
}

function approveAndMerge(pull: number, method: MergeMethod): void {
  hub.approve(pull, "hubot");
  hub.merge(pull, method);
}

async function promote(pull: number): Promise<void> {
  await green(hub.command(pull, "/rollcall promote"));
  await green(hub.playDispatch());
}

/** Opens the pull request that the last reply links to. */
function openPrepared(number: number): number {
  const link = new RegExp(`/compare/${BRANCH}\\.\\.\\.([^?]+)\\?quick_pull=1`).exec(hub.comments(number).join("\n"));
  return hub.open(link?.[1] ?? assert.fail(hub.comments(number).join("\n")));
}

async function setUp(): Promise<void> {
  const clone = join(directory, "clone");
  const env = {
    PATH: process.env.PATH,
    HOME: directory,
    ROLLCALL_SSH_KEY_FILE: fleet.keyFile,
    GITHUB_API_URL: hub.apiUrl,
    GITHUB_REPOSITORY: "acme/fleet",
    GITHUB_TOKEN: hub.world.token("admin-token", { login: "octocat", kind: "person", permissions: ADMIN_PERMISSIONS }),
  };
  async function rollcall(line: string): Promise<void> {
    const { code, stdout, stderr } = await runProcess(process.execPath, [MAIN, "-C", clone, ...line.split(" ")], {
      env,
      timeoutMs: 120_000,
    });
    assert.equal(code, 0, `rollcall ${line}\n${stdout}${stderr}`);
  }
  const commit = () => ["add --all", "commit --quiet -m setup"].map((line) => gitIn(clone, ...line.split(" ")));
  const read = (path: string) => readFileSync(join(clone, path), "utf8");

  gitIn(directory, "init", "--quiet", "-b", BRANCH, "clone");
  gitIn(clone, "config", "init.defaultBranch", BRANCH);
  await rollcall("init .");
  const files: Files = {
    "roster/fleet.yaml": read("roster/fleet.yaml").replace("user: deploy", "user: ops") + SETTINGS,
    "roster/known_hosts": readFileSync(fleet.knownHostsFile, "utf8"),
    "host-roles/web.yaml": WEB,
    [SITE]: "port=80\n",
    ...Object.assign({}, ...SMALL_ROLES.map((name) => smallRole(name, "1.0.0"))),
  };
  mkdirSync(join(clone, dirname(SITE)), { recursive: true });
  for (const [path, text] of Object.entries(files)) writeFileSync(join(clone, path), text ?? "");
  for (const { name, address } of fleet.nodes)
    await rollcall(
      `node add ${name} --class server --address ${address} roles=web,${SMALL_ROLES.join()} labels.env=${name === staging.name ? "staging" : "production"}`,
    );
  commit();
  await rollcall("reconcile");
  for (const role of ["host", "web", ...SMALL_ROLES]) {
    await rollcall(`rollout promote role:${role}`);
    // The other roles follow the base role.
    if (role === "host") await rollcall("reconcile");
  }
  await rollcall("reconcile");

  gitIn(clone, "remote", "add", "origin", hub.remote);
  gitIn(clone, "push", "--quiet", "-u", "origin", BRANCH);
  await rollcall("workflows --write");
  commit();
  gitIn(clone, "push", "--quiet");
  await rollcall(`github setup --ssh-key ${fleet.keyFile} --comment-signing --apply`);
  await rollcall("doctor --repo");
  const signers = {
    "roster/allowed_signers": read("roster/allowed_signers"),
    "roster/fleet.yaml": `${read("roster/fleet.yaml")}signatures: required\n`,
  };
  rmSync(clone, { recursive: true });
  await checkAndMerge(propose("signers", signers));
}

async function editsWithoutNumbers(): Promise<void> {
  const edit = await checkAndMerge(propose("patch-1", { [SITE]: "port=8080\n" }));
  assert.match(hub.planComment(edit), /\(provisional\)/);
  await green(reconcile());
  assert.deepEqual(await onNodes("cat /etc/site.conf"), ["port=8080\n", "port=80\n"]);
  assert.match(hub.planComment(edit), /\/rollcall promote/);
  await promote(edit);
  assert.deepEqual(await onNodes("cat /etc/site.conf"), ["port=8080\n", "port=8080\n"]);
  assert.match(lastComment(edit), /Done in production/);
}

async function rollbackComment(): Promise<void> {
  const added = "  - { type: file, path: /etc/limit.conf, content: none }\n";
  const pull = await checkAndMerge(propose("wrong", { [SITE]: "port=1\n", "host-roles/web.yaml": WEB + added }));
  await green(reconcile());
  await promote(pull);
  const read = () => onNodes("cat /etc/site.conf /etc/limit.conf");
  assert.deepEqual(await read(), Array(2).fill("port=1\nnone"));
  await green(hub.command(pull, '/rollcall rollback --reason "checkout is broken"', "hubot"));
  await green(hub.playDispatch());
  assert.deepEqual(await read(), Array(2).fill("port=8080\n"));
  assert.match(hub.comments(pull).join("\n"), /2 of 2 nodes rolled back/);

  const instances = () => onNodes("systemctl show site -p InvocationID");
  const before = await instances();
  const revert = await checkAndMerge(openPrepared(pull));
  assert.match(hub.planComment(revert), /ends the hold/);
  await green(reconcile());
  assert.deepEqual(await instances(), before);
}

/** A hotfix shares a role with a waiting change, and two green pull requests change another role without seeing each other. */
async function overlappingWork(): Promise<void> {
  const slow = propose("slow", smallRole("slow", "2.0.0"));
  const suffix = propose("suffix", smallRole("slow", "1.0.0", "!"));
  const change = propose("both", { ...smallRole("app", "1.1.0"), ...smallRole("other", "1.1.0") });
  await Promise.all([slow, suffix, change].map((pull) => green(hub.check(pull))));
  const hotfix = propose("renovate/app", smallRole("app", "1.0.0", "!"), "renovate[bot]");
  await green(hub.check(hotfix));
  approveAndMerge(change, "squash");
  await Promise.all([green(reconcile()), green(hub.play("comment.yml", "overlapping", "push"))]);
  assert.match(hub.planComment(hotfix), new RegExp(`also releases .*#${change}`));

  approveAndMerge(hotfix, "rebase");
  for (const pull of [suffix, slow]) approveAndMerge(pull, "merge");
  await red(reconcile());
  assert.deepEqual(await onNodes("cat /etc/app /etc/slow"), ["1.1.0!1.0.0", "1.0.01.0.0"]);
  await red(hub.command(hotfix, "/rollcall promote"));
  assert.match(lastComment(hotfix), new RegExp(`1 of the 2 roles of #${change}.*promote --all`, "s"));
  await green(hub.command(hotfix, "/rollcall promote --all"));
  await red(hub.playDispatch());
  assert.deepEqual(await onNodes("cat /etc/app /etc/other /etc/slow"), Array(2).fill("1.1.0!1.1.01.0.0"));

  await green(hub.command(slow, "/rollcall accept", "hubot"));
  await green(hub.playDispatch());
  assert.deepEqual(await onNodes("cat /etc/slow"), ["2.0.0!", "1.0.0"]);
}

async function mergeBrokenChange(branch: string): Promise<number> {
  const pull = await checkAndMerge(propose(branch, { [SITE]: "prot=8080\n" }), "merge");
  await red(reconcile());
  assert.match(
    hub.planComment(pull),
    new RegExp(`rollcall:status .*${staging.name}.*health.*rollcall:status-end`, "s"),
  );
  assert.deepEqual(await onNodes("cat /etc/site.conf"), ["port=8080\n", "port=8080\n"]);
  return pull;
}

async function revertButton(): Promise<void> {
  await checkAndMerge(hub.revert(await mergeBrokenChange("typo")));
  await green(reconcile());
}

/** The same mistake is merged again, so the role returns to a digest that has failed before. */
async function revertComment(): Promise<void> {
  const pull = await mergeBrokenChange("typo-again");
  await green(hub.command(pull, "/rollcall revert"));
  await checkAndMerge(openPrepared(pull));
  await green(reconcile());
  await green(hub.play("audit.yml", "audit", "schedule"));
}

async function keepManualEdit(): Promise<void> {
  await staging.exec("echo workers=4 >>/etc/site.conf");
  const processOf = async () => (await staging.exec("systemctl show site -p MainPID -p InvocationID")).stdout;
  const before = await processOf();
  await red(hub.play("audit.yml", "audit", "schedule"));
  const issue = [...hub.world.issues.values()].find(
    ({ title, state }) => title.startsWith("Audit") && state === "open",
  );
  const offered = /`(\/rollcall keep [^`]+)`/.exec(issue?.body ?? "")?.[1] ?? assert.fail(issue?.body ?? "no issue");
  await green(hub.command(issue?.number ?? 0, offered));
  await green(hub.playDispatch());
  const pull = await checkAndMerge(openPrepared(issue?.number ?? 0));
  await green(reconcile());
  await promote(pull);
  assert.deepEqual(await onNodes("cat /etc/site.conf"), Array(2).fill("port=8080\nworkers=4\n"));
  assert.equal(await processOf(), before);
}

async function promoteAndCancel(pull: number): Promise<void> {
  const production = fleet.nodes[1] ?? assert.fail("there is no second node");
  await production.exec("touch /run/slow");
  await green(hub.command(pull, "/rollcall promote"));
  hub.cancelWhen = async () => (await production.exec("sleep 2; cat /etc/notice")).stdout !== "";
  const { log } = await hub.playDispatch();
  assert.deepEqual(await onNodes("cat /etc/notice"), ["Welcome\n", "Welcome\n"]);
  assert.match(
    lastComment(pull),
    new RegExp(`canceled while it changed .${production.name}.*/rollcall pause`, "s"),
    log,
  );
  await green(hub.command(pull, "/rollcall pause"));
  assert.match(hub.planComment(pull), /Rollout: paused/);
}

async function parcelFromBrowser(): Promise<void> {
  const pull = propose("notice", {
    "parcels/notice/parcel.yaml": `id: notice
title: Post a notice
targets: [all]
verify: cmp "$PAYLOAD/notice" /etc/notice
apply: install -m 0644 "$PAYLOAD/notice" /etc/notice && if [ -e /run/slow ]; then sleep 600; fi
rollback: rm /etc/notice
`,
  });
  await red(hub.check(pull));
  assert.match(hub.planComment(pull), /`\/rollcall register`/);
  await red(hub.command(pull, "/rollcall register"));
  assert.match(lastComment(pull), /unresolvable-file/);

  hub.commit("notice", { "parcels/notice/payload/notice": "Welcome\n" });
  hub.synchronize(pull);
  await red(hub.check(pull));
  await green(hub.command(pull, "/rollcall register"));
  assert.match(lastComment(pull), /signed by rollcall-comments/);
  hub.synchronize(pull);
  await checkAndMerge(pull);
  await green(reconcile());
  await promoteAndCancel(pull);
  assert.equal(
    hub
      .git("log", "--oneline", "-G^(generation|version): ", BRANCH, "--", "roster/fleet.yaml", "host-roles")
      .split("\n").length,
    1,
  );
}

try {
  for (const step of [
    setUp,
    editsWithoutNumbers,
    rollbackComment,
    overlappingWork,
    revertButton,
    revertComment,
    keepManualEdit,
    parcelFromBrowser,
  ]) {
    // A team takes days for these steps. In one hour, their jobs would use up the requests that plans may take.
    hub.renewRequestLimit();
    await step();
    process.stdout.write(`passed: ${step.name}\n`);
    if (step.name === process.argv[2]) break;
  }
} catch (error) {
  process.stdout.write(`${hub.git("show", "observed:board.md")}\n`);
  throw error;
} finally {
  await fleet.stop();
  rmSync(directory, { recursive: true, force: true });
  await hub.stop();
}
