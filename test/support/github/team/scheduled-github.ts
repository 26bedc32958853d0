import type { Forge } from "../../../../src/ports/forge.ts";
import type { WorkflowEvent } from "../../workflows/event.ts";
import { EVENTS } from "../../workflows/events.ts";
import type { Workflow } from "../../workflows/workflow-file.ts";
import { RELEASE_APP } from "../release-routes.ts";
import { JOB_TOKEN } from "../rules.ts";
import { Interleaving, type Turns } from "./interleaving.ts";
import type { Edits } from "./memory-git.ts";
import { listStartedRuns, type StartedRun } from "./started-runs.ts";
import type { Ran, Team } from "./team.ts";

export interface GitHubListener {
  /** Is called for each new commit of main. */
  onPush(commit: string, pullRequest: number | null, actor: string): void;
  /** Is called when a comment has been answered. */
  onComment(): void;
  onRunStart(): void;
  /** Is called when a job of reconcile.yml ends. It has no result if it has died before rollcall began. */
  onRunEnd(ran: Ran | null): void;
  /** Is called after a job may have changed a node. */
  onChange(): void;
}

const ok = (value: unknown) => ({ kind: "ok", value });
const failure = (code: string) => ({ kind: "failed", code, message: code, hint: "" });

const READS = ["pullRequest", "openPullRequests", "workflowRuns"];

/** A team's GitHub that starts the jobs of the workflow files by itself, and interleaves them by seed. */
export class ScheduledGitHub {
  readonly tasks: Interleaving;
  /** The share of an application's requests that fail or are answered late, and of merge runs that die. */
  faultRate = 0;
  readonly #team: Team;
  readonly #workflows: ReadonlyMap<string, Workflow>;
  readonly #random: () => number;
  readonly #listener: GitHubListener;

  constructor(team: Team, workflows: ReadonlyMap<string, Workflow>, random: () => number, listener: GitHubListener) {
    this.tasks = new Interleaving(random);
    this.#team = team;
    this.#workflows = workflows;
    this.#random = random;
    this.#listener = listener;
  }

  /** Pushes commits to main. Only the last one starts workflows. */
  push(...commits: readonly Edits[]): void {
    const before = this.#team.git.main;
    for (const edits of commits) this.#team.push(edits);
    this.#announce(before, null, "octocat");
  }

  merge(number: number, actor = "octocat", body?: string): boolean {
    const { git, world } = this.#team;
    const before = git.main;
    if (world.issues.get(number).state !== "open" || !this.#team.merge(number, actor)) return false;

    git.bodies.set(git.main, body);
    this.#announce(before, number, actor);
    return true;
  }

  comment(number: number, body: string): void {
    const { id } = this.#team.world.comment(number, "octocat", body);
    this.#send({ ...EVENTS.issueComment, payload: { action: "created", issue: { number }, comment: { id, body } } });
  }

  schedule(): void {
    this.#send({ ...EVENTS.schedule, sha: this.#team.git.main }, "reconcile.yml");
  }

  /** Returns the API for an application's job. Other jobs may run before each of its requests. */
  connect({ pause }: Turns): Forge {
    const earlier = new Map<string, unknown>();
    const call = async (name: string, perform, request: unknown[]) => {
      await pause();
      const key = JSON.stringify([name, request]);
      const faults = ["server", "rate-limited", READS.includes(name) ? "late" : "lost"];
      const fault = this.#isFaulty() ? faults[Math.floor(this.#random() * faults.length)] : null;

      if (fault === "late") return earlier.get(key) ?? (name === "pullRequest" ? failure("not-found") : ok([]));
      if (fault !== null && fault !== "lost") return failure(fault);
      earlier.set(key, await perform(...request));
      return fault === "lost" ? failure("server") : earlier.get(key);
    };

    const operations = Object.entries({ ...this.#team.forge, ...this.#releaseOperations() });
    return Object.fromEntries(
      operations.map(([name, perform]) => [name, (...request) => call(name, perform, request)]),
    );
  }

  #releaseOperations() {
    const { world, git, forge } = this.#team;
    return {
      createPullRequest: ({ head, title, body }) => {
        const headSha = git.branches.get(head);
        const exists = [...world.issues.values()].some(
          ({ state, pull }) => state === "open" && pull?.headBranch === head,
        );
        if (headSha === undefined || exists) return failure("validation");

        const { number } = world.pull(RELEASE_APP, { headSha, headBranch: head }, { title, body });
        const payload = { action: "opened", pull_request: { number } };
        if (git.merged(git.main, headSha) !== null)
          this.#send({ ...EVENTS.pullRequest, actor: RELEASE_APP, sha: headSha, payload });
        return forge.pullRequest(number);
      },
      closePullRequest: (number, title) => ok(Object.assign(world.issues.get(number), { state: "closed", title })),
      mergePullRequest: (number, { body }) =>
        ok(this.merge(number, RELEASE_APP, body) ? null : { kind: "not-ready", message: "Not mergeable" }),
      workflowRuns: ({ commit, workflow }) =>
        ok(structuredClone(world.runs.filter((run) => run.commit === commit || run.workflow === workflow)).reverse()),
    };
  }

  #isFaulty(): boolean {
    return this.#random() < this.faultRate;
  }

  #announce(before: string, pullRequest: number | null, actor: string): void {
    const { main } = this.#team.git;
    this.#send({ ...EVENTS.push, actor, sha: main, payload: { before } });
    this.#listener.onPush(main, pullRequest, actor);
  }

  #send(event: WorkflowEvent, only?: string): void {
    for (const run of listStartedRuns(this.#workflows, event, only).filter(({ jobs }) => jobs.length > 0)) {
      const listed = { workflow: run.file, commit: event.sha, conclusion: null };
      this.#team.world.runs.push(listed);

      this.tasks.start(async (turns) => {
        let hasFailed = false;
        for (const { words } of run.jobs.filter((job) => job.words.length > 0)) {
          hasFailed ||= (await this.#runJob(run, words, turns))?.exitCode !== 0;
          await turns.pause();
        }
        listed.conclusion = hasFailed ? "failure" : "success";
        this.#send(run.completion);
      }, run.group);
    }
  }

  async #runJob({ event }: StartedRun, words: readonly string[], { pause }: Turns) {
    const team = this.#team;
    const { pull_request, comment, before } = event.payload;
    // A plan is posted some time after it was made.
    const forge = { ...team.forge, pullRequest: (number) => pause().then(() => team.forge.pullRequest(number)) };

    if (words[0] === "reconcile") return this.#reconcile(event, pause);
    if (words.includes("--overlapping")) return team.replan(before, forge);
    if (words[0] === "pull-request") return team.check(pull_request.number, forge);
    if (words[0] !== "comment") throw new Error(`the job ${words.join(" ")} is not simulated`);

    const answer = await team.answer(comment.id);
    this.#listener.onComment();
    for (const { workflow, inputs } of team.world.dispatches.splice(0))
      this.#send({ ...EVENTS.workflowDispatch, actor: JOB_TOKEN, sha: team.git.main, payload: { inputs } }, workflow);
    return answer;
  }

  async #reconcile({ name, payload: { inputs } }: WorkflowEvent, pause: Turns["pause"]): Promise<Ran | null> {
    this.#listener.onRunStart();
    const afterChange = () => {
      this.#listener.onChange();
      return pause();
    };

    const dies = name === "push" && this.#isFaulty();
    const ran = dies ? null : await this.#team.dispatch(inputs, { afterChange, isScheduled: name === "schedule" });
    this.#listener.onRunEnd(ran);
    return ran;
  }
}
