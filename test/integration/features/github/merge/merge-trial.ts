import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { branchEditor } from "../../../../../src/adapters/git/branch-editor.ts";
import { gitHistory } from "../../../../../src/adapters/git/git-history.ts";
import { gitObservedStore } from "../../../../../src/adapters/observed/git-store.ts";
import { remoteCommits } from "../../../../../src/adapters/observed/remote-commits.ts";
import { UNSIGNED } from "../../../../../src/adapters/observed/signed-branches.ts";
import { commentSigner } from "../../../../../src/adapters/signatures/sign-parcel.ts";
import { parcelVerifier } from "../../../../../src/adapters/signatures/verify-signature.ts";
import { createFleetContext } from "../../../../../src/cli/fleet.ts";
import { openFleetRepository } from "../../../../../src/cli/fleet-repository.ts";
import { runCiAudit } from "../../../../../src/features/github/audit/audit.ts";
import { runCiComment } from "../../../../../src/features/github/comments/comment.ts";
import { runRequestedCommand } from "../../../../../src/features/github/comments/requested-command.ts";
import { runCiReconcile } from "../../../../../src/features/github/merge/reconcile.ts";
import { runCiPullRequest } from "../../../../../src/features/github/plan/pull-request.ts";
import { planMarkLines } from "../../../../../src/features/plans/comment/plan-mark.ts";
import { readWorkflowEvent } from "../../../../../src/model/github/workflow-event.ts";
import type { CommandResult } from "../../../../../src/output/result.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import type { Forge } from "../../../../../src/ports/forge.ts";
import type { ObservedFiles } from "../../../../../src/ports/observed-store.ts";
import { debianNode } from "../../../../../src/simulation/adapters/debian-node.ts";
import type { Fault } from "../../../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../../../src/simulation/adapters/memory-transport.ts";
import { MemoryRefs, snapshotBranch } from "../../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../../src/simulation/adapters/observed/memory-store.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import type { MemoryNode } from "../../../../../src/simulation/memory-node.ts";
import { copyOf } from "../../../../invariants/laws/world/machines.ts";
import { givenSecrets } from "../../../../support/engine/given-secrets.ts";
import { type BareRemote, bareRemote, emptyDirectory } from "../../../../support/git-remote/bare-remote.ts";
import { gitEach } from "../../../../support/git-remote/git-in.ts";
import { type Files, pushedCommits } from "../../../../support/git-remote/pushed-commits.ts";
import { type Trial, trial } from "../../../../support/github/forge-fixture.ts";
import { WrittenRun } from "../../../../support/github/written-run.ts";

export const BOT = "github-actions[bot]";
const MAIN = "refs/heads/main";
const PERMISSIONS = [
  "issues:write",
  "pull_requests:write",
  "checks:write",
  "contents:read",
  "metadata:read",
  "actions:write",
];

export interface Ran {
  readonly result: CommandResult;
  readonly text: string;
  readonly run: WrittenRun;
}

/** The saved state of a trial, from which other tests start to avoid its many git processes. */
interface Kept {
  /** A copy of its remote. */
  readonly remote: string;
  readonly head: string;
  readonly record: MemoryRefs;
  readonly nodes: ReadonlyMap<string, MemoryNode>;
  readonly nowMs: number;
}

/** A pull request as of its latest push. */
interface Proposed {
  readonly head: string;
  /** All the files that it changes. */
  readonly files: Files;
}

interface JobOptions {
  readonly faults?: readonly Fault[];
  readonly secrets?: Readonly<Record<string, string>>;
}

let runs = 0;

/** A fleet repository on a real remote, with simulated nodes and a fake of GitHub's API. */
export class MergeTrial {
  readonly remote: BareRemote = bareRemote();
  readonly nodes = new Map<string, MemoryNode>();
  readonly api: Trial;
  /** The commit that main points to. */
  head = "";
  readonly record = new MemoryRefs();
  /**
   * Stores observed state on the remote instead. That is slow enough for progress notifications to be sent meanwhile.
   */
  recordsInGit = false;
  /** Observed state at the time of each plan, by commit. */
  readonly #seen = new Map<string | null, ObservedFiles>();
  readonly #proposed = new Map<number, Proposed>();
  nowMs = Date.parse("2026-11-30T10:00:00Z");
  readonly clock = { now: () => new Date(this.nowMs) };

  private constructor(api: Trial, names: readonly string[], kept: Kept | null = null) {
    this.api = api;
    for (const name of names) this.nodes.set(name, debianNode({ name }));
    if (kept === null) return;
    for (const [name, node] of kept.nodes) this.nodes.set(name, copyOf(node));
    this.nowMs = kept.nowMs;
    this.head = kept.head;
    Object.assign(this.record, kept.record);
    cpSync(kept.remote, this.remote.path, { recursive: true });
  }

  static async of(names: readonly string[], files: Files): Promise<MergeTrial> {
    const made = new MergeTrial(await trial({ permissions: PERMISSIONS }), names);
    made.commit(files, "first");
    return made;
  }

  static async from(kept: Kept): Promise<MergeTrial> {
    return new MergeTrial(await trial({ permissions: PERMISSIONS }), [], kept);
  }

  /** Continues with the remote in a bundle, whose only pull request changes `files`. Its nodes are new. */
  static async ofBundle(names: readonly string[], bundle: string, author: string, files: Files): Promise<MergeTrial> {
    const made = new MergeTrial(await trial({ permissions: [...PERMISSIONS, "statuses:write"] }), names);
    made.recordsInGit = true;
    made.remote.git("fetch", "--quiet", bundle, "refs/*:refs/*");
    made.head = made.remote.git("rev-parse", MAIN);

    const head = made.remote.git("rev-parse", "refs/pull/1/head");
    made.api.world.person(author, "write", "Bot");
    made.api.world.pull(author, { headSha: head, baseSha: made.head, reviews: [{ by: "octocat", state: "APPROVED" }] });
    made.#proposed.set(1, { head, files });
    return made;
  }

  keptIn(directory: string): Kept {
    cpSync(this.remote.path, directory, { recursive: true });
    const nodes = new Map([...this.nodes].map(([name, node]) => [name, copyOf(node)]));
    const record = Object.assign(new MemoryRefs(), this.record);
    return { remote: directory, head: this.head, record, nodes, nowMs: this.nowMs };
  }

  /** Pushes a commit directly to main. */
  commit(files: Files, message: string): string {
    const parents = this.head === "" ? [] : [this.head];
    [this.head = ""] = pushedCommits(this.remote.path, [{ ref: MAIN, message, parents, files }]);
    return this.head;
  }

  /**
   * Opens a pull request with a reviewed plan. `by` is the app that stored the plan in a check run, or null for no
   * check run.
   */
  proposed(files: Files, by: string | null = "github-actions"): number {
    const base = this.head;
    const { number } = this.api.world.pull("octocat", {
      merged: false,
      reviews: [{ by: "octocat", state: "APPROVED" }],
    });
    const { head, merge } = this.pushedTo(number, files);
    const mark = planMarkLines({ base, head, merge, observed: this.#recordNow(), digest: "0".repeat(64) });
    // Anyone with write permission can create or edit this comment.
    this.api.world.comment(number, BOT, [...mark, "### the plan"].join("\n"));
    const summary = [...mark, "kept"].join("\n");
    const kept = { name: "rollcall plan", commit: head, summary, completedAt: this.nowMs };
    if (by !== null) this.api.world.checks.push({ ...kept, app: by });
    return number;
  }

  /** Runs the pull request's own job, and returns the plan comment that it writes. */
  async plan(number: number): Promise<string> {
    const pull = this.api.world.issues.get(number)?.pull;
    const { head, merge } = this.pushedTo(number, {});
    Object.assign(pull, { headSha: head, baseSha: this.head });
    const directory = this.#clone();
    gitEach(directory, ["fetch", "--quiet", "origin", merge], ["checkout", "--quiet", "--detach", merge]);
    this.#recordNow();
    const repo = { full_name: "acme/fleet" };
    const ends = { head: { sha: head, ref: "topic", repo }, base: { sha: this.head, ref: "main", repo } };
    const payload = { action: "synchronize", number, pull_request: { number, state: "open", draft: false, ...ends } };
    await runCiPullRequest(
      {
        event: readWorkflowEvent("pull_request", payload),
        run: new WrittenRun(),
        forge: this.api.forge,
        forgeProblem: "",
        repository: openFleetRepository(directory).repository,
        history: gitHistory(directory),
        ...this.#recordFor(directory),
        simulator: memorySimulator,
        clock: this.clock,
        signatures: parcelVerifier,
      },
      { fromRun: false, scheduleMs: null },
    );
    return this.comments(number)[0] ?? "";
  }

  #recordNow(): string | null {
    const now = snapshotBranch(this.record.observed);
    this.#seen.set(now.commit, now);
    return now.commit;
  }

  /** Adds a commit to a pull request and creates GitHub's test merge. */
  pushedTo(number: number, files: Files): { readonly head: string; readonly merge: string } {
    const before = this.#proposed.get(number);
    const all = { ...before?.files, ...files };
    const ref = `refs/pull/${number}`;
    const [head = "", merge = ""] = pushedCommits(this.remote.path, [
      { ref: `${ref}/head`, message: `change ${number}`, parents: [before?.head ?? this.head], files },
      { ref: `${ref}/merge`, message: "trial", parents: [this.head, ":1"], files: all },
    ]);
    this.#proposed.set(number, { head, files: all });
    return { head, merge };
  }

  /** Merges a pull request as GitHub's merge button does. */
  merge(number: number, method: "merge" | "squash" = "merge"): void {
    const proposed = this.#proposed.get(number);
    const issue = this.api.world.issues.get(number);
    if (proposed === undefined || issue?.pull == null) throw new Error("no pull request");
    const { head, files } = proposed;
    const commit = {
      ref: MAIN,
      message: `Merge #${number}`,
      parents: method === "merge" ? [this.head, head] : [this.head],
      files,
    };
    [this.head = ""] = pushedCommits(this.remote.path, [commit]);
    issue.state = "closed";
    issue.pull = { ...issue.pull, merged: true, headSha: head, commits: [this.head] };
  }

  /** Runs one job on a fresh runner. */
  async reconcile(
    more: {
      accept?: string;
      actor?: string;
      /** The commit that main pointed to when the run was started. */
      startedOn?: string;
      forge?: Forge | null;
      faults?: readonly Fault[];
      isScheduled?: boolean;
      budgetMs?: number;
      secrets?: Readonly<Record<string, string>>;
    } = {},
  ): Promise<Ran> {
    const directory = this.#clone();
    this.#recordNow();
    const run = new WrittenRun();
    run.commit = more.startedOn ?? null;
    const secrets = givenSecrets(more.secrets);
    const transport = new MemoryTransport(this.nodes, more.faults ?? []);
    const runId = `run-${++runs}`;
    const { forge = this.api.forge } = more;
    const result = await runCiReconcile(
      {
        run,
        forge,
        forgeProblem: forge === null ? "no GitHub token is set" : "",
        repository: openFleetRepository(directory).repository,
        history: gitHistory(directory),
        ...this.#recordFor(directory),
        simulator: memorySimulator,
        clock: this.clock,
        signatures: parcelVerifier,
        interrupted: () => false,
        open: (parallel) => ({
          runId,
          transport,
          secrets,
          clock: this.clock,
          parallel,
          progress: { event: () => {}, end: () => {} },
        }),
      },
      {
        budgetMs: more.budgetMs ?? null,
        takeOverLock: false,
        mainRewritten: false,
        reason: null,
        holder: `octocat, ${runId}`,
        actor: more.actor ?? "octocat",
        acceptEscalation: more.accept ?? null,
        isScheduled: more.isScheduled ?? false,
      },
    );
    this.nowMs += 60_000;
    return { result, text: result.text(PLAIN), run };
  }

  /** Posts a comment as a person with write access, runs the job that answers it, and returns the reply. */
  async comment(
    number: number,
    body: string,
    { login = "octocat", parcelKey = "", atMs = this.nowMs } = {},
  ): Promise<{ exitCode: number; reply: string; branch: string | null }> {
    const { world, forge } = this.api;
    const { id } = world.comment(number, login, body);
    const issue = { number, ...(world.issues.get(number)?.pull && { pull_request: {} }) };
    const payload = {
      action: "created",
      issue,
      comment: { id, body, user: { login }, created_at: new Date(atMs).toISOString() },
    };
    const directory = this.#clone();
    const { repository } = openFleetRepository(directory);
    const { exitCode } = await runCiComment(
      {
        event: readWorkflowEvent("issue_comment", payload),
        run: new WrittenRun(),
        forge,
        forgeProblem: "",
        repository,
        history: gitHistory(directory),
        branch: branchEditor(directory, repository, this.clock),
        ...this.#recordFor(directory),
        simulator: memorySimulator,
        clock: this.clock,
        signatures: parcelVerifier,
        signer: commentSigner({ ROLLCALL_PARCEL_KEY: parcelKey }),
      },
      { scheduleMs: null },
    );
    this.nowMs += 1000;
    return { exitCode, ...this.#replyTo(number, id) };
  }

  /** Runs the audit workflow, and returns its open issue. */
  async audit(more: JobOptions = {}): Promise<{ number: number; body: string }> {
    await runCiAudit(this.#nodeJob(more));
    return this.openIssues().find(({ title }) => title.startsWith("Audit")) ?? { number: 0, body: "" };
  }

  /** Posts a comment, and runs the workflow that it starts, if any. */
  async follow(number: number, body: string, more: JobOptions = {}): ReturnType<MergeTrial["comment"]> {
    const { dispatches } = this.api.world;
    const before = dispatches.length;
    const answered = await this.comment(number, body);
    const started = dispatches[before] as { workflow: string; inputs?: Record<string, string> } | undefined;
    const { instead, answer_to: answerTo = "" } = started?.inputs ?? {};
    if (instead === undefined) {
      if (started !== undefined) await (started.workflow === "audit.yml" ? this.audit(more) : this.reconcile(more));
      return answered;
    }
    const exitCode = await this.runRequested({ instead, answer_to: answerTo }, more);
    return { exitCode, ...this.#replyTo(number, Number(answerTo.split(" ")[1])) };
  }

  /** Runs the reconcile workflow with the inputs of a forwarded comment, and returns its exit code. */
  async runRequested(
    { instead, answer_to: answerTo = null }: { instead: string; answer_to?: string | null },
    more: JobOptions = {},
  ): Promise<number> {
    const job = this.#nodeJob(more);
    const { exitCode } = await runRequestedCommand(
      job,
      { instead, answerTo, actor: BOT },
      {
        overNodes: (work) => work(job.open),
        untilInterrupted: (work) => work({ open: job.open, interrupted: () => false }),
      },
    );
    return exitCode;
  }

  /** Returns the ports of a command that an operator runs in a fresh clone. */
  terminal() {
    return this.#nodeJob({});
  }

  #nodeJob({ faults = [], secrets }: JobOptions) {
    const directory = this.#clone();
    const { repository } = openFleetRepository(directory);
    const { clock } = this;
    const context = {
      runId: `run-${++runs}`,
      transport: new MemoryTransport(this.nodes, faults),
      secrets: givenSecrets(secrets),
      clock,
      progress: { event: () => {}, end: () => {} },
    };
    this.nowMs += 60_000;
    return {
      run: new WrittenRun(),
      forge: this.api.forge,
      forgeProblem: "",
      repository,
      history: gitHistory(directory),
      branch: branchEditor(directory, repository, clock),
      ...this.#recordFor(directory),
      clock,
      signatures: parcelVerifier,
      recheck: {},
      open: (parallel: number) => ({ ...context, parallel }),
    };
  }

  #replyTo(number: number, id: number): { reply: string; branch: string | null } {
    const reply = this.comments(number).find((text) => text.startsWith(`<!-- rollcall:answer to=${id} `)) ?? "";
    return { reply, branch: /\/compare\/main\.\.\.([^?]+)\?quick_pull=1/.exec(reply)?.[1] ?? null };
  }

  /** Opens and merges a pull request with the text files that a prepared branch changes. */
  mergeBranch(branch: string | null): number {
    const paths = this.remote.git("diff", "--name-only", `main...${branch}`).split("\n");
    const read = (path: string) =>
      execFileSync("git", ["-C", this.remote.path, "show", `${branch}:${path}`]).toString();
    return this.mergeFiles(Object.fromEntries(paths.map((path) => [path, read(path)])));
  }

  mergeFiles(files: Files): number {
    const number = this.proposed(files);
    this.merge(number);
    return number;
  }

  #clone(): string {
    const directory = join(emptyDirectory(), "clone");
    this.remote.git("clone", "--quiet", `file://${this.remote.path}`, directory);
    return directory;
  }

  #recordFor(directory: string): Pick<Parameters<typeof runCiReconcile>[0], "commits" | "store"> {
    const { clock } = this;
    const { convertObserved: convert } = createFleetContext(directory);
    const commits = remoteCommits(directory, UNSIGNED, convert);
    if (this.recordsInGit)
      return { commits, store: (branch) => gitObservedStore(directory, { branch, clock, convert }) };
    const observed = async (commit: string) => this.#seen.get(commit);
    return { commits: { ...commits, observed }, store: () => new MemoryStore(this.record, clock) };
  }

  site(node: string): string | undefined {
    const entry = this.nodes.get(node)?.files.get("/etc/site");
    return entry?.type === "file" ? new TextDecoder().decode(entry.content.bytes()) : undefined;
  }

  /** Returns the events of this kind from the logs of rollouts whose path contains `rollout`. */
  events(kind: string, rollout = ""): readonly object[] {
    const logs = [...this.record.observed.files].filter(
      ([path]) => path.startsWith("rollouts/") && path.includes(rollout),
    );
    const lines = logs.flatMap(([, text]) => text.split("\n").filter((line) => line.includes(`"${kind}"`)));
    return lines.map((line) => JSON.parse(line));
  }

  openIssues(): readonly { number: number; title: string; body: string }[] {
    return [...this.api.world.issues.values()]
      .filter(({ pull, state }) => pull === null && state === "open")
      .map(({ number, title, body }) => ({ number, title, body: body ?? "" }));
  }

  comments(number: number): readonly string[] {
    return [...this.api.world.comments.values()].filter(({ issue }) => issue === number).map(({ body }) => body);
  }
}

export const fleet = (generation: number, more: object = {}): string =>
  JSON.stringify({ version: "3", counters: "written", generation: String(generation), ...more });

export const node = (name: string, more: object = {}): string =>
  JSON.stringify({ name, class: "server", address: "192.0.2.1", roles: ["web"], ...more });

export const role = (version: number, resources: readonly object[], more: object = {}): string =>
  JSON.stringify({ role: "web", version: String(version), description: "Test.", resources, ...more });

export const site = (content: string): object => ({ type: "file", path: "/etc/site", content });
