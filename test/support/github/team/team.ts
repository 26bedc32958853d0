import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { runCiAudit } from "../../../../src/features/github/audit/audit.ts";
import { runCiComment } from "../../../../src/features/github/comments/comment.ts";
import { runRequestedCommand } from "../../../../src/features/github/comments/requested-command.ts";
import { runCiAfterCancel } from "../../../../src/features/github/merge/after-cancel.ts";
import { runCiReconcile } from "../../../../src/features/github/merge/reconcile.ts";
import { runCiPullRequest } from "../../../../src/features/github/plan/pull-request.ts";
import { replanInRun, runCiReplan } from "../../../../src/features/github/plan/replan-overlaps.ts";
import { readWorkflowEvent } from "../../../../src/model/github/workflow-event.ts";
import type { Step } from "../../../../src/model/node/node-operation.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import type { CommandResult } from "../../../../src/output/result.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import type { Forge } from "../../../../src/ports/forge.ts";
import type { ObservedFiles } from "../../../../src/ports/observed-store.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import type { Fault } from "../../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { MemoryRefs, snapshotBranch } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import { memorySimulator } from "../../../../src/simulation/adapters/simulator.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { givenSecrets } from "../../engine/given-secrets.ts";
import { START } from "../forge-fixture.ts";
import { type Pull, World } from "../world.ts";
import { WrittenRun } from "../written-run.ts";
import { BOT, memoryForge } from "./memory-forge.ts";
import { type Edits, MemoryGit } from "./memory-git.ts";

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;

export interface RunOptions {
  readonly faults?: readonly Fault[];
  readonly isScheduled?: boolean;
  readonly accept?: string;
  /** Cancels the job as soon as this returns true. */
  readonly isCanceled?: () => boolean;
  readonly forge?: Forge | null;
  /** Is awaited after each change of a node, before the job continues. */
  readonly afterChange?: () => Promise<void>;
}

export interface Ran extends Pick<CommandResult, "exitCode" | "document"> {
  readonly text: string;
}

const ranOf = ({ exitCode, document, text }: CommandResult): Ran => ({ exitCode, document, text: text(PLAIN) });

/** People who work through GitHub alone. The jobs of the workflows run in this process, on git and nodes in memory. */
export class Team {
  readonly git = new MemoryGit();
  readonly nodes = new Map<string, MemoryNode>();
  readonly record = new MemoryRefs();
  readonly world: World;
  readonly forge: Forge;
  /** The values of the environment's secrets, by reference. */
  readonly secrets: Record<string, string> = {};
  readonly #seen = new Map<string | null, ObservedFiles>();
  /** The steps that runs have sent to nodes, in order. */
  readonly sent: { readonly node: string; readonly steps: readonly Step[] }[] = [];
  /** How far the clock of the runners is ahead of GitHub's. */
  skewMs = 0;
  #runs = 0;

  constructor(files: Edits, world = new World(START), forge = memoryForge(world)) {
    this.world = world;
    this.forge = forge;
    this.push(files);
  }

  /** Pushes a commit directly to main. */
  push(edits: Edits): void {
    this.git.main = this.git.commit(this.git.main === "" ? [] : [this.git.main], edits);
  }

  /** Opens a pull request and runs its check. */
  async open(edits: Edits, author = "octocat"): Promise<number> {
    return this.openBranch(this.git.commit([this.git.main], edits), author);
  }

  async openBranch(
    headSha: string,
    author = "octocat",
    headBranch = `topic-${this.world.issues.size + 1}`,
  ): Promise<number> {
    const pushed = [{ sha: headSha, author, signer: author }];
    const { number } = this.world.pull(author, { headSha, pushed, headBranch });
    await this.check(number);
    return number;
  }

  /** Pushes to a pull request and runs its check. */
  async edit(number: number, edits: Edits, author = "octocat"): Promise<void> {
    const pull = this.pull(number);
    const sha = this.git.commit([pull.headSha], edits);
    Object.assign(pull, { headSha: sha, pushed: [...pull.pushed, { sha, author, signer: author }] });
    await this.check(number);
  }

  /** Runs the job of pull-request.yml. GitHub starts none for a pull request that has conflicts. */
  async check(number: number, forge = this.forge): Promise<Ran | null> {
    const { headSha, headBranch, baseBranch, baseSha, stackBase } = this.pull(number);
    const isStacked = stackBase !== undefined && stackBase !== baseBranch;
    const repo = { full_name: "acme/fleet" };
    const base = isStacked ? { sha: baseSha, ref: baseBranch, repo } : { sha: this.git.main, ref: "main", repo };
    const merge = this.git.merged(base.sha, headSha);
    if (merge === null) return null;
    const ends = {
      head: { sha: headSha, ref: headBranch, repo },
      base,
      stack: stackBase && { base: { ref: stackBase } },
    };
    const job = this.job("pull_request", { number, pull_request: { state: "open", ...ends } }, merge);
    return ranOf(await runCiPullRequest({ ...job, forge }, { fromRun: false, scheduleMs: HOUR }));
  }

  /** Presses the merge button, and starts no job. Returns false if the pull request has conflicts. */
  merge(number: number, mergedBy = "octocat"): boolean {
    const pull = this.pull(number);
    const merge = this.git.merged(this.git.main, pull.headSha);
    if (merge === null) return false;
    this.git.main = merge;
    this.git.subjects.set(merge, `Merge pull request #${number} from acme/${pull.headBranch}`);
    const closed = {
      state: "closed",
      updatedAt: this.world.now,
      pull: { ...pull, merged: true, mergedBy, commits: [merge] },
    };
    Object.assign(this.world.issues.get(number), closed);
    return true;
  }

  /** Runs the job that a push to main starts in comment.yml. */
  async replan(before?: string, forge = this.forge): Promise<Ran> {
    return ranOf(await runCiReplan({ ...this.job("push", { before }), forge }, HOUR));
  }

  /** Opens and merges a pull request, and runs reconcile.yml. */
  async land(edits: Edits, options: RunOptions = {}): Promise<number> {
    const number = await this.open(edits);
    this.merge(number);
    await this.reconcile(options);
    return number;
  }

  async reconcile(options: RunOptions = {}): Promise<Ran> {
    const { accept = null, isScheduled = false, forge = this.forge, isCanceled = () => false } = options;
    const job = { ...this.job("schedule", {}, this.git.main, options), forge, interrupted: isCanceled };
    const lock = { takeOverLock: false, mainRewritten: false, reason: null, holder: "the job", actor: "octocat" };
    const result = await runCiReconcile(job, {
      ...lock,
      budgetMs: null,
      acceptEscalation: accept,
      isScheduled,
    });
    if (isCanceled()) await runCiAfterCancel(this.job("schedule", {}), HOUR);
    return ranOf(result);
  }

  /** Runs audit.yml, and returns its open issue. */
  async audit(options: RunOptions = {}): Promise<{ readonly number: number; readonly body: string }> {
    await runCiAudit(this.job("schedule", {}, this.git.main, options));
    return this.issues().find(({ title }) => title.startsWith("Audit")) ?? { number: 0, body: "" };
  }

  /** Posts a comment, and runs the job that answers it. */
  async comment(number: number, body: string, login = "octocat", writtenAt = this.world.now + 1000) {
    return this.answer(Object.assign(this.world.comment(number, login, body), { createdAt: writtenAt }).id);
  }

  /** Runs the job of a comment, which a person can start again later. */
  async answer(id: number) {
    const { issue: number, author: login, body, createdAt } = this.world.comments.get(id);
    const issue = { number, ...(this.world.issues.get(number)?.pull && { pull_request: {} }) };
    const comment = { id, body, user: { login }, created_at: new Date(createdAt).toISOString() };
    const job = this.job("issue_comment", { action: "created", issue, comment });
    const { exitCode } = await runCiComment({ ...job, signer: null }, { scheduleMs: HOUR });
    return { exitCode, ...this.#replyTo(number, id) };
  }

  /** Posts a comment, and also runs the workflow that it starts. */
  async command(number: number, body: string, options: RunOptions = {}): ReturnType<Team["comment"]> {
    const before = this.world.dispatches.length;
    const answered = await this.comment(number, body);
    const inputs = this.world.dispatches[before]?.inputs as Record<string, string> | undefined;
    if (this.world.dispatches.length === before) return answered;
    const { exitCode } = await this.dispatch(inputs, options);
    return inputs?.instead === undefined ? answered : { exitCode, ...this.#replyTo(number, answered.id) };
  }

  /** Runs reconcile.yml with these inputs. */
  async dispatch(inputs: Record<string, string> | undefined, options: RunOptions = {}): Promise<Ran> {
    if (inputs?.instead === undefined) return this.reconcile({ ...options, accept: inputs?.accept_escalation });

    const job = this.job("schedule", {}, this.git.main, options);
    const result = await runRequestedCommand(
      job,
      { instead: inputs.instead, answerTo: inputs.answer_to, actor: BOT },
      { overNodes: (work) => work(job.open), untilInterrupted: (work) => work(job) },
    );
    return ranOf(result);
  }

  /** Comments `/rollcall revert`, and opens the pull request that the reply links. Returns null if there is none. */
  async openRevert(number: number): Promise<number | null> {
    const branch = (await this.comment(number, "/rollcall revert")).branch ?? "";
    const head = this.git.branches.get(branch);
    return head === undefined ? null : this.openBranch(head, "octocat", branch);
  }

  /** Returns the ports of one job. The clock moves between jobs, and stands still during each. */
  job(event: string, payload: object, checkout = this.git.main, { faults = [], afterChange }: RunOptions = {}) {
    const { git, world } = this;
    world.now += 2000;
    const clock = { now: () => new Date(world.now + this.skewMs) };
    this.#keepObserved();
    for (const path of Object.keys(git.files())) {
      const name = /^roster\/nodes\/(.*)\.yaml$/.exec(path)?.[1];
      if (name !== undefined && !this.nodes.has(name)) this.nodes.set(name, debianNode({ name }));
    }
    const transport = new MemoryTransport(this.nodes, faults);
    const change = transport.change.bind(transport);
    transport.change = (...request) => {
      this.sent.push({ node: request[0].name, steps: request[1].steps });
      return afterChange ? change(...request).finally(afterChange) : change(...request);
    };
    const context = {
      runId: `run-${++this.#runs}`,
      transport,
      secrets: givenSecrets({ ...this.secrets }),
      clock,
      progress: { event: () => {}, end: () => {} },
    };
    const ports = {
      ...git.ports(checkout),
      event: readWorkflowEvent(event, payload),
      run: new WrittenRun(),
      forge: this.forge,
      forgeProblem: "",
      store: () => {
        this.#keepObserved();
        return new MemoryStore(this.record, clock);
      },
      commits: {
        fetch: async () => true,
        observed: async (commit: string) => this.#seen.get(commit),
        pullRequest: async ({ headSha: head }: Pick<Pull, "headSha">) => {
          const merge = git.merged(git.main, head);
          return merge === null ? { problem: "it conflicts with main" } : { merge, base: git.main, head };
        },
      },
      simulator: memorySimulator,
      signatures: parcelVerifier,
      recheck: {},
      clock,
      interrupted: () => false,
      open: (parallel: number) => ({ ...context, parallel }),
    };
    return { ...ports, replan: (units: readonly string[]) => replanInRun(ports, { units, scheduleMs: HOUR }) };
  }

  pull(number: number): Pull {
    return this.world.issues.get(number)?.pull;
  }

  /** Reads a file from a node itself. */
  read(node: string, path: string): string | undefined {
    const entry = this.nodes.get(node)?.files.get(path);
    return entry?.type === "file" ? new TextDecoder().decode(entry.content.bytes()) : undefined;
  }

  /** Edits a file on a node, as a person who logs in would. */
  write(node: string, path: string, text: string): void {
    const files = this.nodes.get(node)?.files;
    files?.put(path, { ...files.get(path), content: textContent(text) });
  }

  /** Returns rollcall's comments on an issue or pull request. Each of them has notified its subscribers once. */
  comments(number: number): readonly string[] {
    return [...this.world.comments.values()].flatMap(({ issue, author, body }) =>
      issue === number && author === BOT ? body : [],
    );
  }

  plan(number: number): string {
    return this.comments(number).find((body) => body.startsWith("<!-- rollcall:plan")) ?? "";
  }

  status(number: number): string {
    return /<!-- rollcall:status .*<!-- rollcall:status-end -->/s.exec(this.plan(number))?.[0] ?? "";
  }

  notices(number: number): readonly string[] {
    return this.comments(number).filter((body) => body.startsWith("<!-- rollcall:action -->"));
  }

  issues(): readonly { readonly number: number; readonly title: string; readonly body: string }[] {
    return [...this.world.issues.values()].filter(({ pull, state }) => pull === null && state === "open");
  }

  /** Lets later plans read the present observed state by its commit. */
  #keepObserved(): void {
    const observed = snapshotBranch(this.record.observed);
    this.#seen.set(observed.commit, observed);
  }

  #replyTo(number: number, id: number) {
    const reply = this.comments(number).find((text) => text.startsWith(`<!-- rollcall:answer to=${id} `)) ?? "";
    return { id, reply, branch: /\/compare\/main\.\.\.([^?]+)\?quick_pull=1/.exec(reply)?.[1] ?? null };
  }
}
