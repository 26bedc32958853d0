import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { textContent } from "../../../../../src/model/text-content.ts";
import { repositoryFiles } from "../../../../support/desired/repository-files.ts";
import { composeFile, importMachine, type Machine, NEW_FLEET, type Repository } from "./imported-machine.ts";

const FILES = {
  "compose.yaml": composeFile('volumes: ["./conf:/conf:ro", "./site.ini:/site.ini", "./data:/data"]'),
  "conf/a.conf": "a\n",
  "site.ini": "b\n",
};

const below = (prefix: string, files: Repository) =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [prefix + name, text]));

/** Imports a machine, and checks that the result is valid and that only the fleet was written. */
async function importWith(files: Repository, tracked: Repository, needs: readonly string[] = []) {
  const sources = new Map(Object.entries(tracked).map(([path, text]) => [path, textContent(text)]));
  const result = await importMachine({ files, needs }, { ...NEW_FLEET, ...tracked }, { sources });
  expect(result.projects[0].status, result.text).toBe("imported");
  expect(result.document.changed.filter((path) => !/^(roster|host-roles)\//.test(path))).toEqual([]);
  const { diagnostics } = loadDesired(repositoryFiles(result.after));
  expect(diagnostics.filter(({ severity, isErrorIfNew }) => severity === "error" || isErrorIfNew)).toEqual([]);
  return result;
}

it("a project whose files the repository has is referenced, and its checkout is not advised as a git resource", async () => {
  const { stack, source, text, document } = await importWith(FILES, below("stacks/shop/", FILES), [
    "checkout /opt",
    "checkout /srv/other",
  ]);
  expect([stack().source, stack().ship, source("compose.yaml")]).toEqual(["/stacks/shop", undefined, undefined]);
  expect(text).toContain("/opt is a git checkout");
  expect(text).toContain("A container can write to site.ini.");
  expect(document.rebuild_lacks.filter(({ kind }) => kind === "checkout")).toMatchObject([{ name: "/srv/other" }]);
});

it.each(["", "shop/"])("ship leaves out what the project in %j does not read", async (prefix) => {
  const others = { "README.md": "", "compose.override.yaml": "{", "data/.gitkeep": "", ".env": "TAG=dev\nDEBUG=1\n" };
  const { stack } = await importWith({ ...FILES, ".env": "TAG=1\n" }, below(prefix, { ...FILES, ...others }));
  expect([stack().ship, stack().env]).toEqual([["compose.yaml", "conf", "site.ini"], { TAG: expect.anything() }]);
});

it.each([
  [{}, undefined],
  [{ "conf/server.key": "k" }, { "./conf": "include" }],
])("a tracked mount is included in backups if the node has other files in it: %j", async (untracked, data) => {
  const tracked = { ...FILES, "conf/ca.crt": "-----BEGIN CERTIFICATE-----" };
  const { stack } = await importWith({ ...tracked, ...untracked }, below("shop/", tracked));
  expect(stack().data).toEqual(data);
});

it("an override that only the node has goes into the role, and the tracked files are still referenced", async () => {
  const override = 'services: { app: { ports: ["8080:80"] } }\n';
  const { stack, source } = await importMachine(
    {
      files: { ...FILES, "compose.override.yaml": override },
      containers: [{ service: "app", files: ["compose.yaml", "compose.override.yaml"] }],
    },
    { ...NEW_FLEET, ...below("shop/", FILES) },
    { sources: new Map(Object.entries(below("shop/", FILES)).map(([path, text]) => [path, textContent(text)])) },
  );
  expect([stack().source, source("compose.yaml"), source("compose.override.yaml")]).toEqual([
    "/shop",
    undefined,
    override,
  ]);
});

it("a tracked .env keeps its values, and an untracked env_file becomes a template of the role", async () => {
  const tracked = {
    "compose.yaml": composeFile("env_file: [app.env, db.env]"),
    ".env": "TAG=1\nADMIN_PASSWORD=committed-1\n",
    "app.env": "GREETING=x7Kq93mZp1Lw\n",
  };
  const { stack, source, plain } = await importWith(
    { ...tracked, "db.env": "DB_PASSWORD=hunter2-hunter2\n" },
    below("shop/", tracked),
  );
  expect(stack()).toMatchObject({ source: "/shop", templates: ["db.env"] });
  expect(stack().env).toEqual({ ADMIN_PASSWORD: { secret_ref: "age:shop_admin_password" } });
  expect([source("db.env"), source("app.env")]).toEqual(["DB_PASSWORD={{ shop_db_password }}\n", undefined]);
  expect(plain).not.toContain("hunter2");
});

it("a project that uses PWD keeps its tracked source", async () => {
  const files = { "compose.yaml": composeFile("volumes: [$PWD/data:/data]") };
  const { stack, text } = await importWith(files, below("shop/", files));
  expect(stack().source).toBe("/shop");
  expect(text).not.toContain("Written out");
});

/** With PWD in its .env, the takeover would recreate this service. */
const WITH_PWD = { "compose.yaml": composeFile("environment: [DIR=$PWD]\nenv_file: .env"), ".env": "A=1\n" };

it.each([
  ["/shop differs from the node in compose.yaml", below("shop/", { ...FILES, "compose.yaml": composeFile() })],
  ["/x differs from the node in conf/a.conf", below("x/", { ...FILES, "conf/a.conf": "newer\n" })],
  ["/x differs from the node in conf/b.conf", below("x/", { ...FILES, "conf/b.conf": "newer\n" })],
  ["/x differs from the node in site.ini", below("x/", { ...FILES, "site.ini": "newer\n" })],
  ["have the same files", { ...below("a/", FILES), ...below("b/", FILES) }],
  ["no directory of --sources has", { "wiki/compose.yaml": composeFile() }],
  ["PWD", below("shop/", WITH_PWD), WITH_PWD],
])("a project is copied: %s", async (reason, tracked, files = FILES) => {
  const { stack, projects } = await importWith(files, tracked);
  expect(stack().source).toBe("shop");
  expect(projects[0].notes[0]).toMatch(new RegExp(`^Copied, because .*${reason}`));
});

/** Imports a machine into a repository, with all files below `directory` as its sources. */
function importInto(repository: Repository, machine: Machine, directory = "") {
  const tracked = Object.entries(repository).filter(([path]) => path.startsWith(directory));
  const sources = new Map(tracked.map(([path, text]) => [path, textContent(text)]));
  return importMachine(machine, { ...NEW_FLEET, ...repository }, { sources });
}

it("a second machine shares the role of the same directory, unless its file in a writable mount differs", async () => {
  const { after } = await importInto(below("shop/", FILES), { files: FILES });
  const equal = await importInto(after, { name: "n2", files: FILES });
  expect(equal.projects[0]).toMatchObject({ status: "shared", role: "shop" });

  const edited = await importInto(after, { name: "n2", files: { ...FILES, "site.ini": "edited\n" } });
  expect(edited.projects[0]).toMatchObject({ status: "imported", role: "shop-n2" });
});

it.each([
  ["n2/", "/n2/shop"],
  ["", "shop"],
])(
  "a machine with its own twin of a directory does not get the other's role (--sources /%s)",
  async (directory, source) => {
    const files = { "compose.yaml": composeFile() };
    const { after } = await importInto({ ...below("n1/shop/", files), ...below("n2/shop/", files) }, { files }, "n1/");
    const { projects, stack } = await importInto(after, { name: "n2", files }, directory);
    expect(projects[0].role).toBe("shop-n2");
    expect(stack("shop-n2").source).toBe(source);
  },
);

it("twins are told apart by their .env", async () => {
  const live = { ...FILES, ".env": "TAG=1\n" };
  const { stack } = await importWith(live, {
    ...below("live/", live),
    ...below("test/", { ...FILES, ".env": "TAG=2\n" }),
  });
  expect(stack().source).toBe("/live");
});

it.each([
  ["is equal", FILES, "/shop"],
  ["is ahead", { ...FILES, "conf/a.conf": "newer\n" }, "shop"],
])("a project in a checkout does not get a twin if its own directory %s", async (_state, own, source) => {
  const { stack } = await importWith(FILES, { ...below("shop/", own), ...below("twin/", FILES) }, ["checkout /opt"]);
  expect(stack().source).toBe(source);
});

it("the report names the tracked files whose edits will not be deployed", async () => {
  const files = { "compose.yaml": composeFile("volumes: [../common:/common]"), ".env": "TAG=1\n" };
  const { projects } = await importWith(files, { ...below("shop/", { ...files, ".env": "TAG=2\n" }), "common/a": "" });
  expect(projects[0].notes.join("\n")).toMatch(/The tracked \.env .* not deployed.*mounts \/common, whose edits/s);
});

it("a script that is executable only on the node keeps that mode for a rebuild", async () => {
  const modes = { "conf/a.conf": "0755", "compose.yaml": "0664" };
  const { stack } = await importInto(below("shop/", FILES), { files: FILES, modes });
  expect(stack().modes).toEqual({ "conf/a.conf": "0755" });
});

it.each(["kimdre/doco-cd:1", "moghtech/komodo-periphery:1"])("no role would start %s again", async (image) => {
  const files = { "compose.yaml": composeFile().replace("app:1", image) };
  const { projects } = await importInto(below("shop/", files), { files, containers: [{ service: "app", image }] });
  expect(projects[0]).toMatchObject({ status: "left", reason: "updater" });
});

it.each([true, false])("a .j2 file in a project stays as it is, tracked: %s", async (isTracked) => {
  const files = { ...FILES, "conf/page.j2": "{{ title }}\n" };
  const { stack } = await importWith(files, isTracked ? below("shop/", files) : {});
  expect(String(stack().template)).toBe("false");
});
