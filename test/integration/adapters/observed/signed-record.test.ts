import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { readFileFromMain } from "../../../../src/adapters/git/git-repository.ts";
import { gitObservedStore } from "../../../../src/adapters/observed/git-store.ts";
import { stateSigning } from "../../../../src/cli/fleet.ts";
import { convertBranch } from "../../../../src/features/migration/observed/convert-branch.ts";
import { bareRemote, clone } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { pushedCommits } from "../../../support/git-remote/pushed-commits.ts";
import { held, movedClock, put, record, request } from "./stores.ts";

// Signed observed state can be withheld but not forged (see SECURITY.md). The attacker here may push to every branch
// except main.

const keys = mkdtempSync(join(tmpdir(), "rollcall-signers-"));
afterAll(() => rmSync(keys, { recursive: true }));

function key(name: string): { readonly file: string; readonly line: string } {
  const file = join(keys, name);
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", name, "-f", file]);
  const [type, text] = readFileSync(`${file}.pub`, "utf8").split(" ");
  return { file, line: `${name}@example.org namespaces="git" ${type} ${text}\n` };
}

const [ada, ben, eve] = [key("ada"), key("ben"), key("eve")];

const SOMEBODY = ["-c", "user.name=Eve", "-c", "user.email=eve@example.org"];

/** Creates a remote whose main lists these signers, and stores that access its observed state. */
function fleet(signers: string, id = "0123456789abcdef") {
  const remote = bareRemote();
  let parents: readonly string[] = [];
  const merge = (text: string) => {
    const files = {
      "roster/allowed_signers": text,
      "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 1\nfleet: { id: ${id} }\n`,
    };
    parents = pushedCommits(remote.path, [{ ref: "refs/heads/main", message: "main", parents, files }]);
  };
  merge(signers);
  const store = (environment: NodeJS.ProcessEnv, directory = clone(remote)) =>
    gitObservedStore(directory, {
      branch: "observed",
      clock: movedClock(),
      convert: async (files) => convertBranch(files),
      signing: stateSigning(
        (path) => readFileFromMain(directory, path),
        () => environment,
      ),
    });
  return { remote, merge, store, by: (who: { file: string }) => store({ ROLLCALL_SIGNING_KEY_FILE: who.file }) };
}

type Fleet = ReturnType<typeof fleet>;

/** Pushes an unreviewed commit to the observed branch. */
function forge({ remote }: Fleet, files: Readonly<Record<string, string>>, ...commit: string[]): string {
  const directory = clone(remote);
  gitIn(directory, "switch", "--quiet", "observed");
  for (const [path, text] of Object.entries(files)) writeFileSync(join(directory, path), text);
  gitIn(directory, "add", "-A");
  gitIn(directory, ...SOMEBODY, ...commit, "commit", "--quiet", "-m", "chore(reconcile): generation 1 ends");
  gitIn(directory, "push", "--quiet", "origin", "observed");
  return gitIn(directory, "rev-parse", "HEAD").trim();
}

const signedBy = ({ file }: { file: string }) => [
  "-c",
  "gpg.format=ssh",
  "-c",
  `user.signingkey=${file}`,
  "-c",
  "commit.gpgsign=true",
];

describe("a forged commit of observed state", () => {
  it.each([
    ["without a signature", [], "it has no signature"],
    ["with a key that main does not list", signedBy(eve), "its key is not in roster/allowed_signers"],
    ["with a listed key but without the fleet's id", signedBy(ada), "it is signed for another fleet"],
  ])("%s is ignored, reported and superseded by the next write", async (_how, commit, why) => {
    const own = fleet(ada.line);
    const store = own.by(ada);
    await record(store, put({ "failed.json": "web-01 is broken\n" }));
    const forged = forge(own, { "failed.json": "web-01 is fixed\n", "canary.json": "none\n" }, ...commit);
    const { observed } = await own.store({}).read();
    expect([observed.paths, observed.read("failed.json")]).toEqual([["failed.json"], "web-01 is broken\n"]);
    expect(observed.foreign).toEqual([{ commit: forged, why }]);
    expect(await record(store, put({}))).toMatchObject({ kind: "recorded" });
    const after = await own.store({}).read();
    expect([after.observed.paths, after.observed.foreign]).toEqual([["failed.json"], undefined]);
    // The forged commit stays in the history as evidence.
    expect(own.remote.git("log", "--format=%H", "observed")).toContain(forged);
  });

  it("is not converted, and the conversion of the last genuine commit is signed", async () => {
    const own = fleet(ada.line);
    const older = (generation: number) => JSON.stringify({ v: 7, generation, commit: "c".repeat(40) });
    await record(own.by(ada), put({ "fleet.json": older(1) }));
    forge(own, { "fleet.json": older(2), "drain-baseline": "\n" });

    await record(own.by(ada), put({}));
    expect(JSON.parse(own.remote.file("observed", "fleet.json"))).toEqual({
      v: 8,
      generation: 1,
      commit: "c".repeat(40),
      admitted_commit: "c".repeat(40),
    });
    const { observed } = await own.store({}).read();
    expect([observed.paths, observed.foreign]).toEqual([["fleet.json"], undefined]);
  });

  it("is ignored when its signature was copied from a genuine commit", async () => {
    const own = fleet(ada.line);
    await record(own.by(ada), put({ "failed.json": "web-01 is broken\n" }));
    const directory = clone(own.remote);
    const written = (input: string, ...words: string[]) =>
      execFileSync("git", words, { cwd: directory, input, encoding: "utf8" }).trim();
    const blob = written("web-01 is fixed\n", "hash-object", "-w", "--stdin");
    const tree = written(`100644 blob ${blob}\tfailed.json\n`, "mktree");
    const taken = gitIn(directory, "cat-file", "commit", "origin/observed").replace(/^tree .*/, `tree ${tree}`);
    const forged = written(`${taken}\n`, "hash-object", "-t", "commit", "-w", "--stdin");
    gitIn(directory, "push", "--quiet", "--force", "origin", `${forged}:observed`);
    const { observed } = await own.store({}).read();
    expect([observed.paths, observed.foreign]).toEqual([
      [],
      [{ commit: forged, why: expect.stringContaining("after it was signed") }],
    ]);
  });

  it("that replaces the whole history makes the state read as empty", async () => {
    const own = fleet(ada.line);
    await record(own.by(ada), put({ a: "1" }));
    const directory = clone(own.remote);
    gitIn(directory, "switch", "--quiet", "--orphan", "forged");
    gitIn(directory, ...SOMEBODY, "commit", "--quiet", "--allow-empty", "-m", "forged");
    gitIn(directory, "push", "--quiet", "--force", "origin", "forged:observed", "forged:observed-live");
    const { observed, live } = await own.store({}).read();
    expect([observed.paths, live.paths, observed.foreign?.length, live.foreign?.length]).toEqual([[], [], 1, 1]);
    expect(await own.by(ada).publish(put({ "heartbeats.json": "{}" }))).toMatchObject({ kind: "recorded" });
    expect((await own.store({}).read()).live.foreign).toBeUndefined();
  });

  it("is skipped even from a shallow clone that has only that commit", async () => {
    const own = fleet(ada.line);
    await record(own.by(ada), put({ a: "1" }));
    forge(own, { a: "2" });
    const shallow = clone(own.remote, "--depth=1", "--no-single-branch");
    const { observed } = await own.store({}, shallow).read();
    expect([observed.read("a"), observed.foreign?.length]).toEqual(["1", 1]);
  });
});

describe("signing observed state", () => {
  it("locking and writing are refused without a key in allowed_signers", async () => {
    const own = fleet(ada.line);
    for (const store of [own.store({}), own.by(eve)]) {
      expect(await store.objection()).toMatchObject({ code: "record-key" });
      expect(await store.lock(request("r1"))).toMatchObject({ kind: "refused", code: "record-key" });
      expect(await record(store, put({ a: "1" }))).toMatchObject({ kind: "failed", code: "record-key" });
    }
    expect(own.remote.git("for-each-ref", "refs/heads/observed*")).toBe("");
  });

  it("two writers can use their own keys at once, one from a file and one from a variable", async () => {
    const own = fleet(ada.line + ben.line);
    const inWorkflow = own.store({ ROLLCALL_SIGNING_KEY: readFileSync(ben.file, "utf8") });
    const lock = await held(inWorkflow, "r1");
    await Promise.all([record(own.by(ada), put({ a: "1" })), record(inWorkflow, put({ b: "2" }), lock)]);
    const { observed } = await own.store({}).read();
    expect([observed.paths, observed.foreign]).toEqual([["a", "b"], undefined]);
    const message = own.remote.git("log", "-2", "--format=%B", "observed");
    expect(message).toMatch(/^Fleet: 0123456789abcdef$/m);
    expect(message).toMatch(/^Run: r1\nEpoch: 1$/m);
  });

  it("a signer's commits are ignored once main no longer lists the key", async () => {
    const own = fleet(ada.line + ben.line);
    await record(own.by(ada), put({ a: "1" }));
    await record(own.by(ben), put({ b: "2" }));
    own.merge(ada.line);
    expect((await own.store({}).read()).observed).toMatchObject({ paths: ["a"], foreign: [{}] });
  });

  it("no key is needed without allowed signers, and a key can sign before it is listed", async () => {
    const own = fleet("# nobody yet\n");
    expect(await record(own.store({}), put({ a: "1" }))).toMatchObject({ kind: "recorded" });
    expect(await record(own.store({}), put({}))).toMatchObject({ kind: "unchanged" });
    expect(await record(own.by(ada), put({}))).toMatchObject({ kind: "recorded" });
    expect(await record(own.by(ada), put({}))).toMatchObject({ kind: "unchanged" });
    own.merge(ada.line);
    const { observed } = await own.store({}).read();
    expect([observed.paths, observed.foreign]).toEqual([["a"], undefined]);
  });
});
