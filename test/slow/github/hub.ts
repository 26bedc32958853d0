import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { parse } from "yaml";
import type { Fleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { gitIn as anonymousGit } from "../../support/git-remote/git-in.ts";
import { serve } from "../../support/git-remote/http-remote.ts";
import { type Files, pushedCommits } from "../../support/git-remote/pushed-commits.ts";
import { type SshGitServer, sshGitServer } from "../../support/git-remote/ssh-server.ts";
import { enforceRulesets, JOB_TOKEN, mayDeploy, mergeObstacles, startsRuns } from "../../support/github/rules.ts";
import { type GitHubServer, startGitHub } from "../../support/github/server.ts";
import { type Pull, World } from "../../support/github/world.ts";

export const BRANCH = "trunk";
export type MergeMethod = "merge" | "squash" | "rebase";

export function gitIn(directory: string, ...words: string[]): string {
  return anonymousGit(directory, "-c", "user.name=octocat", "-c", "user.email=octocat@example.org", ...words);
}

export interface Played {
  readonly code: number;
  readonly log: string;
  /** The directory with the run's artifact. */
  readonly artifact: string;
}

/** At its first SIGINT, act cancels the job as the button does, and runs the steps whose condition allows it. */
async function runUntilCanceled(words: readonly string[], env: NodeJS.ProcessEnv, isDue: () => Promise<boolean>) {
  const act = spawn("act", words, { env, timeout: 600_000 });
  const ended = once(act, "close");
  let log = "";
  for (const stream of [act.stdout, act.stderr])
    stream.on("data", (data) => {
      log += data;
    });
  while (!(await isDue())) assert.equal(act.exitCode, null, log);
  act.kill("SIGINT");
  await ended;
  return { code: act.exitCode ?? 1, log };
}

interface Push {
  readonly actor: string;
  readonly before: string;
  readonly after: string;
  readonly ref: string;
}

const LOG_PUSHES = `#!/bin/sh\nsed "s/^/\${REMOTE_USER:-octocat} /" >>pushes\n`;

/**
 * Plays GitHub's part around act: the API, git over HTTP and SSH, secrets, merge refs and the merge button. It enforces
 * rulesets and the branches of environments, and refuses to play an event that would start no run.
 */
export class Hub {
  readonly world = new World(Date.now());
  readonly remote: string;
  /** If set, the next job is canceled as soon as this returns true. */
  cancelWhen: (() => Promise<boolean>) | null = null;
  readonly #directory: string;
  readonly #hourLimit = this.world.hourLimit;
  #playedPushes = 0;
  #api: GitHubServer | null = null;
  #sshd: SshGitServer | null = null;
  readonly #clock = setInterval(() => Object.assign(this.world, { now: Date.now() }), 200);
  readonly #server = createServer((request, response) => {
    const password = atob(request.headers.authorization?.split(" ")[1] ?? "").slice("x-access-token:".length);
    const token = this.world.tokens.get(password);
    const isPush = request.url?.includes("receive-pack") === true;
    if (token !== undefined && (!isPush || token.permissions.includes("contents:write")))
      serve(this.#directory, request, response, false, token.login);
    else if (password === "") response.writeHead(401, { "www-authenticate": 'Basic realm="GitHub"' }).end();
    else response.writeHead(403).end();
  });

  constructor(directory: string) {
    this.#directory = directory;
    this.remote = join(directory, "acme/fleet.git");
    this.world.defaultBranch = BRANCH;
    gitIn(directory, "init", "--quiet", "--bare", "-b", BRANCH, this.remote);
    this.world.git = {
      tipOf: (branch) => this.git("rev-parse", branch),
      merge: (...request) => {
        this.merge(...request);
        return true;
      },
    };
    enforceRulesets(this.world, this.remote);
    writeFileSync(join(this.remote, "hooks/post-receive"), LOG_PUSHES, { mode: 0o755 });
    writeFileSync(join(this.remote, "pushes"), "");
  }

  async start(fleet: Fleet): Promise<void> {
    this.#sshd = await sshGitServer(fleet, this.#directory, () => this.world.deployKeys);
    this.#api = await startGitHub(this.world);
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
  }

  async stop(): Promise<void> {
    clearInterval(this.#clock);
    this.#server.close();
    this.#sshd?.close();
    await this.#api?.close();
  }

  get serverUrl(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get apiUrl(): string {
    return this.#api?.url ?? "";
  }

  /** Grants a whole hour's requests again, as if that hour had passed. */
  renewRequestLimit(): void {
    this.world.hourLimit = this.#hourLimit + (this.#api?.requests.length ?? 0);
  }

  git(...words: string[]): string {
    return gitIn(this.remote, ...words);
  }

  #pushes(): readonly Push[] {
    const lines = readFileSync(join(this.remote, "pushes"), "utf8").split("\n").slice(0, -1);
    return lines.map((line) => line.split(" ")).map(([actor, before, after, ref]) => ({ actor, before, after, ref }));
  }

  /** Commits of the web editor are no pushes, and count as `otherwise`. */
  #pusherOf(branch: string, otherwise: string): string {
    const tip = this.git("rev-parse", branch);
    return (
      this.#pushes().findLast(({ ref, after }) => ref === `refs/heads/${branch}` && after === tip)?.actor ?? otherwise
    );
  }

  #assertStarts(event: string, branch: string): void {
    const message = this.git("log", "-1", "--format=%B", branch);
    assert.ok(
      startsRuns(event, this.#pusherOf(branch, "octocat"), message),
      `the tip of ${branch} starts no ${event} run`,
    );
  }

  /** Runs every workflow that pushes to the default branch and dispatches have started since the last call. */
  async playStarted(): Promise<readonly (Played & { readonly file: string })[]> {
    const pushes = this.#pushes();
    const fresh = pushes.slice(this.#playedPushes).filter(({ ref }) => ref === `refs/heads/${BRANCH}`);
    this.#playedPushes = pushes.length;
    const played: (Played & { file: string })[] = [];
    for (const push of fresh)
      for (const [file, job] of Object.entries({ "reconcile.yml": "reconcile", "comment.yml": "overlapping" }))
        if (this.#isStartedBy(push, file))
          played.push({ file, ...(await this.play(file, job, "push", { before: push.before })) });
    while (this.world.dispatches.length > 0)
      played.push({ file: String(this.world.dispatches.at(-1).workflow), ...(await this.playDispatch()) });
    return played;
  }

  #isStartedBy({ actor, before, after }: Push, file: string): boolean {
    const path = `.github/workflows/${file}`;
    if (this.git("ls-tree", after, path) === "") return false;
    if (!startsRuns("push", actor, this.git("log", "-1", "--format=%B", after))) return false;
    const { paths } = parse(this.git("show", `${after}:${path}`)).on.push;
    return paths === undefined || this.git("diff", "--name-only", before, after, "--", ...paths) !== "";
  }

  /** Runs a workflow with the permissions and the environment's secrets of one of its jobs. */
  async play(
    file: string,
    job: string,
    event: string,
    payload: object = {},
    ref = `refs/heads/${BRANCH}`,
    actor = "octocat",
  ): Promise<Played> {
    // act does not know these two keys.
    const text = this.git("show", `${ref}:.github/workflows/${file}`).replace(
      /^ +(queue: max|deployment: false)\n/gm,
      "",
    );
    const { on, jobs } = parse(text);
    if (event === "push") {
      assert.deepEqual(on.push.branches, [BRANCH]);
      this.#assertStarts(event, BRANCH);
    }
    assert.ok(event in on && startsRuns(event, actor), `${event} by ${actor} does not start ${file}`);
    // Up to 0.8.0, the job `plan` did the work of the required check.
    const { permissions } = jobs.plan ?? jobs[job];
    const environment = jobs[job].environment?.name ?? jobs[job].environment;
    if (!mayDeploy(this.world, environment, ref))
      return { code: 1, log: `${ref} is not allowed to deploy to ${environment}`, artifact: "" };
    const granted = Object.entries(permissions).map((entry) => entry.join(":").replace("-", "_"));
    const secrets = {
      ...this.world.repositorySecretValues,
      ...this.world.secretValues.get(environment),
      GITHUB_TOKEN: this.world.token(`job-token-${this.world.id()}`, { permissions: ["metadata:read", ...granted] }),
    };
    const run = { workflow: file, commit: this.git("rev-parse", ref.replace(/\/merge$/, "/head")), conclusion: null };
    this.world.runs.push(run);
    const played = await this.runWorkflow({ name: "acme/fleet", file, text, event, payload, ref, actor, secrets });
    run.conclusion = played.code === 0 ? "success" : "failure";
    return played;
  }

  /** Runs the text of a workflow in the repository `name`, which is the fleet's or one beside it. */
  async runWorkflow({ name, file, text, event, payload, ref, actor, secrets }): Promise<Played> {
    const id = this.world.id();
    const directory = join(this.#directory, `run-${id}`);
    // The real checkout brings github.com's host key. This file does the same for the test server.
    mkdirSync(join(directory, ".ssh"), { recursive: true });
    writeFileSync(join(directory, ".ssh/known_hosts"), `${this.#sshd?.knownHost}\n`);
    const repository = { id: 1, full_name: name, default_branch: BRANCH, private: true };
    writeFileSync(join(directory, file), text);
    writeFileSync(join(directory, "event.json"), JSON.stringify({ ref, repository, ...payload }));
    const variables = {
      GITHUB_SERVER_URL: this.serverUrl,
      GITHUB_API_URL: this.apiUrl,
      GITHUB_GRAPHQL_URL: `${this.apiUrl}/graphql`,
      GITHUB_REPOSITORY: name,
      GITHUB_REF: ref,
      GITHUB_RUN_ID: id,
      SHA_REF: gitIn(join(this.#directory, `${name}.git`), "rev-parse", ref),
      ARTIFACT: join(directory, "artifact"),
    };
    const words = [
      event,
      `--directory=${directory}`,
      `--workflows=${file}`,
      "--eventpath=event.json",
      `--actor=${actor}`,
      "--platform=ubuntu-24.04=-self-hosted",
      "--action-offline-mode",
      "--no-skip-checkout",
      "--no-cache-server",
      "--cache-server-addr=127.0.0.1",
      "--artifact-server-addr=127.0.0.1",
      "--container-daemon-socket=-",
      ...[...new Set(text.match(/(?<= uses: )\w\S+/g))].map(
        (uses) => `--local-repository=${uses}=${this.#action(uses, directory)}`,
      ),
      ...Object.entries(secrets).map(([name, value]) => `--secret=${name}=${value}`),
      ...Object.entries(variables).map(([name, value]) => `--env=${name}=${value}`),
    ];
    const env = {
      PATH: `${this.#sshd?.bin}:${process.env.PATH}`,
      HOME: directory,
      ACT_DISABLE_VERSION_CHECK: "1",
      DOCKER_HOST: `unix://${directory}/no-docker`,
    };
    const isDue = this.cancelWhen;
    this.cancelWhen = null;
    if (isDue !== null) return { ...(await runUntilCanceled(words, env, isDue)), artifact: variables.ARTIFACT };
    const { code, stdout, stderr } = await runProcess("act", words, { env, timeoutMs: 600_000 });
    return { code, log: stdout + stderr, artifact: variables.ARTIFACT };
  }

  /** rollcall's action comes from the pinned commit of the fleet's own repository. */
  #action(uses: string, run: string): string {
    if (uses.startsWith("actions/"))
      return join(import.meta.dirname, uses.includes("checkout") ? "../../support/workflows/checkout" : "upload");
    const directory = join(run, "action");
    mkdirSync(directory);
    this.git(`--work-tree=${directory}`, "restore", `--source=${uses.replace("acme/fleet@", "")}`, ":/");
    return directory;
  }

  open(branch: string, author = "octocat"): number {
    const headSha = this.git("rev-parse", branch);
    const { number } = this.world.pull(author, { headSha, headBranch: branch, baseBranch: BRANCH });
    this.synchronize(number);
    return number;
  }

  /** Updates a pull request and its test merge after a push to its branch or to main. */
  synchronize(number: number): void {
    const pull = this.#pull(number);
    const branch = pull.headBranch;
    const headSha = this.git("rev-parse", branch);
    Object.assign(pull, { headSha });
    const tree = this.git("merge-tree", "--write-tree", BRANCH, branch);
    this.git("update-ref", `refs/pull/${number}/head`, headSha);
    this.git(
      "update-ref",
      `refs/pull/${number}/merge`,
      this.git("commit-tree", "-p", BRANCH, "-p", branch, "-m", "test merge", tree),
    );
  }

  /** Commits files as the web editor does. A branch that does not exist yet starts from the default branch. */
  commit(branch: string, files: Files): void {
    const parents = [this.git("branch", "--list", branch) === "" ? BRANCH : branch].map((name) =>
      this.git("rev-parse", name),
    );
    pushedCommits(this.remote, [{ ref: `refs/heads/${branch}`, message: "Update files", parents, files }]);
  }

  /** Opens the pull request that the Revert button opens. */
  revert(number: number): number {
    const [clone, branch] = [join(this.#directory, `revert-${number}`), `revert-${number}`];
    this.git("clone", "--quiet", this.remote, clone);
    gitIn(clone, "revert", "--no-edit", "--mainline=1", this.#pull(number).commits[0] ?? "");
    gitIn(clone, "push", "--quiet", "origin", `HEAD:refs/heads/${branch}`);
    return this.open(branch);
  }

  /** Runs the workflow that was started last. */
  playDispatch(): Promise<Played> {
    const {
      workflow,
      inputs,
      actor = JOB_TOKEN,
    } = this.world.dispatches.pop() ?? assert.fail("no workflow was started");
    const job = workflow.replace(".yml", "");
    return this.play(workflow, job, "workflow_dispatch", { inputs }, `refs/heads/${BRANCH}`, actor);
  }

  /** Runs pull-request.yml, whose result is the required check. */
  async check(number: number): Promise<Played> {
    const { headBranch, headSha: commit } = this.#pull(number);
    this.#assertStarts("pull_request", headBranch);
    const side = (ref: string) => ({ ref, sha: this.git("rev-parse", ref), repo: { full_name: "acme/fleet" } });
    const login = this.world.issues.get(number)?.author ?? "";
    const user = { login, type: login.endsWith("[bot]") ? "Bot" : "User" };
    const pull_request = { number, state: "open", user, head: side(headBranch), base: side(BRANCH) };
    const played = await this.play(
      "pull-request.yml",
      "rollcall",
      "pull_request",
      { action: "opened", number, pull_request },
      `refs/pull/${number}/merge`,
      login,
    );
    const conclusion = played.code === 0 ? "success" : "failure";
    const completedAt = this.world.now;
    this.world.checks.push({ commit, name: "rollcall", app: "github-actions", summary: "", completedAt, conclusion });
    return played;
  }

  approve(number: number, by: string): void {
    const pull = this.#pull(number);
    Object.assign(pull, { reviews: [...pull.reviews, { by, state: "APPROVED", commit: pull.headSha }] });
  }

  /** Lists the reasons why the merge button is disabled. */
  mergeObstacles(number: number, actor = "octocat"): readonly string[] {
    const pusher = this.#pusherOf(this.#pull(number).headBranch, this.world.issues.get(number).author);
    return mergeObstacles(this.world, number, actor, pusher);
  }

  command(number: number, body: string, login = "octocat"): Promise<Played> {
    const { id } = this.world.comment(number, login, body);
    const user = { login, type: "User" };
    const comment = { id, body, user, created_at: new Date().toISOString() };
    return this.play("comment.yml", "command", "issue_comment", {
      action: "created",
      issue: { number, ...(this.world.issues.get(number)?.pull && { pull_request: {} }) },
      sender: user,
      comment,
    });
  }

  /** Merges a pull request and deletes its branch. */
  merge(number: number, method: MergeMethod, message = `Merge #${number}`, actor = "octocat"): void {
    assert.deepEqual(this.mergeObstacles(number, actor), [], `#${number} cannot be merged`);
    const pull = this.#pull(number);
    const before = this.git("rev-parse", BRANCH);
    const clone = join(this.#directory, `merge-${number}`);
    this.git("clone", "--quiet", this.remote, clone);
    if (method === "rebase") gitIn(clone, "cherry-pick", `${before}..${pull.headSha}`);
    else {
      gitIn(clone, "merge", "--no-commit", method === "merge" ? "--no-ff" : "--squash", pull.headSha);
      gitIn(clone, "commit", "-m", message);
    }
    this.git("fetch", "--quiet", clone, `${BRANCH}:${BRANCH}`);
    this.git("update-ref", "-d", `refs/heads/${pull.headBranch}`);
    appendFileSync(
      join(this.remote, "pushes"),
      `${actor} ${before} ${this.git("rev-parse", BRANCH)} refs/heads/${BRANCH}\n`,
    );
    const commits = this.git("rev-list", `${before}..${BRANCH}`).split("\n");
    Object.assign(this.world.issues.get(number) ?? {}, { state: "closed", pull: { ...pull, merged: true, commits } });
  }

  comments(number: number): readonly string[] {
    return [...this.world.comments.values()].flatMap(({ issue, body }) => (issue === number ? body : []));
  }

  planComment(number: number): string {
    return this.comments(number)[0] ?? "";
  }

  #pull(number: number): Pull {
    return this.world.issues.get(number)?.pull ?? assert.fail(`there is no pull request ${number}`);
  }
}
