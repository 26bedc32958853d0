import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { MAIN } from "../../fleet/command-line.ts";
import { lastCommand } from "../../fleet/last-command.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { gitIn } from "../git-remote/git-in.ts";
import { type GitHubServer, startGitHub } from "../github/server.ts";
import { World } from "../github/world.ts";

const PERMISSIONS = ["contents", "issues", "pull_requests", "checks", "actions"].map((scope) => `${scope}:write`);
const REPOSITORY = { id: 1, full_name: "acme/fleet", default_branch: "main", private: true };

export const git = (directory: string, ...words: string[]): string =>
  gitIn(directory, "-c", "user.name=ana", "-c", "user.email=ana@example.org", ...words);

/** The simulated GitHub around a real git remote. Each job runs the built `rollcall ci` in a new clone. */
export class ProcessGitHub {
  readonly world = new World(Date.now());
  readonly remote: string;
  readonly #directory: string;
  readonly #keyFiles: Readonly<Record<string, string>>;
  readonly #clock = setInterval(() => Object.assign(this.world, { now: Date.now() }), 200);
  #api: GitHubServer;

  /** `keyFiles` has the file behind each secret that only the jobs on nodes get. */
  constructor(directory: string, keyFiles: Readonly<Record<string, string>>) {
    this.#directory = directory;
    this.#keyFiles = keyFiles;
    this.remote = join(directory, "acme/fleet.git");
    git(directory, "init", "--quiet", "--bare", "-b", "main", this.remote);

    // A quarter passes within one hour.
    this.world.hourLimit = 1_000_000;
    this.world.git = { tipOf: (branch) => this.#git("rev-parse", branch), merge: () => false };
    for (const login of ["ana", "ben"]) this.world.person(login, "write");
  }

  async start(): Promise<void> {
    this.#api = await startGitHub(this.world);
  }

  async stop(): Promise<void> {
    clearInterval(this.#clock);
    await this.#api?.close();
  }

  /** Opens a pull request, and returns its number with the result of its check. */
  async open(branch: string, title: string) {
    const side = (ref: string) => ({ ref, sha: this.#git("rev-parse", ref), repo: REPOSITORY });
    const head = side(branch);
    const base = side("main");
    const { number } = this.world.pull("ana", { headSha: head.sha, headBranch: branch, baseSha: base.sha }, { title });
    const ref = `refs/pull/${number}/merge`;
    this.#git("update-ref", `refs/pull/${number}/head`, head.sha);
    this.#git("update-ref", ref, this.#mergeCommit(head.sha, "test merge"));

    const pull_request = { number, state: "open", user: { login: "ana", type: "User" }, head, base };
    const check = await this.#job(
      ["pull-request"],
      "pull_request",
      { action: "opened", number, pull_request },
      { ref },
    );
    return { number, ...check };
  }

  async merge(number: number): Promise<void> {
    const issue = this.world.issues.get(number);
    const { headSha, headBranch } = issue.pull;
    const before = this.#git("rev-parse", "main");
    const after = this.#mergeCommit(headSha, `Merge pull request #${number} from acme/${headBranch}\n\n${issue.title}`);
    this.#git("update-ref", "refs/heads/main", after);
    const pull = { ...issue.pull, merged: true, mergedBy: "ben", commits: [after] };
    Object.assign(issue, { state: "closed", updatedAt: this.world.now, pull });

    await this.#job(["reconcile"], "push", { before, after }, { hasKeys: true });
    await this.#runDispatched();
  }

  async comment(number: number, body: string) {
    const { id } = this.world.comment(number, "ana", body);
    const user = { login: "ana", type: "User" };
    const comment = { id, body, user, created_at: new Date().toISOString() };
    const payload = { action: "created", issue: { number, pull_request: {} }, sender: user, comment };

    const answer = await this.#job(["comment"], "issue_comment", payload);
    await this.#runDispatched();
    return { id, ...answer };
  }

  async #runDispatched(): Promise<void> {
    while (this.world.dispatches.length > 0) {
      const { inputs = {} } = this.world.dispatches.shift();
      const given = Object.entries(inputs).filter(([, value]) => value);
      const flags = given.flatMap(([name, value]) => [`--${name.replaceAll("_", "-")}`, value]);
      const options = { hasKeys: true, actor: "github-actions[bot]" };
      await this.#job(["reconcile", ...flags], "workflow_dispatch", { inputs }, options);
    }
  }

  async #job(words, event, payload, { ref = "refs/heads/main", actor = "ana", hasKeys = false } = {}) {
    const id = this.world.id();
    const home = join(this.#directory, `run-${id}`);
    const workspace = join(home, "fleet");
    mkdirSync(home);
    git(home, "clone", "--quiet", this.remote, workspace);
    if (ref.startsWith("refs/pull/")) {
      git(workspace, "fetch", "--quiet", "origin", ref);
      git(workspace, "checkout", "--quiet", "--detach", "FETCH_HEAD");
    }
    writeFileSync(join(home, "event.json"), JSON.stringify({ ref, repository: REPOSITORY, ...payload }));

    const keys = Object.entries(hasKeys ? this.#keyFiles : {}).map(([name, file]) => [
      name,
      readFileSync(file, "utf8"),
    ]);
    const env = {
      ...Object.fromEntries(keys),
      PATH: process.env.PATH,
      HOME: home,
      RUNNER_TEMP: home,
      CI: "true",
      GITHUB_ACTIONS: "true",
      GITHUB_ACTOR: actor,
      GITHUB_API_URL: this.#api.url,
      GITHUB_EVENT_NAME: event,
      GITHUB_EVENT_PATH: join(home, "event.json"),
      GITHUB_REF: ref,
      GITHUB_REPOSITORY: REPOSITORY.full_name,
      GITHUB_RUN_ID: String(id),
      GITHUB_SERVER_URL: this.#api.url,
      GITHUB_SHA: this.#git("rev-parse", ref),
      GITHUB_TOKEN: this.world.token(`token-${id}`, { permissions: ["metadata:read", ...PERMISSIONS] }),
      GITHUB_WORKSPACE: workspace,
    };
    const args = [MAIN, "-C", workspace, "ci", ...words, "--schedule", "1h"];
    const { code, stdout, stderr } = await runProcess(process.execPath, args, { env, timeoutMs: 900_000 });
    rmSync(home, { recursive: true });

    const log = `rollcall ci ${words.join(" ")} exited with ${code}:\n${stdout}${stderr}`.replace(
      /^::add-mask.*\n/gm,
      "",
    );
    if (hasKeys) lastCommand.text = log;
    return { code, log };
  }

  #mergeCommit(head: string, message: string): string {
    const tree = this.#git("merge-tree", "--write-tree", "main", head);
    return this.#git("commit-tree", "-p", "main", "-p", head, "-m", message, tree);
  }

  #git(...words: string[]): string {
    return git(this.remote, ...words);
  }
}
