import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { gitIn } from "../../../../support/git-remote/git-in.ts";
import type { WorkflowEvent } from "../../../../support/workflows/event.ts";
import { EVENTS } from "../../../../support/workflows/events.ts";
import { type RunResult, runWorkflow, type WorkflowTrial } from "../../../../support/workflows/run-workflow.ts";
import { staticProblems } from "../../../../support/workflows/static-checks.ts";
import { type Workflow, workflowOf } from "../../../../support/workflows/workflow-file.ts";
import {
  FLEET_WORKFLOWS,
  OWN_WORKFLOWS,
  textOf,
  WORKFLOW_NAMES,
  type WorkflowName,
} from "../../../../support/workflows/written-workflows.ts";

/** Replaces the action's bundle. It prints how it was called, and exits with the code that the test sets. */
const STAND_IN = `
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
const { GITHUB_OUTPUT, API_TOKEN, TRIAL_EXIT = "0", TRIAL_LIVE } = process.env;
const input = (name) => process.env["INPUT_" + name.toUpperCase()] ?? "";
const change = existsSync(join(input("directory"), "roster/change.yaml"));
const words = input("arguments").split("\\n").filter((line) => line !== "");
const given = { command: input("command"), words, key: input("ssh-key") !== "", token: input("token") !== "", secret: API_TOKEN !== undefined };
console.log("call " + JSON.stringify({ ...given, change, whose: "WHOSE", accept: ["accept_escalation", "take_over_lock", "main_rewritten"].map(input).join("") }));
mkdirSync(join(process.env.RUNNER_TEMP, "home"), { recursive: true });
writeFileSync(join(process.env.RUNNER_TEMP, "home/board.html"), "the board");
appendFileSync(GITHUB_OUTPUT, "folder=" + join(process.env.RUNNER_TEMP, "home") + "\\n");
if (TRIAL_LIVE !== undefined) appendFileSync(GITHUB_OUTPUT, "live=" + TRIAL_LIVE + "\\n");
process.exitCode = Number(TRIAL_EXIT);
`;

function writeAction(directory: string, whose: string): void {
  mkdirSync(directory, { recursive: true });
  copyFileSync(".github/action/action.yml", join(directory, "action.yml"));
  writeFileSync(join(directory, "main.mjs"), STAND_IN.replace("WHOSE", whose));
}

/** Builds that stub where this repository's workflows build the real action, without any download. */
const BUILD = "import { cpSync } from 'node:fs'; cpSync('built', 'action', { recursive: true });";

let remote: string;
let action: string;
let main: string;
let merge: string;
beforeAll(() => {
  action = mkdtempSync(join(tmpdir(), "workflow-action-"));
  writeAction(action, "pinned");
  mkdirSync(join(action, "bin"));
  writeFileSync(join(action, "bin/npm"), "#!/bin/sh\n", { mode: 0o755 });
  remote = mkdtempSync(join(tmpdir(), "workflow-fleet-"));
  const git = (...words: string[]) => gitIn(remote, "-c", "user.name=t", "-c", "user.email=t@example.org", ...words);
  git("init", "--quiet", "-b", "main");
  git("config", "uploadpack.allowAnySHA1InWant", "true");
  writeAction(join(remote, "built"), "main");
  writeFileSync(join(remote, "build.mjs"), BUILD);
  mkdirSync(join(remote, "site"));
  writeFileSync(join(remote, "site/index.html"), "the fleet's own site");
  git("add", ".");
  git("commit", "--quiet", "-m", "main");
  main = git("rev-parse", "HEAD");
  git("checkout", "--quiet", "-b", "topic");
  // The pull request contains its own version of the action.
  writeAction(join(remote, "built"), "pull request");
  writeAction(join(remote, "action"), "pull request");
  mkdirSync(join(remote, "roster"));
  writeFileSync(join(remote, "roster/change.yaml"), "");
  git("add", ".");
  git("commit", "--quiet", "-m", "change");
  git("checkout", "--quiet", "--detach", "main");
  git("merge", "--quiet", "--no-ff", "-m", "merge", "topic");
  merge = git("rev-parse", "HEAD");
  git("update-ref", "refs/pull/7/merge", merge);
  git("checkout", "--quiet", "main");
});
afterAll(() => {
  for (const directory of [remote, action]) rmSync(directory, { recursive: true });
});

const shaOf = (event: WorkflowEvent) => (event.name === "pull_request" || event.name === "merge_group" ? merge : main);

/** Parsed workflows are cached by their text, because GitHub's parser is slow. */
const read = new Map<string, Workflow>();

function play(
  name: WorkflowName,
  event: WorkflowEvent,
  { text = textOf(FLEET_WORKFLOWS, name), ...trial }: Partial<WorkflowTrial> & { text?: string } = {},
): Promise<RunResult> {
  if (!read.has(text)) read.set(text, workflowOf(`${name}.yml`, text));
  return runWorkflow(read.get(text) as Workflow, {
    remote,
    actions: { "acme/rollcall": action },
    environmentSecrets: { rollcall: { ROLLCALL_SSH_KEY: "the-key-of-the-nodes", API_TOKEN: "the-token" } },
    ...trial,
    event: { ...event, sha: shaOf(event) },
  });
}

const conclusions = (run: RunResult) =>
  Object.fromEntries(Object.values(run.jobs).map(({ id, conclusion }) => [id, conclusion]));

function callOf(run: RunResult, job: string): Record<string, unknown> {
  const line = run.jobs[job]?.log.split("\n").find((one) => one.startsWith("call "));
  if (line === undefined) throw new Error(`no call in ${run.jobs[job]?.log}`);
  return JSON.parse(line.slice("call ".length));
}

describe("the generated pull-request.yml workflow", () => {
  it.each([
    ["a pull request", EVENTS.pullRequest],
    ["a fork's pull request", EVENTS.forkPullRequest],
    ["a merge queue", EVENTS.mergeGroup],
  ])("plans %s with the pinned action and without the SSH key", async (_what, event) => {
    const run = await play("pull-request", event);
    expect(conclusions(run)).toEqual({ rollcall: "success" });
    expect(callOf(run, "rollcall")).toEqual({
      command: "pull-request",
      words: ["--schedule", "1h"],
      key: false,
      token: true,
      secret: false,
      change: true,
      whose: "pinned",
      accept: "",
    });
  });

  it.each(["2", "1", "70"])("fails the required check when the plan exits with %s", async (code) => {
    const run = await play("pull-request", EVENTS.pullRequest, { environment: { TRIAL_EXIT: code } });
    expect(conclusions(run)).toEqual({ rollcall: "failure" });
    expect(run.jobs.rollcall?.steps.at(-1)).toMatchObject({ name: "Keep the full plan", conclusion: "success" });
  });

  it("has nothing that could skip the plan or hide its failure, which GitHub would count as passed", () => {
    const { rollcall: job } = parse(textOf(FLEET_WORKFLOWS, "pull-request")).jobs;
    expect(Object.keys(job)).toEqual(["runs-on", "timeout-minutes", "permissions", "steps"]);
    expect(Object.keys(job.steps.find(({ id }) => id === "plan"))).toEqual(["id", "uses", "with"]);
  });

  it("queues the runs of one pull request, because a canceled one would fail the required check", async () => {
    const { concurrency } = await play("pull-request", EVENTS.pullRequest);
    expect(concurrency).toEqual({ group: "rollcall-pull-request-7", queue: "max" });
  });

  it("does not run on push, comment or schedule events", async () => {
    for (const event of [EVENTS.push, EVENTS.issueComment, EVENTS.schedule])
      expect((await play("pull-request", event)).started).toBe(false);
  });
});

describe("the generated reconcile.yml workflow", () => {
  const { workflowDispatch } = EVENTS;
  const dispatched = (inputs: object) => ({ ...workflowDispatch, payload: { ...workflowDispatch.payload, inputs } });

  it.each([
    ["a push", EVENTS.push],
    ["a schedule", EVENTS.schedule],
    ["a dispatch", EVENTS.workflowDispatch],
  ])("runs with the SSH key when started by %s", async (_what, event) => {
    const run = await play("reconcile", event);
    expect(conclusions(run)).toEqual({ reconcile: "success" });
    expect(callOf(run, "reconcile")).toMatchObject({
      command: "reconcile",
      words: ["--replan", "--schedule", "1h", "--budget", "50m"],
      key: true,
      secret: true,
      whose: "pinned",
    });
    expect(run.concurrency).toEqual({ group: "rollcall-reconcile", queue: "max" });
  });

  it("passes a dispatch input to the action without shell expansion", async () => {
    const accept_escalation = '"; touch /pwned; $(id) `id`';
    const event = dispatched({ accept_escalation });
    expect(callOf(await play("reconcile", event), "reconcile")).toMatchObject({ accept: accept_escalation });
  });

  it("drops the take_over_lock and main_rewritten inputs when a run is re-run", async () => {
    const event = dispatched({ take_over_lock: "it is dead", main_rewritten: ", and so is main" });
    expect(callOf(await play("reconcile", event), "reconcile")).toMatchObject({ accept: "it is dead, and so is main" });
    expect(callOf(await play("reconcile", { ...event, attempt: 2 }), "reconcile")).toMatchObject({ accept: "" });
  });

  it("fails when reconcile fails, and still uploads the reports", async () => {
    const run = await play("reconcile", EVENTS.push, { environment: { TRIAL_EXIT: "1" } });
    expect(conclusions(run)).toEqual({ reconcile: "failure" });
    expect(run.jobs.reconcile?.steps).toContainEqual(
      expect.objectContaining({ name: "Keep the full reports", conclusion: "success" }),
    );
  });

  it("does not run for a pull request or a push to another branch", async () => {
    expect((await play("reconcile", EVENTS.pullRequest)).started).toBe(false);
    expect((await play("reconcile", { ...EVENTS.push, ref: "refs/heads/topic" })).started).toBe(false);
  });
});

describe("the generated audit.yml workflow", () => {
  it("publishes the board on GitHub Pages if ROLLCALL_PAGES is set, even when the audit fails", async () => {
    for (const [TRIAL_EXIT, audit] of [
      ["0", "success"],
      ["1", "failure"],
    ] as const) {
      const run = await play("audit", EVENTS.schedule, {
        vars: { ROLLCALL_PAGES: "true" },
        environment: { TRIAL_EXIT },
      });
      expect(conclusions(run)).toEqual({ audit, pages: "success" });
      expect(run.jobs.pages?.steps).toMatchObject([
        { outputs: { page_url: "https://acme.github.io/fleet/#the board" } },
      ]);
    }
    expect(conclusions(await play("audit", EVENTS.schedule))).toEqual({ audit: "success", pages: "skipped" });
  });

  it.each([EVENTS.schedule, EVENTS.workflowDispatch])("runs with the SSH key on $name", async (event) => {
    const run = await play("audit", event, { environment: { TRIAL_EXIT: "4" } });
    expect(conclusions(run)).toEqual({ audit: "failure", pages: "skipped" });
    expect(callOf(run, "audit")).toMatchObject({ command: "audit", words: [], key: true });
  });
});

describe("the generated comment.yml workflow", () => {
  const NO_JOB = { command: "skipped", live: "skipped", fork: "skipped", overlapping: "skipped" };
  const comment = (body: string): WorkflowEvent => ({
    ...EVENTS.issueComment,
    payload: { ...EVENTS.issueComment.payload, comment: { id: 1001, body, user: { login: "octocat" } } },
  });

  it("handles a /rollcall command without the SSH key", async () => {
    const run = await play("comment", comment("> Stop?\n\n/Rollcall pause role:edge; $(id) `id`"));
    expect(conclusions(run)).toEqual({ ...NO_JOB, command: "success" });
    expect(callOf(run, "command")).toMatchObject({
      command: "comment",
      words: ["--schedule", "1h"],
      key: false,
      whose: "pinned",
    });
    expect(run.concurrency).toEqual({ group: "rollcall-comment-7", queue: "max" });
  });

  it("starts the live job with the SSH key only after the command job has authorized it", async () => {
    const asked = comment("/rollcall plan --live");
    const live = await play("comment", asked, { environment: { TRIAL_LIVE: "true" } });
    expect(conclusions(live)).toEqual({ ...NO_JOB, command: "success", live: "success" });
    expect(callOf(live, "live")).toMatchObject({
      command: "comment",
      words: ["--live"],
      key: true,
      whose: "pinned",
    });
    const denied = await play("comment", asked);
    expect(conclusions(denied)).toEqual({ ...NO_JOB, command: "success" });
    const failed = await play("comment", asked, { environment: { TRIAL_LIVE: "true", TRIAL_EXIT: "1" } });
    expect(conclusions(failed)).toEqual({ ...NO_JOB, command: "failure" });
  });

  it("does nothing for an ordinary or edited comment", async () => {
    expect(conclusions(await play("comment", comment("what does /rollcall do?")))).toEqual(NO_JOB);
    const edited = comment("/rollcall pause role:edge");
    expect((await play("comment", { ...edited, payload: { ...edited.payload, action: "edited" } })).started).toBe(
      false,
    );
  });

  it("posts the plan for forks and Dependabot after their run, without the SSH key", async () => {
    const run = await play("comment", EVENTS.workflowRun);
    expect(conclusions(run)).toEqual({ ...NO_JOB, fork: "success" });
    expect(callOf(run, "fork")).toMatchObject({
      command: "pull-request",
      words: ["--from-run", "--schedule", "1h"],
      key: false,
      whose: "pinned",
    });
    const { workflow_run, ...rest } = EVENTS.workflowRun.payload;
    const own = { ...workflow_run, head_repository: { full_name: "acme/fleet" }, actor: { login: "octocat" } };
    const ended = (change: object): WorkflowEvent => ({
      ...EVENTS.workflowRun,
      payload: { ...rest, workflow_run: { ...own, ...change } },
    });
    expect(conclusions(await play("comment", ended({}))).fork).toBe("skipped");
    expect(conclusions(await play("comment", ended({ actor: { login: "dependabot[bot]" } }))).fork).toBe("success");
    expect(conclusions(await play("comment", ended({ actor: { login: "renovate[bot]" } }))).fork).toBe("skipped");
    expect(conclusions(await play("comment", ended({ event: "merge_group" }))).fork).toBe("skipped");
  });
});

it.each([
  ["pull-request", EVENTS.pullRequest],
  ["reconcile", EVENTS.push],
  ["audit", EVENTS.schedule],
  ["comment", EVENTS.workflowRun],
] as const)("%s.yml succeeds although its report cannot be uploaded", async (name, event) => {
  const run = await play(name, event, { environment: { TRIAL_STORAGE: "full" } });
  const failed = Object.values(run.jobs).flatMap(({ steps }) => steps.filter(({ outcome }) => outcome === "failure"));
  expect(failed).toMatchObject([{ log: expect.stringContaining("storage quota") }]);
  expect(run.conclusion).toBe("success");
});

describe("this repository's own workflows", () => {
  it.each(WORKFLOW_NAMES)("%s.yml matches the generated workflow, and builds the action from main", async (name) => {
    const text = textOf(OWN_WORKFLOWS, name);
    await expect(text).toMatchFileSnapshot(`../../../../../.github/workflows/${name}.yml`);
    const events = {
      "pull-request": EVENTS.pullRequest,
      reconcile: EVENTS.push,
      audit: EVENTS.schedule,
      comment: EVENTS.workflowRun,
    };
    const path = `${join(action, "bin")}:${process.env.PATH}`;
    const reachesNodes = name === "reconcile" || name === "audit";
    if (reachesNodes) {
      const asPushed = await play(name, events[name], { text, environment: { PATH: path } });
      expect(conclusions(asPushed)[name]).toBe("skipped");
    }
    const vars = reachesNodes ? { ROLLCALL_FLEET: "true" } : {};
    const run = await play(name, events[name], { text, vars, environment: { PATH: path } });
    expect(run.conclusion).toBe("success");
    const job = Object.values(run.jobs).find(({ log }) => log.includes("call "))?.id ?? "";
    expect(callOf(run, job)).toMatchObject({ whose: "main", change: name === "pull-request" });
  });
});

it.each(WORKFLOW_NAMES)("the generated %s.yml passes GitHub's parser and actionlint", async (name) => {
  expect(await staticProblems(`fleet/.github/workflows/${name}.yml`, textOf(FLEET_WORKFLOWS, name))).toEqual([]);
});
