import { execFileSync } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";
import { gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { countGit } from "./count-git.ts";

const text = (files: DesiredFiles | undefined, path: string) => {
  const bytes = files?.read(path)?.bytes();
  return bytes === undefined ? undefined : Buffer.from(bytes).toString("latin1");
};

describe("reading fleet files from git", () => {
  it("gives the same paths and bytes for the working tree and the commit made from it", async () => {
    const fleet = gitFleet();
    const bytes = Uint8Array.from({ length: 256 }, (_, index) => index);
    fleet.commit({
      "roster/fleet.yaml": "version: 3\n",
      "roster/nodes/ä b'\"\n.yaml": "odd\n",
      "host-roles/a/files/bin": bytes,
      "host-roles/a/files/empty": "",
      "host-roles/a/files/-dash": "x",
      "parcels/x/parcel.yaml": "y",
      "README.md": "not desired",
      "roster.yaml": "not desired",
    });
    const repository = gitRepository(fleet.root);
    const [tree, commit] = [await repository.workingTree(), await repository.at("HEAD")];
    expect(commit?.paths).toEqual(tree.paths);
    expect(tree.paths).toHaveLength(6);
    for (const path of tree.paths) {
      expect(commit?.read(path)?.sha256, path).toBe(tree.read(path)?.sha256);
      expect(commit?.read(path)?.size, path).toBe(tree.read(path)?.size);
      expect(text(commit, path), path).toBe(text(tree, path));
    }
    expect(text(commit, "host-roles/a/files/bin")).toBe(Buffer.from(bytes).toString("latin1"));
    expect(commit?.read("README.md")).toBeUndefined();
  });

  it("uses paths relative to the fleet directory when it is not the repository root", async () => {
    const fleet = gitFleet("fleets/one");
    fleet.commit({ "roster/fleet.yaml": "a" });
    fleet.write({ "roster/nodes/a.yaml": "new" });
    const repository = gitRepository(fleet.root);
    expect((await repository.at("HEAD"))?.paths).toEqual(["roster/fleet.yaml"]);
    expect((await repository.status()).dirty).toEqual(["roster/nodes/a.yaml"]);
  });

  it("follows symlinks to other fleet files, and refuses all other symlinks", async () => {
    const fleet = gitFleet();
    fleet.write({ "host-roles/a/files/real": "x", "host-roles/b/files/y": "y", secret: "s" });
    const link = (target: string, path: string) => symlinkSync(target, join(fleet.root, path));
    link("real", "host-roles/a/files/near");
    link("near", "host-roles/a/files/chain");
    link("../../a/files/real", "host-roles/b/files/far");
    link("../../../secret", "host-roles/b/files/out");
    link("/etc/hostname", "host-roles/b/files/absolute");
    link("../../a", "host-roles/b/files/folder");
    link("loop", "host-roles/b/files/loop");
    link("nothing", "host-roles/b/files/dangling");
    fleet.commit();
    for (const files of [await gitRepository(fleet.root).workingTree(), await gitRepository(fleet.root).at("HEAD")]) {
      expect(files?.refused?.map(({ path }) => path.slice("host-roles/b/files/".length))).toEqual([
        "absolute",
        "dangling",
        "folder",
        "loop",
        "out",
      ]);
      for (const path of ["a/files/near", "a/files/chain", "b/files/far"])
        expect(text(files, `host-roles/${path}`)).toBe("x");
      expect(files?.read("host-roles/b/files/out")).toBeUndefined();
    }
  });

  it("refuses a submodule", async () => {
    const fleet = gitFleet();
    const commit = fleet.commit({ "roster/fleet.yaml": "a" });
    fleet.git("update-index", "--add", "--cacheinfo", `160000,${commit},host-roles/a`);
    fleet.git("commit", "--quiet", "--message", "a submodule");
    const files = await gitRepository(fleet.root).at("HEAD");
    expect(files?.refused).toEqual([{ path: "host-roles/a", reason: "is a submodule" }]);
  });

  it("returns nothing for an empty directory, an empty commit or an invalid ref", async () => {
    const empty = temporaryDirectory();
    expect((await gitRepository(empty).workingTree()).paths).toEqual([]);
    expect(await gitRepository(empty).at("HEAD")).toBeUndefined();
    const fleet = gitFleet();
    expect(await gitRepository(fleet.root).at("HEAD")).toBeUndefined();
    fleet.commit();
    expect((await gitRepository(fleet.root).at("HEAD"))?.paths).toEqual([]);
    for (const name of ["nope", "", "-h", "--all", "HEAD:roster"])
      expect(await gitRepository(fleet.root).at(name)).toBeUndefined();
  });

  it("starts one git process for a commit of any size, and one for the working tree", async () => {
    const fleet = gitFleet();
    const many = Object.fromEntries(
      Array.from({ length: 300 }, (_, index) => [`roster/nodes/n${index}.yaml`, `name: n${index}\n`]),
    );
    fleet.commit({ ...many, "host-roles/a/files/large": new Uint8Array(3_000_000).fill(7) });
    const repository = gitRepository(fleet.root);
    const processes = await countGit(async () => {
      const files = await repository.at("HEAD");
      for (const path of files?.paths ?? []) files?.read(path)?.bytes();
    });
    expect(processes).toEqual(["cat-file"]);
    expect(await countGit(async () => void (await repository.workingTree()))).toEqual(["ls-files"]);
  });

  it("loads a file above 4 MiB on demand", async () => {
    const fleet = gitFleet();
    const large = new Uint8Array(5_000_000).map((_, index) => index % 251);
    fleet.commit({ "host-roles/a/files/large": large });
    const files = await gitRepository(fleet.root).at("HEAD");
    const content = files?.read("host-roles/a/files/large");
    expect(content?.size).toBe(5_000_000);
    expect(Buffer.from(content?.bytes() ?? []).equals(Buffer.from(large))).toBe(true);
  });
});

describe("gitRepository.status", () => {
  it("reports git: false outside a repository", async () => {
    const repositoryStatus = await gitRepository(temporaryDirectory()).status();
    expect(repositoryStatus).toEqual({
      git: false,
      head: null,
      dirty: [],
      mainBranch: null,
      merged: false,
      behind: null,
      unpushed: false,
    });
  });

  it("reports head, dirty files and merged before the first commit, after it and on a branch", async () => {
    const fleet = gitFleet();
    const repository = gitRepository(fleet.root);
    fleet.write({ "roster/fleet.yaml": "a", "elsewhere.txt": "b" });
    expect(await repository.status()).toEqual({
      git: true,
      head: null,
      dirty: ["roster/fleet.yaml"],
      listUnstaged: expect.any(Function),
      mainBranch: null,
      merged: false,
      behind: null,
      unpushed: false,
      byHand: { isOnMain: false },
    });
    const first = fleet.commit();
    expect(await repository.status()).toEqual({
      git: true,
      head: first,
      dirty: [],
      listUnstaged: expect.any(Function),
      mainBranch: "main",
      merged: true,
      behind: null,
      unpushed: false,
      byHand: { isOnMain: true },
    });
    fleet.git("switch", "--quiet", "--create", "work");
    expect((await repository.status()).merged).toBe(true);
    const second = fleet.commit({ "roster/fleet.yaml": "b" });
    expect(await repository.status()).toMatchObject({ head: second, mainBranch: "main", merged: false });
    expect((await repository.status()).byHand).toEqual({ isOnMain: false });
    fleet.git("switch", "--quiet", "--detach", first);
    expect(await repository.status()).toMatchObject({ head: first, merged: true });
  });

  it("lists changed, deleted, renamed and untracked fleet files, including unusual names", async () => {
    const fleet = gitFleet();
    fleet.commit({ "roster/a": "1", "roster/b": "2", "roster/c c": "3", "parcels/p": "4", "README.md": "5" });
    fleet.git("mv", "roster/a", "roster/ä");
    fleet.write({ "roster/b": "changed", "parcels/p": null, 'host-roles/"q"': "new", "README.md": "changed" });
    fleet.git("rm", "--quiet", "--cached", "roster/c c");
    const dirty = ['host-roles/"q"', "parcels/p", "roster/a", "roster/b", "roster/ä"];
    expect((await gitRepository(fleet.root).status()).dirty).toEqual(dirty);
  });

  it("works in a linked worktree", async () => {
    const fleet = gitFleet();
    const head = fleet.commit({ "roster/a": "1" });
    const linked = temporaryDirectory();
    fleet.git("worktree", "add", "--quiet", "--detach", linked);
    writeFileSync(`${linked}/roster/a`, "2");
    expect(await gitRepository(linked).status()).toMatchObject({ head, merged: true, dirty: ["roster/a"] });
  });

  it("skips ignored files, but lists changed files marked assume-unchanged or skip-worktree", async () => {
    const fleet = gitFleet();
    fleet.commit({ "roster/a": "1", "roster/b": "2", ".gitignore": "*.conf\n" });
    fleet.git("update-index", "--assume-unchanged", "roster/a");
    fleet.git("update-index", "--skip-worktree", "roster/b");
    fleet.write({ "roster/a": "x", "roster/b": "y", "host-roles/web/files/s.conf": "z" });
    expect(fleet.git("status", "--porcelain")).toBe("");
    const dirty = ["roster/a", "roster/b"];
    expect((await gitRepository(fleet.root).status()).dirty).toEqual(dirty);
  });

  it("reports behind only when main has newer changes to fleet files", async () => {
    const fleet = gitFleet();
    const first = fleet.commit({ "roster/a": "1" });
    fleet.commit({ "README.md": "2" });
    fleet.git("switch", "--quiet", "--detach", first);
    expect(await gitRepository(fleet.root).status()).toMatchObject({ merged: true, behind: null });
    fleet.git("switch", "--quiet", "main");
    fleet.commit({ "roster/a": "3" });
    fleet.git("switch", "--quiet", "--detach", first);
    expect(await gitRepository(fleet.root).status()).toMatchObject({ merged: true, behind: first });
  });

  it("counts a commit as merged only if the remote's main has it", async () => {
    const upstream = gitFleet();
    upstream.commit({ "roster/fleet.yaml": "a" });
    const fleet = gitFleet();
    fleet.git("remote", "add", "origin", upstream.root);
    const local = fleet.commit({ "roster/fleet.yaml": "b" });
    expect(await gitRepository(fleet.root).status()).toMatchObject({ head: local, mainBranch: null, merged: false });
    fleet.git("fetch", "--quiet", "origin");
    expect(await gitRepository(fleet.root).status()).toMatchObject({ mainBranch: "origin/main", merged: false });
    fleet.git("reset", "--quiet", "--hard", "origin/main");
    expect(await gitRepository(fleet.root).status()).toMatchObject({ mainBranch: "origin/main", merged: true });
  });

  it("reports unpushed only when the local main is strictly ahead of the remote", async () => {
    const upstream = gitFleet();
    upstream.commit({ "roster/fleet.yaml": "a" });
    const fleet = gitFleet();
    fleet.git("remote", "add", "origin", upstream.root);
    fleet.git("fetch", "--quiet", "origin");
    fleet.git("reset", "--quiet", "--hard", "origin/main");
    const unpushed = async () => (await gitRepository(fleet.root).status()).unpushed;
    expect(await unpushed()).toBe(false);
    fleet.commit({ "roster/fleet.yaml": "b" });
    expect(await unpushed()).toBe(true);
    fleet.git("switch", "--quiet", "--create", "work");
    expect(await unpushed()).toBe(false);
    fleet.git("switch", "--quiet", "main");
    upstream.commit({ "README.md": "c" });
    fleet.git("fetch", "--quiet", "origin");
    expect(await unpushed()).toBe(false);
  });

  it("uses the remote's default branch even if it is not named main", async () => {
    const upstream = gitFleet();
    upstream.commit({ "roster/fleet.yaml": "a" });
    upstream.git("branch", "--move", "trunk");
    const clone = temporaryDirectory();
    upstream.git("clone", "--quiet", upstream.root, clone);
    expect(await gitRepository(clone).status()).toMatchObject({ mainBranch: "origin/trunk", merged: true });
  });

  it("main() reaches the remote with the caller's GIT_CONFIG variables", async () => {
    const [fleet, upstream] = [gitFleet(), gitFleet()];
    const commit = upstream.commit({ "roster/fleet.yaml": "version: 3\n" });
    fleet.git("remote", "add", "origin", "short:");
    const settings = { GIT_CONFIG_KEY_0: `url.${upstream.root}.insteadOf`, GIT_CONFIG_VALUE_0: "short:" };
    const programs = { GIT_ASKPASS: "true", SSH_ASKPASS: "true", GIT_SSH_COMMAND: "false", GIT_PROXY_COMMAND: "false" };
    const given = { ...settings, ...programs, GIT_CONFIG_COUNT: "1", GIT_CONFIG_GLOBAL: "/dev/null" };
    for (const [name, value] of Object.entries(given)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await gitRepository(fleet.root).main()).toEqual({ branch: "origin/main", commit });
  });

  it.each([
    { GIT_CONFIG_COUNT: "1", GIT_CONFIG_KEY_0: "http.sslCAInfo", GIT_CONFIG_VALUE_0: "/dev/null" },
    { GIT_CONFIG_COUNT: "1", GIT_CONFIG_KEY_0: "gpg.ssh.allowedSignersFile", GIT_CONFIG_VALUE_0: "/dev/null" },
    { GIT_CONFIG_COUNT: "1", GIT_CONFIG_KEY_0: "credential.helper", GIT_CONFIG_VALUE_0: "cache" },
    { GIT_CONFIG_PARAMETERS: "'http.proxy'=''" },
    { GIT_CONFIG_SYSTEM: "/dev/null", GIT_SSH: "false", GIT_EDITOR: "true", PAGER: "cat" },
  ])("main() neither refuses nor warns about the caller's %j", async (given) => {
    const [fleet, upstream] = [gitFleet(), gitFleet()];
    const commit = upstream.commit({ "roster/fleet.yaml": "version: 3\n" });
    fleet.git("remote", "add", "origin", upstream.root);
    for (const [name, value] of Object.entries(given)) vi.stubEnv(name, value);
    const warnings = vi.spyOn(process, "emitWarning");
    onTestFinished(() => {
      vi.unstubAllEnvs();
      warnings.mockRestore();
    });

    expect(await gitRepository(fleet.root).main()).toEqual({ branch: "origin/main", commit });
    expect(warnings).not.toHaveBeenCalled();
  });

  it("the askpass script of VS Code gets its variables through both filters, and no other variable does", () => {
    const script = `import { isolateEnvironment } from "./src/adapters/system/environment.ts";
import { gitProcessEnvironment } from "./src/adapters/git/git-environment.ts";
isolateEnvironment();
console.log(Object.keys(gitProcessEnvironment()).filter((name) => name.startsWith("VSCODE")).join());`;
    const words = ["--import", "./test/support/loader/register.mjs", "--input-type=module", "-e", script];
    const env = { ...process.env, VSCODE_GIT_IPC_HANDLE: "/run/socket", VSCODE_TOKEN: "secret" };
    expect(execFileSync(process.execPath, words, { env, encoding: "utf8" }).trim()).toMatch(/^(VSCODE_GIT_\w+,?)+$/);
  });

  it("ignores GIT_DIR and GIT_INDEX_FILE inherited from a git hook", async () => {
    const fleet = gitFleet();
    const other = gitFleet();
    const head = fleet.commit({ "roster/fleet.yaml": "a" });
    other.commit({ "roster/fleet.yaml": "b" });
    const before = { GIT_DIR: process.env.GIT_DIR, GIT_INDEX_FILE: process.env.GIT_INDEX_FILE };
    Object.assign(process.env, { GIT_DIR: join(other.root, ".git"), GIT_INDEX_FILE: join(other.root, ".git/index") });
    try {
      const repository = gitRepository(fleet.root);
      expect(await repository.status()).toMatchObject({ head, dirty: [] });
      expect(text(await repository.at("HEAD"), "roster/fleet.yaml")).toBe("a");
    } finally {
      for (const [name, value] of Object.entries(before)) {
        if (value === undefined) delete process.env[name];
        else process.env[name] = value;
      }
    }
  });
});
