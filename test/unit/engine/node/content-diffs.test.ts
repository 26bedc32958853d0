import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { nodeWork } from "../../../../src/engine/node/node-work.ts";
import { checkNodes } from "../../../../src/engine/run/check.ts";
import type { NodeTarget } from "../../../../src/model/node/node.ts";
import { MAX_TEXT_BYTES, NO_QUERIES, type NodeQueries } from "../../../../src/model/node/node-query.ts";
import type { Observation } from "../../../../src/ports/transport.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { FLEET_WITH_SECRETS, node as nodeFile, textFiles } from "../../../support/desired/text-files.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";
import { applyWorks } from "../../../support/engine/run/apply-works.ts";

/** Records every query. `between` is called before the second query. */
class WatchedTransport extends MemoryTransport {
  readonly asked: NodeQueries[] = [];
  between: () => void = () => {};

  override observe(target: NodeTarget, queries: NodeQueries): Promise<Observation> {
    if (this.asked.push(queries) === 2) this.between();
    return super.observe(target, queries);
  }
}

const SECRETS = givenSecrets({ "env:KEY": "hunter2!" });

function world(
  resources: readonly object[],
  prepare: (node: MemoryNode) => void,
  faults: "none" | "second-lost" = "none",
  node = debianNode({ name: "web-01" }),
) {
  const role = { role: "web", version: "1", description: "Test.", requires: [], resources };
  const files = {
    "roster/fleet.yaml": FLEET_WITH_SECRETS,
    "roster/nodes/web-01.yaml": nodeFile("web-01", "roles: [web]\nvars: { workers: '4' }\n"),
    "host-roles/web.yaml": JSON.stringify(role),
  };
  const { state, diagnostics } = loadDesired(textFiles(files));
  if (state === null) throw new Error(JSON.stringify(diagnostics));
  prepare(node);
  const lost = { node: "web-01", fault: "unreachable", on: { kind: "observe", nth: 1 } } as const;
  const transport = new WatchedTransport(new Map([["web-01", node]]), faults === "none" ? [] : [lost]);
  const progress = { event: () => {}, end: () => {} };
  const clock = { now: () => new Date(0) };
  const run = { runId: "run", transport, secrets: SECRETS, clock, progress, parallel: 2 };
  return { node, transport, run, works: state.nodes.map((one) => nodeWork(state, one, null, SECRETS)) };
}

const file = (path: string, content: string, more: object = {}) => ({ type: "file", path, content, ...more });

describe("check --diff", () => {
  it("fetches only the differing files, in one extra round trip", async () => {
    const { works, run, transport } = world(
      [
        file("/etc/a", "{{ node.vars.workers }} workers\n", { template: "true" }),
        file("/etc/same", "same\n"),
        file("/etc/new", "new\n"),
        { type: "file", path: "/etc/gone", state: "absent" },
        file("/etc/mode", "m\n", { mode: "0640" }),
        { type: "directory", path: "/srv/d" },
        { type: "env", path: "/etc/env", vars: { KEY: { secret_ref: "env:KEY" }, LOG: "info" } },
      ],
      (node) => {
        putFile(node, "/etc/a", "2 workers\n");
        putFile(node, "/etc/same", "same\n");
        putFile(node, "/etc/gone", "going\n");
        putFile(node, "/etc/mode", "m\n");
        putFile(node, "/etc/env", "KEY=hunter1\n");
      },
    );
    const { diffs, reports } = await checkNodes(works, run, { diff: true });
    expect(transport.asked.map(({ texts }) => texts.filter(isDeclaredFile))).toEqual([
      ["/etc/env"],
      ["/etc/a", "/etc/gone"],
    ]);
    expect(transport.asked[1]).toEqual({ ...NO_QUERIES, texts: expect.any(Array) });
    const shown = (diffs ?? []).map((one) => [
      one.resource,
      one.status === "text" ? one.diff.split("\n").slice(3).join("\n") : "",
    ]);
    expect(shown).toEqual([
      ["file:/etc/a", "-2 workers\n+4 workers\n"],
      ["file:/etc/new", "+new\n"],
      ["file:/etc/gone", "-going\n"],
      // An environment file shows which variables differ, with secrets by reference, and none of the node's values.
      ["env:/etc/env", '-KEY=HIDDEN\n+KEY="value of env:KEY"\n+LOG=info\n'],
    ]);
    expect(reports[0]?.items).toHaveLength(6);
    expect(JSON.stringify({ diffs, reports })).not.toMatch(/hunter|workers\\n-/);
  });

  it("makes no extra round trip when the flag is off or no file differs", async () => {
    const plain = world([file("/etc/a", "new\n")], (node) => putFile(node, "/etc/a", "old\n"));
    const result = await checkNodes(plain.works, plain.run);
    expect([
      plain.transport.asked.length,
      plain.transport.asked[0]?.texts.filter(isDeclaredFile),
      Object.keys(result),
    ]).toEqual([1, [], ["reports", "outcomes"]]);
    const same = world([file("/etc/a", "new\n")], (node) => putFile(node, "/etc/a", "new\n"));
    expect((await checkNodes(same.works, same.run, { diff: true })).diffs).toEqual([]);
    expect(same.transport.asked).toHaveLength(1);
  });

  it("produces the same reports as a plain check", async () => {
    const one = world([file("/etc/a", "new\n")], (node) => putFile(node, "/etc/a", "old\n"));
    const plain = await checkNodes(one.works, one.run);
    const { diffs: _diffs, ...rest } = await checkNodes(one.works, one.run, { diff: true });
    expect(rest).toEqual(plain);
  });

  const withheld = {
    status: "text",
    diff: expect.stringMatching(/^--- \/etc\/a\ton the node, not shown: .*\n.*\n.*\n\+x\n$/),
  };
  it.each<readonly [string, object, (node: MemoryNode) => void, object]>([
    [
      "only its owner may read, as declared",
      file("/etc/a", "x\n", { mode: "0600" }),
      (n) => putFile(n, "/etc/a", "y"),
      withheld,
    ],
    [
      "looks like a secret on the node",
      file("/etc/a", "x\n"),
      (n) => putFile(n, "/etc/a", "DB_PASSWORD=hunter2!\n"),
      withheld,
    ],
    [
      "is binary",
      file("/etc/a", "x\n"),
      (n) => putFile(n, "/etc/a", "a\0b"),
      { status: "binary", from_bytes: 3, to_bytes: 2 },
    ],
    [
      "is too large to be fetched",
      file("/etc/a", "x\n"),
      (n) => putFile(n, "/etc/a", "x".repeat(MAX_TEXT_BYTES + 1)),
      { status: "too-large", from_bytes: MAX_TEXT_BYTES + 1, to_bytes: 2 },
    ],
  ])("hides the node's copy of a file that %s", async (_what, resource, prepare, expected) => {
    const { works, run } = world([resource], prepare);
    const { diffs } = await checkNodes(works, run, { diff: true });
    expect(diffs).toMatchObject([expected]);
    expect(JSON.stringify(diffs)).not.toContain("hunter2");
  });

  it("does not fetch a file that has mode 0600 on the node", async () => {
    const { works, run, transport, node } = world([file("/etc/a", "x\n")], (one) => putFile(one, "/etc/a", "y\n"));
    const entry = node.files.get("/etc/a");
    if (entry?.type !== "file") throw new Error("no file");
    node.files.put("/etc/a", { ...entry, mode: "0600" });
    expect((await checkNodes(works, run, { diff: true })).diffs).toMatchObject([withheld]);
    expect(transport.asked).toHaveLength(1);
  });

  it("does not fetch a file that used to be an environment file with secrets", async () => {
    const env = { type: "env", path: "/etc/a", vars: { LICENCE: { secret_ref: "env:KEY" } } };
    const first = world([env], () => {});
    expect((await applyWorks(first.works, first.run)).outcomes).toMatchObject([{ outcome: "converged" }]);
    const { works, run, transport } = world([file("/etc/a", "x\n")], () => {}, "none", first.node);
    expect((await checkNodes(works, run, { diff: true })).diffs).toMatchObject([withheld]);
    expect(transport.asked.flatMap(({ texts }) => texts)).toEqual([]);
  });

  it("limits the total size fetched from one node, and marks the rest as unread", async () => {
    const paths = Array.from({ length: 20 }, (_, index) => `/etc/large-${index}`);
    const { works, run, transport } = world(
      paths.map((path) => file(path, "x\n")),
      (node) => {
        for (const path of paths) putFile(node, path, "y".repeat(MAX_TEXT_BYTES));
      },
    );
    const { diffs = [] } = await checkNodes(works, run, { diff: true });
    expect(transport.asked[1]?.texts.filter(isDeclaredFile)).toEqual(paths.slice(0, 16));
    expect(diffs.map(({ status }) => status)).toEqual([...Array(16).fill("text"), ...Array(4).fill("unread")]);
  });

  it("marks a file as unread when it changes or the node drops between the two queries", async () => {
    const changed = world([file("/etc/a", "new\n")], (node) => putFile(node, "/etc/a", "old\n"));
    changed.transport.between = () => putFile(changed.node, "/etc/a", "newer\n");
    expect((await checkNodes(changed.works, changed.run, { diff: true })).diffs).toMatchObject([{ status: "unread" }]);
    const lost = world([file("/etc/a", "new\n")], (node) => putFile(node, "/etc/a", "old\n"), "second-lost");
    const { diffs, outcomes } = await checkNodes(lost.works, lost.run, { diff: true });
    expect(diffs).toMatchObject([{ status: "unread", message: expect.stringMatching(/./) }]);
    expect(outcomes).toMatchObject([{ outcome: "drift" }]);
  });

  it("shows no diff for a directory in the way or a mode-only change", async () => {
    const { works, run } = world([file("/etc", "x\n"), file("/etc/m", "m\n", { mode: "0600" })], (node) =>
      putFile(node, "/etc/m", "m\n"),
    );
    const { diffs, reports } = await checkNodes(works, run, { diff: true });
    expect([reports[0]?.items.length, diffs]).toEqual([2, []]);
  });
});

/** Filters out rollcall's own notes on which files have held secrets. */
function isDeclaredFile(path) {
  return !path.startsWith("/var/lib/rollcall/");
}
