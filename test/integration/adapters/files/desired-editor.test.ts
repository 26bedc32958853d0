import { execFile } from "node:child_process";
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { runGenerationBump } from "../../../../src/features/roster/generation.ts";
import { runNodeAdd, runNodeRemove, runNodeSet } from "../../../../src/features/roster/nodes/node-edit.ts";
import { runValidate } from "../../../../src/workspace/validate.ts";
import { gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { FLEET, node, role } from "../../../support/desired/text-files.ts";
import { typescriptArguments } from "../../../support/loader/typescript-process.ts";
import { existing, needs } from "../../../support/needs.ts";

const FILES = { "roster/fleet.yaml": `# fleet\n${FLEET}`, "roster/nodes/a.yaml": node("a") };

function fleet() {
  const repository = gitFleet();
  repository.commit(FILES);
  const read = (path: string) => readFileSync(join(repository.root, path), "utf8");
  return { ...repository, read, everything: () => readdirSync(repository.root, { recursive: true, encoding: "utf8" }) };
}

const bumping = (root: string, editor = desiredEditor(root)) => ({ editor, repository: gitRepository(root) });

/** Finds the temporary files of an edit, which must be gone once it has finished. */
const leftovers = (names: readonly string[]) => names.filter((name) => /rollcall-(staged|edit)/.test(name));

describe("editing fleet files in a working tree", () => {
  it("node add, set and remove each increment the generation", async () => {
    const { root, read, everything } = fleet();
    const editor = desiredEditor(root);
    const added = await runNodeAdd(bumping(root, editor), {
      name: "b",
      words: ["class=server", "address=b.example.org"],
      generation: 42,
    });
    expect(added).toMatchObject({
      exitCode: 0,
      document: { ok: true, generation: 43, changed: ["roster/fleet.yaml", "roster/nodes/b.yaml"] },
    });
    expect(read("roster/nodes/b.yaml")).toBe("name: b\nclass: server\naddress: b.example.org\n");
    await runNodeSet(editor, { name: "b", words: ["jump=a"], generation: 43 });
    expect(await runNodeRemove(editor, { name: "a", generation: 44 })).toMatchObject({
      exitCode: 1,
      document: { ok: false, diagnostics: [{ code: "node-in-use" }] },
    });
    expect(await runNodeRemove(editor, { name: "b", generation: 44 })).toMatchObject({ exitCode: 0 });
    expect(existsSync(join(root, "roster/nodes/b.yaml"))).toBe(false);
    expect(await runGenerationBump(bumping(root, editor), { generation: 45, above: null })).toMatchObject({
      exitCode: 0,
    });
    // The first edit adds the fleet id, and later edits keep it.
    const identity = /^# fleet\nversion: 3\nfleet: \{ id: "?[0-9a-f]{32}"? \}\ngeneration: 46\n$/;
    expect(read("roster/fleet.yaml")).toMatch(identity);
    expect(leftovers(everything())).toEqual([]);
  });

  it("generation bump increments the generation and a hand-edited role's version only once", async () => {
    const { root, read, write, commit } = fleet();
    commit({ "host-roles/r.yaml": role("r", "# kept\n"), "host-roles/s.yaml": role("s", "") });
    write({ "host-roles/r.yaml": role("r", "# kept\nrequires: [s]\n") });
    for (const generation of [43, 43]) {
      expect(await runGenerationBump(bumping(root), { generation: null, above: null })).toMatchObject({
        document: { generation },
      });
      expect(read("host-roles/r.yaml")).toBe(role("r", "# kept\nrequires: [s]\n").replace("version: 1", "version: 2"));
      expect(read("host-roles/s.yaml")).toBe(role("s", ""));
    }
    expect(
      await runValidate({ repository: gitRepository(root), signatures: parcelVerifier }, { base: null }),
    ).toMatchObject({
      exitCode: 0,
    });
  });

  it("no file is touched when nothing changes or the expected generation is stale", async () => {
    const { root, git } = fleet();
    const before = statSync(join(root, "roster/fleet.yaml")).mtimeMs;
    const same = await runNodeSet(desiredEditor(root), { name: "a", words: ["class=server"], generation: 42 });
    expect(same).toMatchObject({ exitCode: 0, document: { ok: true, generation: 42, changed: [] } });
    const stale = await runNodeSet(desiredEditor(root), { name: "a", words: ["class=x"], generation: 41 });
    expect(stale).toMatchObject({ exitCode: 2, document: { diagnostics: [{ code: "stale-generation" }] } });
    expect(await runNodeSet(desiredEditor(root), { name: "a", words: ["colour=red"], generation: 42 })).toMatchObject({
      exitCode: 64,
    });
    expect(statSync(join(root, "roster/fleet.yaml")).mtimeMs).toBe(before);
    expect(git("status", "--porcelain")).toBe("");
  });

  it("file permissions are kept, and a symlink's target is written instead of the link", async () => {
    const { root, read } = fleet();
    const path = join(root, "roster/nodes/a.yaml");
    chmodSync(path, 0o600);
    writeFileSync(join(root, "roster/real.txt"), read("roster/fleet.yaml"));
    rmSync(join(root, "roster/fleet.yaml"));
    symlinkSync("real.txt", join(root, "roster/fleet.yaml"));
    await runNodeSet(desiredEditor(root), { name: "a", words: ["class=desktop"], generation: 42 });
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(lstatSync(join(root, "roster/fleet.yaml")).isSymbolicLink()).toBe(true);
    expect(read("roster/real.txt")).toContain("generation: 43");
  });

  it("an edit that fails midway restores all files", async () => {
    const { root, read, everything } = fleet();
    let operations = 0;
    const editor = desiredEditor(root, {
      beforeOperation: () => {
        if (operations++ === 1) throw new Error("the disk is gone");
      },
    });
    await expect(runNodeSet(editor, { name: "a", words: ["class=x"], generation: 42 })).rejects.toThrow(
      "the disk is gone",
    );
    expect(read("roster/fleet.yaml")).toBe(FILES["roster/fleet.yaml"]);
    expect(read("roster/nodes/a.yaml")).toBe(FILES["roster/nodes/a.yaml"]);
    expect(leftovers(everything())).toEqual([]);
    expect(await runNodeSet(desiredEditor(root), { name: "a", words: ["class=x"], generation: 42 })).toMatchObject({
      exitCode: 0,
    });
  });

  it("generation bump works in a directory without git", async () => {
    const root = temporaryDirectory();
    expect(await runGenerationBump(bumping(root), { generation: null, above: null })).toMatchObject({
      exitCode: 1,
    });
    expect(readdirSync(root)).toEqual([]);
    mkdirSync(join(root, "roster"));
    writeFileSync(join(root, "roster/fleet.yaml"), FLEET);
    expect(await runGenerationBump(bumping(root), { generation: null, above: null })).toMatchObject({
      exitCode: 0,
    });
    expect(readdirSync(root, { recursive: true })).toEqual(["roster", "roster/fleet.yaml"]);
  });
});

describe("concurrent node set calls with the same expected generation", () => {
  it("exactly one succeeds, and the others exit 2 without writing", async () => {
    const { root, read, everything } = fleet();
    const answers = await Promise.all(
      Array.from({ length: 10 }, (_, index) =>
        runNodeSet(desiredEditor(root), { name: "a", words: [`vars.writer=w${index}`], generation: 42 }),
      ),
    );
    expect(answers.filter(({ exitCode }) => exitCode === 0)).toHaveLength(1);
    expect(answers.filter(({ exitCode }) => exitCode === 2)).toHaveLength(9);
    const winner = answers.findIndex(({ exitCode }) => exitCode === 0);
    expect(read("roster/nodes/a.yaml")).toBe(`${node("a")}vars: { writer: w${winner} }\n`);
    expect(read("roster/fleet.yaml")).toContain("generation: 43");
    expect(leftovers(everything())).toEqual([]);
  });
});

describe("node set in separate processes", () => {
  const script = typescriptArguments(new URL("editor-child.ts", import.meta.url));
  const child = (...words: string[]) =>
    new Promise<number | string>((resolve) => {
      execFile(process.execPath, [...script, ...words], (error) =>
        resolve(error?.signal ?? (error?.code as number) ?? 0),
      );
    });

  // fleet-state/2.generation-concurrent
  it("exactly one of three commands that expect the same generation succeeds", async () => {
    const { root, read } = fleet();
    const codes = await Promise.all(
      Array.from({ length: 3 }, (_, index) => child(root, "42", `vars.writer=w${index}`)),
    );
    expect([...codes].sort()).toEqual([0, 2, 2]);
    expect(read("roster/fleet.yaml")).toContain("generation: 43");
  });

  it.each([0, 1])(
    "a kill before write %i never leaves the edit without its generation bump, and a retry works",
    async (at) => {
      const { root, read, everything, git } = fleet();
      expect(await child(root, "42", "class=desktop", String(at))).toBe("SIGKILL");
      const generation = at === 0 ? 42 : 43;
      expect(read("roster/fleet.yaml")).toContain(`generation: ${generation}`);
      expect(read("roster/nodes/a.yaml")).toBe(FILES["roster/nodes/a.yaml"]);
      expect(leftovers(everything()).length).toBeGreaterThan(0);
      const next = await runNodeSet(desiredEditor(root), { name: "a", words: ["class=desktop"], generation });
      expect(next).toMatchObject({ exitCode: 0, document: { generation: generation + 1 } });
      expect(read("roster/nodes/a.yaml")).toContain("class: desktop");
      expect(leftovers(everything())).toEqual([]);
      expect(git("status", "--porcelain")).toBe(" M roster/fleet.yaml\n M roster/nodes/a.yaml\n");
    },
    60_000,
  );

  it("exactly one of several takes over the edit lock of a killed process", async () => {
    const { root, read } = fleet();
    await child(root, "42", "class=desktop", "0");
    const answers = await Promise.all(
      Array.from({ length: 5 }, (_, index) =>
        runNodeSet(desiredEditor(root), { name: "a", words: [`vars.writer=w${index}`], generation: 42 }),
      ),
    );
    expect(answers.map(({ exitCode }) => exitCode).sort()).toEqual([0, 2, 2, 2, 2]);
    expect(read("roster/fleet.yaml")).toContain("generation: 43");
  });
});

describe("the working tree's edit lock", () => {
  const place = (root: string) => join(root, ".git/rollcall-edit.lock");
  const hold = (root: string, holder: object) => writeFileSync(place(root), JSON.stringify(holder));
  const bump = (root: string) =>
    runGenerationBump(bumping(root, desiredEditor(root, { patience: 30 })), { generation: null, above: null });

  it("blocks an edit while its process is running", async () => {
    const { root } = fleet();
    hold(root, { pid: process.pid, host: hostname(), began: null, token: "x" });
    expect(await bump(root)).toMatchObject({
      exitCode: 2,
      document: {
        error: {
          code: "busy",
          message: expect.stringContaining(`process ${process.pid}`),
          hint: expect.stringContaining(place(root)),
        },
      },
    });
  });

  it("blocks an edit when it is held from another machine", async () => {
    const { root } = fleet();
    hold(root, { pid: 1, host: "elsewhere.example.org", began: null, token: "x" });
    expect(await bump(root)).toMatchObject({ exitCode: 2, document: { error: { code: "busy" } } });
  });

  describe("on Linux", () => {
    needs(existing("/proc/self/stat"));

    it("is taken over when its PID now belongs to another process", async () => {
      const { root } = fleet();
      hold(root, { pid: process.pid, host: hostname(), began: "another boot/1", token: "x" });
      expect(await bump(root)).toMatchObject({ exitCode: 0 });
      expect(existsSync(place(root))).toBe(false);
    });
  });
});
