import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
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

/** Plays GitHub's part around act: the API, git over HTTP and SSH, secrets, merge refs and the merge button. */
export class Hub {
  readonly world = new World(Date.now());
  readonly remote: string;
  /** If set, the next job is canceled as soon as this returns true. */
  cancelWhen: (() => Promise<boolean>) | null = null;
  readonly #directory: string;
  readonly #hourLimit = this.world.hourLimit;
  #api: GitHubServer | null = null;
  #sshd: SshGitServer | null = null;
  readonly #clock = setInterval(() => Object.assign(this.world, { now: Date.now() }), 200);
  readonly #server = createServer((request, response) => {
    const password = atob(request.headers.authorization?.split(" ")[1] ?? "").slice("x-access-token:".length);
    if (this.#admits(password, request.url?.includes("receive-pack") === true))
      serve(this.#directory, request, response, false);
    else response.writeHead(403).end();
  });

  constructor(directory: string) {
    this.#directory = directory;
    this.remote = join(directory, "acme/fleet.git");
    this.world.defaultBranch = BRANCH;
    gitIn(directory, "init", "--quiet", "--bare", "-b", BRANCH, this.remote);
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

  /** Once the observed branch has rules, no token may push. That is stricter than GitHub, which would admit other branches. */
  #admits(password: string, isPush: boolean): boolean {
    const { tokens, rules } = this.world;
    const permissions = tokens.get(password)?.permissions ?? [];
    return isPush ? permissions.includes("contents:write") && !rules.has("observed") : permissions.length > 0;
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
    const id = this.world.id();
    const directory = join(this.#directory, `run-${id}`);
    // The real checkout brings github.com's host key. This file does the same for the test server.
    mkdirSync(join(directory, ".ssh"), { recursive: true });
    writeFileSync(join(directory, ".ssh/known_hosts"), `${this.#sshd?.knownHost}\n`);
    // act does not know these two keys.
    const text = this.git("show", `${ref}:.github/workflows/${file}`).replace(
      /^ +(queue: max|deployment: false)\n/gm,
      "",
    );
    const { on, jobs } = parse(text);
    if (event === "push") assert.deepEqual(on.push.branches, [BRANCH]);
    const { permissions, environment } = jobs[job];
    const granted = Object.entries(permissions).map((entry) => entry.join(":").replace("-", "_"));
    const secrets = {
      ...this.world.secretValues.get(environment?.name ?? environment),
      GITHUB_TOKEN: this.world.token(`job-token-${id}`, { permissions: ["metadata:read", ...granted] }),
    };
    const repository = { id: 1, full_name: "acme/fleet", default_branch: BRANCH, private: true };
    writeFileSync(join(directory, file), text);
    writeFileSync(join(directory, "event.json"), JSON.stringify({ ref, repository, ...payload }));
    const variables = {
      GITHUB_SERVER_URL: `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`,
      GITHUB_API_URL: this.apiUrl,
      GITHUB_GRAPHQL_URL: `${this.apiUrl}/graphql`,
      GITHUB_REPOSITORY: "acme/fleet",
      GITHUB_REF: ref,
      GITHUB_RUN_ID: id,
      SHA_REF: this.git("rev-parse", ref),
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
      ...[...new Set(text.match(/(?<= uses: )\S+/g))].map(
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

  /** Runs the workflow that a job has started last. */
  playDispatch(): Promise<Played> {
    const { workflow, inputs } = this.world.dispatches.pop() ?? assert.fail("no workflow was started");
    const job = workflow.replace(".yml", "");
    return this.play(workflow, job, "workflow_dispatch", { inputs }, `refs/heads/${BRANCH}`, "github-actions[bot]");
  }

  check(number: number): Promise<Played> {
    const side = (ref: string) => ({ ref, sha: this.git("rev-parse", ref), repo: { full_name: "acme/fleet" } });
    const login = this.world.issues.get(number)?.author ?? "";
    const user = { login, type: login.endsWith("[bot]") ? "Bot" : "User" };
    const pull_request = { number, state: "open", user, head: side(this.#pull(number).headBranch), base: side(BRANCH) };
    return this.play(
      "pull-request.yml",
      "plan",
      "pull_request",
      { action: "opened", number, pull_request },
      `refs/pull/${number}/merge`,
      login,
    );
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
  merge(number: number, method: MergeMethod): void {
    const pull = this.#pull(number);
    const before = this.git("rev-parse", BRANCH);
    const clone = join(this.#directory, `merge-${number}`);
    this.git("clone", "--quiet", this.remote, clone);
    if (method === "rebase") gitIn(clone, "cherry-pick", `${before}..${pull.headSha}`);
    else {
      gitIn(clone, "merge", "--no-commit", method === "merge" ? "--no-ff" : "--squash", pull.headSha);
      gitIn(clone, "commit", "-m", `Merge #${number}`);
    }
    gitIn(clone, "push", "--quiet", "origin", BRANCH, `:${pull.headBranch}`);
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
