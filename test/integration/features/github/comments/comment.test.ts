import { describe, expect, it } from "vitest";
import { parcelVerifier } from "../../../../../src/adapters/signatures/verify-signature.ts";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { runCiComment } from "../../../../../src/features/github/comments/comment.ts";
import type { CiCommentPorts } from "../../../../../src/features/github/comments/comment-event.ts";
import type { FileContent } from "../../../../../src/model/file-content.ts";
import { readWorkflowEvent } from "../../../../../src/model/github/workflow-event.ts";
import { FLEET_STATE_FILE } from "../../../../../src/model/observed/observed-layout.ts";
import { contentText } from "../../../../../src/model/text-content.ts";
import { appendEvents } from "../../../../../src/observed/append-events.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import type { ObservedFiles } from "../../../../../src/ports/observed-store.ts";
import { MemoryRefs } from "../../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../../src/simulation/adapters/observed/memory-store.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";
import { closeServers, trial } from "../../../../support/github/forge-fixture.ts";
import { WrittenRun } from "../../../../support/github/written-run.ts";
import { begin, created, fail, unplaced, wave } from "../../../../support/plan/rollout/rollout-log.ts";

closeServers();

const FILES = textFiles({
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 7\n",
  "roster/nodes/a.yaml": "name: a\nclass: web\nos: linux\naddress: 192.0.2.1\nroles: [edge]\n",
  "host-roles/edge.yaml":
    "role: edge\nversion: 1\ndescription: d\nresources:\n  - { type: directory, path: /srv/edge }\n",
});
/** The pull request's change, which increments neither the version nor the generation. */
const HEAD = textFiles({
  ...Object.fromEntries(FILES.paths.map((path) => [path, contentText(FILES.read(path) as FileContent)])),
  "host-roles/edge.yaml":
    "role: edge\nversion: 1\ndescription: d\nresources:\n  - { type: directory, path: /srv/other }\n",
});
const DIGEST = loadDesired(FILES).state?.roles.get("edge")?.digest ?? "";
const clock = { now: () => new Date("2026-11-30T12:00:00Z") };
const PERMISSIONS = [
  "issues:write",
  "pull_requests:write",
  "checks:write",
  "contents:read",
  "metadata:read",
  "actions:write",
];

function snapshotOf({ observed: { files } }: MemoryRefs): ObservedFiles {
  return { commit: null, paths: [...files.keys()].sort(), read: (path) => files.get(path) };
}

/** Sets up a failed rollout and a comment on pull request 1. */
async function scene(body: string, { role = "write", type = "User", action = "created" } = {}) {
  const { forge, world, github } = await trial({ permissions: PERMISSIONS });
  const refs = new MemoryRefs();
  const log = [created([["a"], ["b"]], { digest: DIGEST }), wave(1), begin("a"), fail("a")].map(unplaced);
  const writes = appendEvents(snapshotOf(refs), "role:edge", DIGEST, "run-1", log) as Map<string, string>;
  refs.observed = { files: writes, commits: [] };
  world.person("hubot", role, type as "User");
  const pull = world.pull("octocat");
  const comment = world.comment(pull.number, "hubot", body);
  const event = readWorkflowEvent("issue_comment", {
    action,
    issue: { number: pull.number, pull_request: {} },
    comment: { id: comment.id, body, user: { login: "hubot", type } },
    sender: { login: "hubot", type },
  });
  const run = new WrittenRun("hubot");
  const pushed: string[][] = [];
  const { outputs } = run;
  const ports: CiCommentPorts = {
    event,
    run,
    forge,
    forgeProblem: "",
    clock,
    signatures: parcelVerifier,
    simulator: memorySimulator,
    store: () => new MemoryStore(refs, clock),
    branch: ({ name }) => ({
      exclusively: async (edit) => {
        const { writes, result } = edit(HEAD, "f".repeat(32));
        pushed.push([name, ...writes.map(({ text }) => String(text))]);
        return { kind: "done", result };
      },
    }),
    history: { commit: async () => undefined, newestChange: async () => null, merged: async () => "e".repeat(40) },
    commits: {
      pullRequest: async () => ({ problem: "it has a conflict" }),
      fetch: async () => true,
      observed: async () => undefined,
    },
    repository: {
      main: async () => ({ branch: "origin/main", commit: "c".repeat(40) }),
      at: async () => FILES,
      workingTree: async () => FILES,
      status: async () => ({
        git: true,
        head: null,
        dirty: [],
        mainBranch: null,
        merged: false,
        behind: null,
        unpushed: false,
      }),
      remote: async () => null,
      lineage: async () => {
        throw new Error("nobody asks");
      },
    },
  };
  return {
    refs,
    world,
    github,
    outputs,
    doors: ports,
    comment,
    pull,
    pushed,
    say: () => runCiComment(ports, { scheduleMs: null }),
    answers: () =>
      [...world.comments.values()].filter(({ author }) => author === "github-actions[bot]").map((one) => one.body),
    reactions: () => world.reactions.map(({ content }) => content),
    signals: () => refs.observed.commits.map(({ subject }) => subject),
  };
}

describe("ci comment", () => {
  it("records a rollout signal with its author, only reacts, and dispatches reconcile", async () => {
    const { say, answers, reactions, signals, world, refs, comment } = await scene(
      '/rollcall retry role:edge --reason "looked"',
    );
    expect((await say()).exitCode).toBe(0);
    expect(signals()).toEqual(["chore(rollout): retry role:edge"]);
    const segment = [...refs.observed.files].find(([path]) => path.endsWith(`/comment-${comment.id}.jsonl`))?.[1] ?? "";
    expect(JSON.parse(segment)).toMatchObject({ actor: "hubot", signal: "retry", reason: "looked" });
    expect(reactions()).toEqual(["eyes", "+1"]);
    expect(answers()).toEqual([]);
    expect(world.dispatches).toMatchObject([{ workflow: "reconcile.yml", ref: "main" }]);
  });

  it("records one signal when the event is delivered several times", async () => {
    const { say, answers, signals } = await scene('/rollcall retry role:edge --reason "seen"');
    await say();
    expect((await say()).exitCode).toBe(0);
    expect(signals()).toHaveLength(1);
    expect(answers()).toEqual([]);
  });

  it.each([
    ["apply a", { instead: "apply a" }],
    ["check role:edge", { instead: "check role:edge" }],
    ["audit a", { instead: "audit a" }],
    ['keep a "file:/srv/my file"', { instead: 'keep a "file:/srv/my file"' }],
  ])("forwards /rollcall %s to the reconcile workflow, with the comment to reply to", async (words, inputs) => {
    const { say, world, answers, pull, comment } = await scene(`/rollcall ${words}`);
    expect((await say()).exitCode).toBe(0);
    const answer_to = `${pull.number} ${comment.id} hubot`;
    expect(world.dispatches).toMatchObject([
      { workflow: "reconcile.yml", ref: "main", inputs: { ...inputs, answer_to } },
    ]);
    expect(answers()).toEqual([expect.stringContaining("The result will appear here.")]);
  });

  it("/rollcall bump increments generation and version on the branch, and reruns the check", async () => {
    const { say, world, pushed } = await scene("/rollcall bump");
    expect((await say()).exitCode).toBe(0);
    expect(pushed).toEqual([
      ["topic", expect.stringContaining("generation: 8"), expect.stringContaining("version: 2")],
    ]);
    expect(world.dispatches).toMatchObject([{ workflow: "pull-request.yml", ref: "topic" }]);
  });

  it("does not dispatch a second check after a bump that was pushed with the deploy key", async () => {
    const { say, world, doors, pushed, answers } = await scene("/rollcall bump");
    Object.assign(doors.repository, { origin: async () => ({ names: ["acme/fleet"], usesSsh: true }) });
    expect((await say()).exitCode).toBe(0);
    expect([pushed.length, world.dispatches]).toEqual([1, []]);
    expect(answers()).toEqual([expect.not.stringContaining("Approve workflows")]);
    expect(answers()[0]).toContain("the administrator who added the deploy key");
  });

  it("/rollcall bump exceeds the last applied generation and revisions even if main has lower ones", async () => {
    const { say, refs, doors, pushed } = await scene("/rollcall bump");
    const commit = "d".repeat(40);
    const reconciled = JSON.stringify({ v: 8, generation: 9, commit, missing_secrets: [] });
    refs.observed = { ...refs.observed, files: new Map([...refs.observed.files, [FLEET_STATE_FILE, reconciled]]) };
    const last = textFiles({
      "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 9\n",
      "host-roles/edge.yaml": "role: edge\nversion: 4\ndescription: d\nresources: []\n",
    });
    Object.assign(doors.repository, { at: async (ref: string) => (ref === commit ? last : FILES) });
    expect((await say()).exitCode).toBe(0);
    expect(pushed).toEqual([
      ["topic", expect.stringContaining("generation: 10"), expect.stringContaining("version: 5")],
    ]);
  });

  it("dispatches no workflow for /rollcall cancel", async () => {
    const { say, world } = await scene("/rollcall cancel role:edge");
    expect((await say()).exitCode).toBe(0);
    expect(world.dispatches).toEqual([]);
  });

  it.each([
    ["/rollcall pause role:edgy", "did you mean role:edge?"],
    ["/rollcall resume role:edge", "it is failed, so resume changes nothing"],
    ["/rollcall rollback role:edge", "/rollcall revert role:edge"],
    ["/rollcall force role:edge", "needs --reason"],
    ["/rollcall pause role:edge a", "`/rollcall pause [UNIT…]`"],
    ["/rollcall pause", "pause needs a unit"],
    ["/rollcall puase role:edge", "did you mean pause?"],
  ])("replies to the invalid command %j with a hint, and records nothing", async (body, text) => {
    const { say, answers, reactions, signals } = await scene(body);
    const { exitCode } = await say();
    expect([2, 64]).toContain(exitCode);
    expect(answers()).toEqual([expect.stringContaining(text)]);
    expect(reactions()).toEqual(["eyes", "-1"]);
    expect(signals()).toEqual([]);
  });

  // upgrade-rollout/21.scope
  it.each(["none", "read", "triage"])("refuses a command from a user with %s permission", async (role) => {
    const { say, answers, reactions, signals, outputs } = await scene("/rollcall plan --live", { role });
    expect((await say()).exitCode).toBe(0);
    expect(answers()).toEqual([expect.stringContaining("Commands need write permission")]);
    expect(reactions()).toEqual(["-1"]);
    expect(signals()).toEqual([]);
    expect(outputs.size).toBe(0);
  });

  it.each([
    ["from a bot", "/rollcall pause role:edge", { type: "Bot" }],
    ["edited", "/rollcall pause role:edge", { action: "edited" }],
    ["not a command", "see /rollcall pause role:edge", {}],
  ])("ignores a comment that is %s", async (_what, body, options) => {
    const { say, github, signals } = await scene(body, options);
    expect((await say()).exitCode).toBe(0);
    expect(github.requests).toEqual([]);
    expect(signals()).toEqual([]);
  });

  it("leaves /rollcall plan --live to the next job by setting the live output", async () => {
    const { say, answers, outputs } = await scene("/rollcall plan --live", { role: "maintain" });
    expect((await say()).exitCode).toBe(0);
    expect(outputs.get("live")).toBe("true");
    expect(answers()).toEqual([]);
  });

  it("replies to /rollcall help with the command table", async () => {
    const { say, answers } = await scene("/rollcall help");
    await say();
    expect(answers()[0]).toContain("| `/rollcall pause [UNIT…]` |");
  });

  it("explains why /rollcall plan failed when the pull request has a conflict", async () => {
    const { say, answers } = await scene("/rollcall plan");
    expect((await say()).exitCode).toBe(1);
    expect(answers()).toEqual([expect.stringContaining("it has a conflict")]);
  });

  it.each([
    ["the permission check fails", "repos/get-collaborator-permission-level", 0],
    ["the existing replies cannot be listed", "issues/list-comments", 0],
    ["the reply cannot be posted", "issues/create-comment", 1],
  ])("exits 1 with the next step on its last line when %s", async (_what, on, said) => {
    const { say, github, signals } = await scene("/rollcall retry role:edge\nThis text needs a reply.");
    github.fault({ on, times: 20, kind: "answer", status: 500, message: "broken" });
    const result = await say();
    expect(result.exitCode).toBe(1);
    expect(result.text(PLAIN).trim().split("\n").at(-1)).toMatch(/run this job again|the result is printed above/);
    expect(signals()).toHaveLength(said);
  });

  it("says how to update an older workflow that does not accept a forwarded command", async () => {
    const { say, github, answers } = await scene("/rollcall keep a file:/etc/motd");
    const message = 'Unexpected inputs provided: ["instead"]';
    github.fault({ on: "actions/create-workflow-dispatch", times: 9, kind: "answer", status: 422, message });
    expect((await say()).exitCode).toBe(1);
    expect(answers()).toEqual([expect.stringMatching(/Nothing was done.*Unexpected inputs.*workflows --write/s)]);
  });

  it("says that the lines below a command were not read", async () => {
    const { say, answers } = await scene("/rollcall retry role:edge\nthanks, and a too");
    await say();
    expect(answers()).toEqual([expect.stringContaining("Only the first line")]);
  });

  it("records the signal even if reconcile cannot be dispatched, and reports that", async () => {
    const { say, github, answers, signals } = await scene("/rollcall retry role:edge");
    github.fault({
      on: "actions/create-workflow-dispatch",
      times: 9,
      kind: "answer",
      status: 403,
      message: "Resource not accessible",
    });
    expect((await say()).exitCode).toBe(0);
    expect(signals()).toHaveLength(1);
    expect(answers()[0]).toContain("could not be started");
  });
});
