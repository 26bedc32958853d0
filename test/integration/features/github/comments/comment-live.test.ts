import { describe, expect, it } from "vitest";
import { parcelVerifier } from "../../../../../src/adapters/signatures/verify-signature.ts";
import { runCiLiveComment } from "../../../../../src/features/github/comments/comment-live.ts";
import { planMarkLines } from "../../../../../src/features/plans/comment/plan-mark.ts";
import { readWorkflowEvent } from "../../../../../src/model/github/workflow-event.ts";
import type { NodeTarget } from "../../../../../src/model/node/node.ts";
import type { NodeQueries } from "../../../../../src/model/node/node-query.ts";
import type { Transport } from "../../../../../src/ports/transport.ts";
import { MemoryRefs } from "../../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../../src/simulation/adapters/observed/memory-store.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";
import { closeServers, trial } from "../../../../support/github/forge-fixture.ts";
import { WrittenRun } from "../../../../support/github/written-run.ts";

closeServers();

const node = (name: string, more: string) =>
  `name: ${name}\nclass: web\nos: linux\naddress: 192.0.2.1\nroles: [edge]\n${more}`;
const role = (version: number, more: string) =>
  `role: edge\nversion: ${version}\ndescription: d\nresources:\n  - { type: directory, path: /srv/edge }\n${more}`;
const MAIN = textFiles({
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 7\nobserved_branch: record\n",
  "roster/nodes/same.yaml": node("same", "labels: { a: b }\n"),
  "roster/nodes/moved.yaml": node("moved", ""),
  "roster/nodes/behind.yaml": node("behind", "jump: moved\n"),
  "host-roles/edge.yaml": role(1, ""),
});
/** A malicious pull request that tries to read keys, secrets and files. */
const CHANGE = textFiles({
  "roster/fleet.yaml":
    "version: 3\ncounters: written\ngeneration: 8\nobserved_branch: theirs\nsecrets: { env: [DEPLOY_KEY] }\nrollout: { parallel: 900 }\n",
  "roster/nodes/same.yaml": node("same", "labels: { a: c }\n"),
  "roster/nodes/moved.yaml": node("moved", "").replace("192.0.2.1", "198.51.100.66"),
  "roster/nodes/behind.yaml": node("behind", "jump: moved\n"),
  "roster/nodes/new.yaml": node("new", ""),
  "host-roles/edge.yaml": role(
    2,
    '  - { type: file, path: /etc/shadow, content: "x" }\n' +
      "  - { type: line, path: /etc/db.conf, line: port=1 }\n" +
      "  - { type: command, run: touch /srv/a, unless: test -e /srv/a }\n" +
      '  - { type: env, path: /root/keys.env, vars: { KEY: { secret_ref: "env:DEPLOY_KEY" } } }\n',
  ),
});
const BASE = "b".repeat(40);
const CONFLICTING = "e".repeat(40);
const MERGE = "d".repeat(40);

async function scene({
  body = "/rollcall plan --live",
  role: permission = "write",
  headSha = "a".repeat(40),
  writtenAt = "2026-11-30T10:00:01Z",
} = {}) {
  const { forge, world } = await trial();
  world.person("hubot", permission);
  const pull = world.pull("mallory", { headRepo: "mallory/fleet", headSha });
  const comment = world.comment(pull.number, "hubot", body);
  const mark = { base: BASE, head: headSha, merge: MERGE, observed: null, digest: "0".repeat(64) };
  const kept = { name: "rollcall plan", commit: headSha, app: "github-actions", completedAt: world.now };
  world.checks.push({ ...kept, summary: planMarkLines(mark).join("\n") });
  const event = readWorkflowEvent("issue_comment", {
    action: "created",
    issue: { number: pull.number, pull_request: {} },
    comment: { id: comment.id, body, user: { login: "hubot", type: "User" }, created_at: writtenAt },
  });
  const machine = memorySimulator.assume({
    name: "same",
    machineId: null,
    packages: [],
    directories: ["/srv", "/etc", "/root"],
    files: ["/etc/shadow", "/etc/db.conf"],
    units: [],
    running: [],
    users: [],
    managers: [],
    groups: [],
  });
  const inner = memorySimulator.transport(new Map([["same", machine]]), []);
  const asked: { target: NodeTarget; queries: NodeQueries }[] = [];
  const changed: string[] = [];
  const transport: Transport = {
    observe: (target, queries) => {
      asked.push({ target, queries });
      return inner.observe(target, queries);
    },
    change: (target) => {
      changed.push(target.name);
      throw new Error("nothing is changed");
    },
    confirm: inner.confirm,
    isSameHost: () => false,
    close: async () => {},
  };
  const resolved: string[] = [];
  const secrets = {
    resolve: async (reference: string) => {
      resolved.push(reference);
      return { kind: "value" as const, value: "the-key-of-the-nodes" };
    },
    hash: () => "hash",
    redact: (text: string) => text,
    redactAnswer: (text: string) => text,
    allow: () => {},
  };
  const clock = { now: () => new Date("2026-11-30T12:00:00Z") };
  const progress = { event: () => {}, end: () => {} };
  const branches: string[] = [];
  const refs = new MemoryRefs();
  const result = await runCiLiveComment({
    event,
    forge,
    forgeProblem: "",
    clock,
    signatures: parcelVerifier,
    simulator: memorySimulator,
    run: new WrittenRun("hubot"),
    open: (parallel) => ({ runId: "live", transport, secrets, clock, progress, parallel }),
    store: (branch) => {
      branches.push(branch);
      return new MemoryStore(refs, clock);
    },
    history: { commit: async (id) => ({ id, firstParent: null }) },
    commits: {
      pullRequest: async ({ headSha }) =>
        headSha === CONFLICTING ? { problem: "it conflicts with main" } : { merge: MERGE, base: BASE, head: headSha },
    },
    repository: {
      main: async () => ({ branch: "origin/main", commit: BASE }),
      at: async (ref) => (ref === MERGE ? CHANGE : MAIN),
      workingTree: async () => MAIN,
      status: async () => ({
        git: true,
        head: BASE,
        dirty: [],
        mainBranch: "origin/main",
        merged: true,
        behind: null,
        unpushed: false,
      }),
      remote: async () => null,
      lineage: async () => {
        throw new Error("nobody asks");
      },
    },
  });
  const answers = [...world.comments.values()].filter(({ author }) => author.endsWith("[bot]")).map((one) => one.body);
  return { result, asked, changed, resolved, branches, answers, refs };
}

describe("ci comment --live", () => {
  it("connects only to nodes whose address is unchanged from main, and lists the skipped ones", async () => {
    const { result, asked, changed, answers } = await scene();
    expect(result.exitCode).toBe(0);
    expect([...new Set(asked.map(({ target }) => `${target.name} ${target.address}`))]).toEqual(["same 192.0.2.1"]);
    expect(changed).toEqual([]);
    expect(answers).toHaveLength(1);
    for (const name of ["moved", "behind"])
      expect(answers[0]).toContain(`- \`${name}\`: this pull request changes its connection`);
    expect(answers[0]).toContain("- `new`: new in this pull request");
    expect(answers[0]).toContain("1 of 4 nodes read just now");
  });

  it("resolves no secret, and reads no file content that main does not already read", async () => {
    const { asked, resolved, answers } = await scene();
    expect(resolved).toEqual([]);
    expect(asked.flatMap(({ queries }) => queries.paths.map(({ path }) => path))).toContain("/etc/shadow");
    expect(asked.flatMap(({ queries }) => queries.texts)).toEqual([]);
    expect(answers[0]).not.toContain("the-key");
  });

  it("shows predicted results for the resources that it may not read", async () => {
    const { answers } = await scene();
    const fold = answers
      .join()
      .split("\nOn ")
      .filter((part) => /^[^\n]*`same`/.test(part) && !part.includes("**combined with earlier work**"))
      .toReversed()
      .join("\n");
    const rows = fold.split("\n").filter((line) => /^\| \S+ \| `/.test(line));
    expect(rows.map((row) => [row.split("`")[1], row.includes("read now")])).toEqual([
      ["directory:/srv/edge", true],
      ["file:/etc/shadow", true],
      ["line:/etc/db.conf port=1", false],
      ["command:touch /srv/a", false],
      ["env:/root/keys.env", false],
    ]);
    expect(fold).not.toContain("cannot");
  });

  it("uses the observed branch that main names, and writes nothing to it", async () => {
    const { branches, refs } = await scene();
    expect([...new Set(branches)]).toEqual(["record"]);
    expect(refs.observed.commits).toEqual([]);
  });

  it("checks the commenter's write permission again", async () => {
    const { result, asked, answers } = await scene({ role: "read" });
    expect(result.exitCode).toBe(0);
    expect(asked).toEqual([]);
    expect(answers).toEqual([expect.stringContaining("Commands need write permission")]);
  });

  it("plans nothing when the newest commit cannot be merged", async () => {
    const { result, asked, answers } = await scene({ headSha: CONFLICTING });
    expect(result.exitCode).toBe(1);
    expect(asked).toEqual([]);
    expect(answers).toEqual([expect.stringContaining("it conflicts with main")]);
  });

  it("refuses to plan a commit that was pushed after the comment", async () => {
    const { result, asked, answers } = await scene({ writtenAt: "2026-11-30T09:59:59Z" });
    expect([result.exitCode, asked]).toEqual([1, []]);
    expect(answers).toEqual([expect.stringContaining("had not been posted when you commented")]);
  });

  it("ignores every command except plan --live", async () => {
    const { result, asked, answers } = await scene({ body: "/rollcall plan" });
    expect(result.exitCode).toBe(0);
    expect([asked, answers]).toEqual([[], []]);
  });
});
