// Lets a release apply a fleet to embedded nodes and plan two pushes of a pull request. Saves the remote, and what GitHub got.
// Run it after `../full-fleet/write-fixture.ts`, which empties the release's directory:
//   node --import ./test/support/loader/register.mjs THIS_FILE VERSION
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProcess } from "../../fleet/run-process.ts";
import { startEmbeddedFleet } from "../../support/embedded/fleet.ts";
import { gitEach, gitIn } from "../../support/git-remote/git-in.ts";
import { type Files, pushedCommits } from "../../support/git-remote/pushed-commits.ts";
import { startGitHub } from "../../support/github/server.ts";
import { World } from "../../support/github/world.ts";
import { buildRelease } from "../releases/build-release.ts";
import { fixturePath, RELEASE_COMMITS, type ReleaseVersion } from "../releases/fixture.ts";
import { AUTHOR, FIRST_PUSH, fleetFiles, NODE_NAMES, type ReviewedPlan, SECOND_PUSH } from "./reviewed-change.ts";

const PERMISSIONS = [
  "issues:write",
  "pull_requests:write",
  "checks:write",
  "statuses:write",
  "contents:read",
  "metadata:read",
];

const version = process.argv[2] as ReleaseVersion;
const release = RELEASE_COMMITS[version];
const scratch = mkdtempSync(join(tmpdir(), "rollcall-pull-request-"));
const remote = join(scratch, "fleet.git");
const checkout = join(scratch, "fleet");
const main = buildRelease(version, join(scratch, "build"));
const fleet = await startEmbeddedFleet(NODE_NAMES.map((name) => ({ name })));
const world = new World(Date.now());
const github = await startGitHub(world);

async function rollcall(words: readonly string[], variables: Record<string, string>): Promise<void> {
  const env = { PATH: process.env.PATH, HOME: scratch, ...variables };
  const ran = await runProcess(process.execPath, [main, "-C", checkout, ...words], { env, timeoutMs: 300_000 });
  if (ran.code !== 0) throw new Error(ran.stdout + ran.stderr);
}

/** Returns the commit of main. */
async function applyFirstGeneration(): Promise<string> {
  const nodes = fleet.nodes.map(({ name, port }) => [
    `roster/nodes/${name}.yaml`,
    JSON.stringify({ name, class: "server", address: "127.0.0.1", port, user: fleet.user, roles: ["web"] }),
  ]);
  const files = {
    ...fleetFiles(1, { content: "one\n" }),
    ...Object.fromEntries(nodes),
    "roster/known_hosts": fleet.nodes.map(({ knownHostsLine }) => `${knownHostsLine}\n`).join(""),
  };
  gitIn(scratch, "init", "-q", "--bare", "-b", "main", remote);
  const [commit = ""] = pushedCommits(remote, [{ ref: "refs/heads/main", message: "first", parents: [], files }]);
  gitIn(scratch, "clone", "-q", remote, checkout);

  await rollcall(["reconcile"], { ROLLCALL_SSH_KEY: fleet.clientKey.privateKey, GITHUB_ACTOR: "operator" });
  return commit;
}

/** Adds a commit to the pull request, runs its job, and returns that commit. */
async function pushAndPlan(number: number, base: string, parent: string, files: Files): Promise<string> {
  const [head = "", merge = ""] = pushedCommits(remote, [
    { ref: `refs/pull/${number}/head`, message: "change", parents: [parent], files },
    { ref: `refs/pull/${number}/merge`, message: "trial", parents: [base, ":1"], files },
  ]);
  Object.assign(world.issues.get(number).pull, { headSha: head, baseSha: base });
  gitEach(checkout, ["fetch", "-q", "origin", merge], ["checkout", "-q", "--detach", merge]);

  const repo = { full_name: "acme/fleet" };
  const ends = { head: { sha: head, ref: "topic", repo }, base: { sha: base, ref: "main", repo } };
  const event = { action: "synchronize", number, pull_request: { number, state: "open", draft: false, ...ends } };
  writeFileSync(join(scratch, "event.json"), JSON.stringify(event));
  await rollcall(["ci", "pull-request"], {
    GITHUB_API_URL: github.url,
    GITHUB_REPOSITORY: repo.full_name,
    GITHUB_RUN_ID: "17",
    GITHUB_TOKEN: world.token("token", { permissions: PERMISSIONS }),
    GITHUB_EVENT_NAME: "pull_request",
    GITHUB_EVENT_PATH: join(scratch, "event.json"),
  });
  return head;
}

try {
  const base = await applyFirstGeneration();
  world.person(AUTHOR, "write", "Bot");
  const { number } = world.pull(AUTHOR);
  const first = await pushAndPlan(number, base, base, FIRST_PUSH);
  await pushAndPlan(number, base, first, SECOND_PUSH);

  const [comment] = world.comments.values();
  const written: ReviewedPlan = {
    comment: comment.body,
    check: world.checks.at(-1),
    earlierChecks: world.checks.slice(0, -1),
    statuses: world.statuses,
  };
  writeFileSync(fixturePath(release, "reviewed-plan.json"), `${JSON.stringify(written, null, 2)}\n`);
  gitIn(remote, "bundle", "create", "-q", fixturePath(release, "reviewed-plan.bundle"), "--all");
} finally {
  await github.close();
  await fleet.close();
  rmSync(scratch, { recursive: true });
}
