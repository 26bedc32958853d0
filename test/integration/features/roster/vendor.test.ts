import { chmodSync, existsSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, truncateSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { workingTreeFiles } from "../../../../src/adapters/files/desired-files.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { gitSourceReader } from "../../../../src/features/roster/adapters/read-source.ts";
import { shippedLibrary } from "../../../../src/features/roster/vendor/library.ts";
import { runVendorAdd, runVendorRemove, runVendorUpdate } from "../../../../src/features/roster/vendor/vendor.ts";
import { ROLE_KIND } from "../../../../src/units/role.ts";
import { gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { FLEET, role, textFiles } from "../../../support/desired/text-files.ts";
import { shown } from "../../../support/workspace/memory-editor.ts";

const GUARD = { generation: null };
const MANIFEST = "host-roles/backup.yaml";
const SCRIPT = "host-roles/backup/files/run";
const TREE = "host-roles/web/files/nginx";
const BACKUP =
  "role: backup\nversion: 17\ndescription: Shared.\nresources:\n  - { type: file, path: /run, source: run }\n";

/** A fleet, and a source whose tag v1 has the role `backup`. */
function setUp(files = {}) {
  const [fleet, source] = [gitFleet(), gitFleet()];
  fleet.write({ "roster/fleet.yaml": `${FLEET}counters: written\n`, "host-roles/host.yaml": role("host") });
  const commit = source.commit({ [MANIFEST]: BACKUP, [SCRIPT]: "one\n", ...files });
  source.git("tag", "-a", "v1", "-m", "v1");
  const tree = () => workingTreeFiles(fleet.root);
  const ports = {
    repository: { workingTree: tree },
    editor: desiredEditor(fleet.root),
    readSource: gitSourceReader(fleet.root),
    library: shippedLibrary("0.4.0", { "host-roles/sshd.yaml": role("sshd") }),
  };
  const contents = async () => {
    const all = await tree();
    return Object.fromEntries(all.paths.map((path) => [path, Buffer.from(all.read(path).bytes()).toString()]));
  };
  return {
    fleet,
    source,
    commit,
    ports,
    contents,
    read: (path: string) => readFileSync(`${fleet.root}/${path}`, "utf8"),
    warnings: async () =>
      loadDesired(await tree())
        .diagnostics.filter(({ code, severity }) => code.startsWith("vendor") || severity === "error")
        .map(({ message }) => message),
    add: async (options = {}) =>
      shown(await runVendorAdd(ports, { source: source.root, roles: ["backup"], ref: "v1", ...options }, GUARD)),
    update: async (names = [], ref?: string) => shown(await runVendorUpdate(ports, { names, ref }, GUARD)),
    async expectRefused(command: () => Promise<{ exitCode: number; text: string }>, cause: string | RegExp) {
      const before = await contents();
      const { exitCode, text } = await command();
      expect(text).toMatch(cause);
      expect([exitCode === 0, await contents()]).toEqual([false, before]);
      return text;
    },
  };
}

it("copies a role with its files, and updates it to another tag", async () => {
  const { source, commit, add, update, read, warnings, fleet } = setUp({ "host-roles/backup/files/old/x": "x" });
  expect(await add()).toMatchObject({ exitCode: 0 });
  expect(parse(read("roster/vendor.yaml")).roles.backup).toEqual({
    source: source.root,
    ref: "v1",
    commit,
    sha256: expect.any(String),
  });
  expect([read(MANIFEST), read(SCRIPT)]).toEqual([BACKUP.replace("17", "1"), "one\n"]);
  source.commit({ [SCRIPT]: "two\n", "host-roles/backup/files/old/x": null });
  source.git("tag", "v2");
  expect(await update()).toMatchObject({ document: { changed: [] }, text: expect.stringContaining("up to date") });
  fleet.write({ "roster/vendor.yaml": `${read("roster/vendor.yaml")}# pinned for the audit\n` });
  expect((await update(["backup"], "v2")).text).toMatch(/updated backup: v1 .* → v2/);
  expect([read(MANIFEST), read(SCRIPT), await warnings()]).toEqual([BACKUP.replace("17", "2"), "two\n", []]);
  expect(read("roster/vendor.yaml")).toContain("# pinned for the audit");
  expect(existsSync(`${fleet.root}/host-roles/backup/files/old`)).toBe(false);
});

it("follows a branch, but stops at a moved tag until its new commit is named", async () => {
  const { source, add, update, read, expectRefused } = setUp();
  await add();
  await add({ roles: [], into: TREE, path: "host-roles/backup/files", ref: undefined });
  const moved = source.commit({ [SCRIPT]: "two\n" });
  source.git("tag", "-f", "v1");
  for (const ref of [undefined, "v1", "refs/tags/v1"])
    await expectRefused(() => update(["backup"], ref), "the tag v1 has moved");
  await expectRefused(() => update(), `--ref ${moved}`);
  await update(["nginx"]);
  await update(["backup"], moved);
  expect([read(`${TREE}/run`), read(SCRIPT)]).toEqual(["two\n", "two\n"]);
});

it("refuses a commit that is on no branch or tag, as that of a fork is", async () => {
  const { source, add, expectRefused } = setUp();
  const foreign = source.commit({ [SCRIPT]: "foreign\n" });
  source.git("update-ref", "refs/pull/1/head", foreign);
  source.git("reset", "-q", "--hard", "v1");
  source.git("config", "uploadpack.allowAnySHA1InWant", "true");
  for (const ref of [foreign, "refs/pull/1/head"]) await expectRefused(() => add({ ref }), "no reachable commit");
});

describe("a local edit", () => {
  it.each([
    ["changed file", { [SCRIPT]: "mine\n" }],
    ["added file", { [`${SCRIPT}2`]: "mine\n" }],
    ["changed manifest", { [MANIFEST]: `${BACKUP}# mine\n` }],
  ])("such as a %s is reported, and stops an update", async (_what, edit) => {
    const { fleet, add, update, warnings, expectRefused, ports, contents } = setUp();
    await add();
    fleet.write(edit);
    expect(await warnings()).toEqual([expect.stringContaining("backup was edited here")]);
    await expectRefused(() => update(), "rollcall vendor remove backup");
    await runVendorRemove(ports, ["backup"], GUARD);
    expect([await warnings(), await contents()]).toEqual([[], expect.objectContaining(edit)]);
  });

  it("is not assumed for converted line endings or a new version, and is discarded by deleting the files", async () => {
    const { fleet, add, update, warnings, read } = setUp();
    await add();
    fleet.write({ [SCRIPT]: "one\r\n", [MANIFEST]: BACKUP.replace("17", "3") });
    expect(await warnings()).toEqual([]);
    fleet.write({ [SCRIPT]: null, [MANIFEST]: null });
    expect(await warnings()).toEqual(["the files of backup are gone"]);
    await update();
    expect([read(SCRIPT), await warnings()]).toEqual(["one\n", []]);
  });

  it("is not assumed after a revert of the role", async () => {
    const { source, add, update, contents } = setUp();
    const empty = textFiles(await contents());
    await add();
    const first = textFiles(await contents());
    await update(["backup"], source.commit({ [SCRIPT]: "two\n" }));
    const second = textFiles(await contents());
    for (const earlier of [first, empty]) {
      const reverted = overlayWrites(second, ROLE_KIND.earlier.restored("backup", earlier, second).writes);
      expect(reverted.read("roster/vendor.yaml")?.sha256).toBe(earlier.read("roster/vendor.yaml")?.sha256);
    }
  });
});

describe("a tree", () => {
  const INTO = { roles: [], into: TREE, path: "role", ref: "main" };
  function withLinks(links: Record<string, string>) {
    const context = setUp({
      "role/tasks/main.yml": "tasks",
      "role/tests/keep": "",
      "role/.gitignore": "*.yml.bak",
      outside: "x",
    });
    for (const [path, target] of Object.entries(links)) symlinkSync(target, `${context.source.root}/role/${path}`);
    context.source.commit();
    return context;
  }

  it("gets copies for its links, and no settings of git", async () => {
    const { add, contents, warnings } = withLinks({
      "tasks/alias.yml": "main.yml",
      handlers: "tasks",
      "tests/role": "..",
    });
    await add(INTO);
    const copied = Object.keys(await contents()).flatMap((path) => path.split(`${TREE}/`).slice(1));
    expect(copied).toEqual([
      "handlers/alias.yml",
      "handlers/main.yml",
      "tasks/alias.yml",
      "tasks/main.yml",
      "tests/keep",
    ]);
    expect(await warnings()).toEqual([]);
  });

  it.each([
    { key: "/etc/passwd" },
    { key: "../outside" },
    { key: "missing" },
    { key: "key" },
    { key: "tests/up/../outside", "tests/up": ".." },
  ])("with the links %j is refused", async (links) => {
    const { add, expectRefused } = withLinks(links);
    await expectRefused(() => add(INTO), "its key is a link that leaves the tree");
  });

  it("with a submodule or a pointer of Git LFS is refused", async () => {
    const { source, commit, add, expectRefused } = setUp({
      "lfs/big": "version https://git-lfs.github.com/spec/v1\noid x\n",
    });
    source.git("update-index", "--add", "--cacheinfo", `160000,${commit},role/inner`);
    source.git("commit", "-qm", "submodule");
    await expectRefused(() => add(INTO), "its inner is a submodule");
    await expectRefused(() => add({ ...INTO, path: "lfs" }), "Git LFS");
  });

  it("above 64 MiB is refused, and does not keep a role beside it from being copied", async () => {
    const { source, add, expectRefused } = setUp({ "one/a": "", "two/a": "" });
    truncateSync(`${source.root}/one/a`, 65 * 2 ** 20);
    truncateSync(`${source.root}/two/a`, 33 * 2 ** 20);
    symlinkSync("a", `${source.root}/two/b`);
    source.commit();
    for (const path of ["one", "two"]) await expectRefused(() => add({ ...INTO, path }), "more than 64 MiB");
    expect(await add({ ref: "main" })).toMatchObject({ exitCode: 0 });
  });

  it("takes the place of a copy of its own files, and keeps their executable bits", async () => {
    const { fleet, source, add, read, expectRefused } = setUp({ start: "one\n", notes: "two\n" });
    chmodSync(`${source.root}/start`, 0o755);
    source.commit({});
    const wanted = { ...INTO, path: undefined, ref: "main" };

    fleet.write({ [`${TREE}/start`]: "edited\n" });
    await expectRefused(() => add(wanted), "start exists, differs from the source");

    fleet.write({ [`${TREE}/start`]: "one\n" });
    expect(await add(wanted)).toMatchObject({ exitCode: 0 });
    expect(read(`${TREE}/notes`)).toBe("two\n");
    expect(statSync(`${fleet.root}/${TREE}/start`).mode & 0o100).not.toBe(0);
  });

  it("is never written over files or through a link", async () => {
    const { fleet, add, expectRefused } = setUp({ "role/a": "a" });
    fleet.write({ [`${TREE}/mine`]: "mine", [MANIFEST]: role("backup") });
    await expectRefused(() => add(INTO), "mine exists");
    await expectRefused(() => add(), "backup.yaml exists");
    const elsewhere = temporaryDirectory();
    rmSync(`${fleet.root}/${TREE}`, { recursive: true });
    symlinkSync(elsewhere, `${fleet.root}/${TREE}`);
    await expectRefused(() => add(INTO), "is a link");
    expect(readdirSync(elsewhere)).toEqual([]);
  });

  it("names the files that the fleet's .gitignore hides", async () => {
    const { fleet, add } = setUp({ "role/a.key": "a", "role/b": "b" });
    fleet.write({ ".gitignore": "*.key\n" });
    expect((await add(INTO)).text).toContain(`git ignores ${TREE}/a.key`);
  });
});

it("refuses bad arguments and unreadable sources with their cause", async () => {
  const { add, expectRefused } = setUp();
  const tree = (into: string) => ({ roles: [], into });
  for (const [options, cause] of [
    [{ source: "--upload-pack=touch x" }, "must not start with -"],
    [{ source: "ssh://-oProxyCommand=x/y" }, "must not start with -"],
    [{ source: "ext::sh -c x" }, "must be an https or ssh address"],
    [{ source: "http://127.0.0.1:1/x" }, "must be an https or ssh address"],
    [{ source: "https://s3cret@127.0.0.1:1/x" }, "must not contain credentials"],
    [{ source: "ssh://me:s3cret@127.0.0.1:1/x" }, "must not contain credentials"],
    [{ source: temporaryDirectory() }, "vendor-unreachable"],
    [{ ref: "--force" }, "--ref must be"],
    [{ ref: "v9" }, "no tag or branch v9"],
    [{ roles: ["other"] }, "it has no host-roles/other.yaml"],
    [{ path: "../x" }, "--path must be"],
    [tree("roster/nodes"), "--into must be"],
    [tree("host-roles/a/files/../../../.github"), "--into must be"],
    [{ source: "library", ref: undefined, roles: ["ssh"] }, "Did you mean sshd?"],
  ])
    expect(await expectRefused(() => add(options), cause)).not.toContain("s3cret");
});

it("takes a newer role of the library only in an update, and never an older one", async () => {
  const { add, update, ports, read, warnings, expectRefused } = setUp();
  await add({ source: "library", roles: ["sshd"], ref: undefined });
  const old = ports.library;
  ports.library = shippedLibrary("0.10.0", { "host-roles/sshd.yaml": role("sshd", "risk: safe\n") });
  expect([await warnings(), read("host-roles/sshd.yaml")]).toEqual([[], role("sshd")]);
  await update();
  expect(read("host-roles/sshd.yaml")).toContain("risk: safe");
  ports.library = old;
  await expectRefused(() => update(), "does not have the library of 0.10.0");
});

it("a role gets copies for its links to another role, and is refused for a link beyond the roles", async () => {
  const { source, add, update, contents, expectRefused } = setUp({
    "host-roles/base/files/lib/a": "shared",
    outside: "x",
  });
  const link = (target: string, name: string) => {
    symlinkSync(target, `${source.root}/host-roles/backup/files/${name}`);
    source.commit();
  };
  link("../../base/files/lib", "lib");
  await add({ ref: "main" });
  const copies = Object.entries(await contents()).filter(([, text]) => text === "shared");
  expect(copies).toEqual([["host-roles/backup/files/lib/a", "shared"]]);
  link("../../../outside", "key");
  expect(await expectRefused(update, /key\s+is\s+a\s+link/)).not.toContain("--path");
});
