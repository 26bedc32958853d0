import { execSync } from "node:child_process";
import { chmodSync, existsSync, readFileSync, renameSync, symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { branchEditor } from "../../../../src/adapters/git/branch-editor.ts";
import { gitHistory } from "../../../../src/adapters/git/git-history.ts";
import { ageCipher } from "../../../../src/adapters/secrets/age-cipher.ts";
import { openFleetRepository } from "../../../../src/cli/fleet-repository.ts";
import { pathFilterFindings } from "../../../../src/features/github/workflows/workflow-findings.ts";
import { runWorkflows } from "../../../../src/features/github/workflows/workflows.ts";
import { withReleasesUndone } from "../../../../src/features/revert/prepare/undone-releases.ts";
import { runRevert } from "../../../../src/features/revert/revert.ts";
import { DESIRED_DIRECTORIES } from "../../../../src/model/desired-paths.ts";
import { realPathOf } from "../../../../src/ports/desired-files.ts";
import { MemoryRefs } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import { commitCommand } from "../../../../src/workspace/next-step-to-main.ts";
import { gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { node } from "../../../support/desired/text-files.ts";

const clock = { now: () => new Date() };
const compose = (tag: number) => `services:\n  app: { image: "app:${tag}", restart: always }\n`;
const COMPOSE = "stacks/wiki/compose.yaml";
const LISTED = "host-roles/web/files/wiki/";

/** A repository with a stack, whose fleet is in the directory `prefix`. All paths start at its root. */
function createRepository(prefix = "infra/", counters = "counters: derived\n") {
  const top = gitFleet();
  const root = join(top.root, prefix, ".");
  const manifest = (source: string | null, role = "web") => ({
    [`${prefix}host-roles/${role}.yaml`]: `role: ${role}\nversion: 1\ndescription: Test.\nresources: [${source ? `{ type: compose, name: wiki, source: ${source} }` : ""}]\n`,
  });
  const first = top.commit({
    [`${prefix}roster/fleet.yaml`]: `version: 3\nfleet: { id: 0123456789abcdef }\n${counters || "counters: written\n"}generation: 1\n`,
    [`${prefix}roster/nodes/a.yaml`]: node("a", "roles: [web]\n"),
    ...manifest("/stacks/wiki"),
    [COMPOSE]: compose(1),
    ".gitignore": "*.key\n",
  });
  const ports = {
    ...openFleetRepository(root),
    history: gitHistory(root),
    store: () => new MemoryStore(new MemoryRefs(), clock),
  };

  /** Reverts, runs the printed git commands, and returns the paths that it named. */
  async function revert(what: string): Promise<string[]> {
    const { document } = await runRevert(ports, { what, generation: null });
    expect(document, JSON.stringify(document)).toMatchObject({ ok: true });
    execSync(document.next.filter((line) => line.startsWith("git ")).join(" && "), { cwd: root });
    return document.changed;
  }
  const file = (path: string) => join(top.root, path);
  return { ...top, ...ports, root, first, manifest, revert, file, real: (path: string) => relative(root, file(path)) };
}

describe.each(["", "infra/"])("a fleet in %j", (prefix) => {
  it("reads only tracked files, with the content and mode of their commit", async () => {
    const { write, commit, file, real, repository } = createRepository(prefix);
    write({ ".gitattributes": "*.sh text\n", "stacks/wiki/[a] b.sh": "run\r\n", "stacks/wiki2/other": "" });
    chmodSync(file("stacks/wiki/[a] b.sh"), 0o755);
    commit();
    write({ "stacks/wiki/.env": "KEY=decrypted", "stacks/wiki/tls.key": "ignored" });

    for (const files of [await repository.at("HEAD"), await repository.workingTree()]) {
      expect(files.paths.filter((path) => path.includes("/files/"))).toEqual([
        `${LISTED}[a] b.sh`,
        `${LISTED}compose.yaml`,
      ]);
      expect(files.read(`${LISTED}[a] b.sh`)).toMatchObject({ size: 4, isExecutable: true });
      expect(files.repository.listTracked()).toContain("stacks/wiki2/other");
    }
    expect((await repository.status()).dirty).toEqual([]);

    write({ "stacks/wiki/[a] b.sh": null, [COMPOSE]: compose(2) });
    expect((await repository.status()).dirty).toEqual(["stacks/wiki/[a] b.sh", COMPOSE].map(real));
  });

  it("counts a commit exactly if it changes what is referenced at that time", async () => {
    const { commit, manifest, first, repository, history, git } = createRepository(prefix);
    const steps = [
      [true, { [COMPOSE]: compose(2) }],
      [false, { "next/compose.yaml": compose(3), "stacks/wiki.md": "" }],
      [true, manifest("/next, ship: [compose.yaml]")],
      [false, { [COMPOSE]: compose(4), "next/README.md": "" }],
      [true, { "next/compose.yaml": compose(5) }],
      [true, manifest("/stacks/wiki")],
      [false, { "next/compose.yaml": compose(6) }],
      [true, { "stacks/wiki/new": "" }],
    ] as const;
    const commits = steps.map(([counts, edits]) => ({ counts, id: commit(edits) }));
    expect((await repository.workingTree()).counters.generation).toBe(6);

    const counted = [first];
    for (const { counts, id } of commits) {
      expect((await repository.lineage(id, counted[0])).same).toBe(!counts);
      if (counts) counted.unshift(id);
      const { generation, versions } = (await repository.at(id)).counters;
      expect([generation, versions.get("web")]).toEqual([counted.length, counted.length]);
      expect(await history.newestChange(DESIRED_DIRECTORIES, id)).toBe(counted[0]);
      expect(await history.newestChange(["host-roles/web.yaml", "host-roles/web/files/"], id)).toBe(counted[0]);
    }
    expect(await history.changes(first, "HEAD", 99)).toEqual(counted.slice(0, -1));
    expect(await history.changes(first, "HEAD", 2)).toEqual(counted.slice(0, 2));
    expect(await history.changedPaths("HEAD^", "HEAD")).toContain(`${LISTED}new`);

    git("switch", "--quiet", "--detach", "HEAD^");
    expect((await repository.status()).behind).toBe(commits.at(-2).id);
  });

  it("the advised commit has exactly the referenced changes, whether or not they are staged", async () => {
    const { commit, write, git, root, repository } = createRepository(prefix);
    const gone = ["stacks/wiki/deleted", "stacks/wiki/removed", "stacks/wiki/untracked"];
    commit(Object.fromEntries([...gone, "stacks/sops.env"].map((path) => [path, "old"])));
    write({ [COMPOSE]: compose(2), [gone[0]]: null, "stacks/sops.env": "KEY=decrypted" });
    git("rm", gone[1]);
    git("rm", "--cached", gone[2]);

    execSync(`${commitCommand(await repository.status())} -m change`, { cwd: root });
    expect(git("diff", "--name-only", "HEAD^", "HEAD").trim().split("\n")).toEqual([COMPOSE, ...gone]);
  });

  it("gets no private key beside its stacks", async () => {
    const { root, file } = createRepository(prefix);
    await expect(ageCipher({ root, environment: {} }).generateKey(file("key"))).rejects.toThrow("is in the repository");
  });

  it("reverts each file in its own place, and the printed commands commit no decrypted file", async () => {
    const { commit, write, revert, git, real } = createRepository(prefix);
    const added = `${prefix}${LISTED}db.env`;
    const good = commit({ "stacks/wiki/conf/old": "old", [added]: "A=1\n", "stacks/sops.env": "KEY=ENC" });
    const edits = { [COMPOSE]: compose(2), "stacks/wiki/conf/old": null, [added]: null, "stacks/wiki/new": "" };
    const bad = commit(edits);
    write({ "stacks/wiki/.env": "KEY=decrypted", "stacks/sops.env": "KEY=decrypted" });

    expect(await revert(bad)).toEqual(Object.keys(edits).map(real));
    expect(git("diff", "--stat", good, "HEAD")).toBe("");
  });
});

it("refuses links, submodules and filtered files, and reads nothing through a linked directory", async () => {
  const { commit, write, file, first, git, repository } = createRepository();
  symlinkSync("../../.gitignore", file("stacks/wiki/link"));
  commit({ "stacks/wiki/conf/a": "", "stacks/wiki/big": "" });
  git("update-index", "--add", "--cacheinfo", `160000,${first},stacks/wiki/module`);
  git("commit", "--quiet", "--message=module");
  const namesOf = ({ refused }) => refused.map(({ path }) => path.replace("../stacks/wiki/", ""));
  expect(namesOf(await repository.at("HEAD"))).toEqual(["link", "module"]);

  const outside = join(temporaryDirectory(), "conf");
  renameSync(file("stacks/wiki/conf"), outside);
  symlinkSync(outside, file("stacks/wiki/conf"));
  write({ "stacks/.gitattributes": "big filter=crypt\n" });
  const tree = await repository.workingTree();
  expect(namesOf(tree)).toEqual(["big", "conf/a", "link", "module"]);
  expect(tree.paths.filter((path) => path.startsWith(LISTED))).toEqual([`${LISTED}compose.yaml`]);
});

it.each([
  [null, "/stacks/wiki"],
  ["/stacks/wiki", null],
  ["/stacks/wiki", "/next"],
  ["/next, ship: [compose.yaml]", "/next"],
])("the revert of a change of source from %s to %s touches no stack", async (from, to) => {
  const { commit, manifest, revert, git } = createRepository();
  const good = commit({ ...manifest(from), "next/compose.yaml": compose(2), "next/more": "" });
  await revert(commit(manifest(to)));
  expect(git("diff", "--stat", good)).toBe("");
});

it.each(["HEAD^", "role:web"])(
  "the revert of %s does not downgrade the role that has its former source",
  async (what) => {
    const { commit, manifest, revert, git } = createRepository();
    commit(manifest("/stacks/wiki", "staging"));
    commit({ ...manifest("/live"), "live/compose.yaml": compose(1) });
    commit({ [COMPOSE]: compose(2) });
    await expect(revert(what)).rejects.toThrow("but staging ships another one now");
    expect(git("status", "--porcelain")).toBe("");
  },
);

it("the revert of a move takes the files back", async () => {
  const { commit, manifest, revert, git, first } = createRepository();
  const copied = commit({ ...manifest("wiki"), [COMPOSE]: null, [`infra/${LISTED}compose.yaml`]: compose(1) });
  await revert(copied);
  expect(git("diff", "--stat", first, "HEAD")).toBe("");
  await revert("HEAD");
  expect(git("diff", "--name-status", copied, "HEAD")).toBe(`A\t${COMPOSE}\n`);
});

it("the revert of a release keeps an earlier move of its stack, which no log has", async () => {
  const fleet = createRepository();
  const copy = `infra/${LISTED}compose.yaml`;
  const target = fleet.commit({ ...fleet.manifest("wiki"), [COMPOSE]: null, [copy]: compose(1) });
  fleet.commit({ ...fleet.manifest("/stacks/wiki"), [COMPOSE]: compose(1), [copy]: null });
  const releases = [fleet.commit({ [COMPOSE]: compose(2) })];

  const now = await fleet.repository.workingTree();
  const { writes } = await withReleasesUndone(fleet, now, { writes: [] }, [{ unit: "role:web", target, releases }]);
  const written = writes.map(({ path, text }) => [realPathOf(now, path), Buffer.from(text).toString()]);
  expect(written).toEqual([[fleet.real(COMPOSE), compose(1)]]);
});

it("the revert of one role increments the written version of another that shares the file", async () => {
  const { commit, manifest, revert } = createRepository("", "");
  commit(manifest("/stacks/wiki", "staging"));
  commit({ [COMPOSE]: compose(2) });
  expect((await revert("role:web")).sort()).toEqual([
    "host-roles/staging.yaml",
    "host-roles/web.yaml",
    "roster/fleet.yaml",
    COMPOSE,
  ]);
});

it("a revert neither replaces an untracked file nor writes through a link", async () => {
  const { commit, write, revert, file } = createRepository();
  commit({ "stacks/wiki/conf/app.ini": "old" });
  const bad = commit({ "stacks/wiki/conf/app.ini": null, ".gitignore": "conf/\n" });
  write({ "stacks/wiki/conf/app.ini": "decrypted" });
  await expect(revert(bad)).rejects.toThrow("../stacks/wiki/conf/app.ini has content that is not committed");
  expect(readFileSync(file("stacks/wiki/conf/app.ini"), "utf8")).toBe("decrypted");

  const outside = temporaryDirectory();
  renameSync(file("stacks/wiki/conf"), file("conf"));
  symlinkSync(outside, file("stacks/wiki/conf"));
  await expect(revert(bad)).rejects.toThrow("../stacks/wiki/conf is not a directory");
  expect(existsSync(join(outside, "app.ini"))).toBe(false);
});

it("a revert on a branch commits the real path", async () => {
  const fleet = createRepository();
  const head = fleet.commit({ [COMPOSE]: compose(2) });
  const remote = temporaryDirectory();
  fleet.git("init", "--quiet", "--bare", remote);
  fleet.git("remote", "add", "origin", remote);
  const editor = branchEditor(fleet.root, fleet.repository, clock)({ name: "undo", head }, null, () => [], "undo\n");

  await runRevert({ ...fleet, editor }, { what: head, generation: null });
  expect(fleet.git("diff", "--stat", fleet.first, "origin/undo")).toBe("");
});

it("edited workflows lose their path filters with the first reference, and doctor asks for that", async () => {
  const fleet = createRepository();
  const options = { version: "0.8.0", named: null, released: `a/b@${"0".repeat(40)}`, write: null, rehearses: true };
  const generate = async (present) => (await runWorkflows(fleet, { ...options, present })).document.files;
  const edit = ({ file, text }) => ({ file, text: `${text}# Edited\n` });
  fleet.write(fleet.manifest(null));
  const before = (await generate([])).map(edit);
  expect(pathFilterFindings(before)).toHaveLength(2);

  fleet.write(fleet.manifest("/stacks/wiki"));
  const after = await generate(before);
  expect(after).toMatchObject((await generate([])).map(edit));
  expect(pathFilterFindings(after)).toEqual([]);
});
