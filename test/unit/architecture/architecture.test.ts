import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import ts from "@typescript/typescript6";
import { describe, expect, it } from "vitest";
import { fileViolations } from "./files.ts";
import { importViolations, isPure, type SourceFile } from "./imports.ts";
import { messageMatches } from "./message-matches.ts";
import { keyTestViolations, typeNameViolations } from "./type-names.ts";

const code = /\.(ts|mts|mjs|sh)$/;
const repository: SourceFile[] = ["src", "test"]
  .flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: "utf8" }).map((name) => `${directory}/${name}`),
  )
  .filter((path) => code.test(path))
  .map((path) => ({ path, text: readFileSync(path, "utf8") }));

/** The README of the shell also names paths on nodes, and that of the table of programs names none. */
const readmes = readdirSync("src", { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith("README.md") && !/^shell(\/README|-analysis)/.test(path))
  .map((path) => `src/${path}`);

describe("the architecture in src/README.md", () => {
  it("is checked against a non-empty list of source files", () => {
    expect(repository.filter((file) => file.path.startsWith("src/")).length).toBeGreaterThan(20);
  });
  it.each([...readmes, ".github/CONTRIBUTING.md"])("has only paths that exist in %s", (readme) => {
    const paths = readme.startsWith("src/") ? /`([\w./-]+(?:\/|\.ts|\.sh))`/g : /`((?:src|test)\/[a-z\d./-]+)`/g;
    const named = Array.from(readFileSync(readme, "utf8").matchAll(paths), ([, path]) => path);
    const exists = (path) => [dirname(readme), "src", "."].some((start) => existsSync(`${start}/${path}`));
    expect(named.length).toBeGreaterThan(3);
    expect(named.filter((path) => !exists(path))).toEqual([]);
  });
  it.each(readdirSync("src/features"))("lists the feature %s, which has a README and its file in cli/", (name) => {
    expect(readFileSync("src/README.md", "utf8")).toContain(`(features/${name}/README.md)`);
    expect(readmes).toContain(`src/features/${name}/README.md`);
    expect(readdirSync("src/cli")).toContain(`${name}.ts`);
  });
  it("is respected by every import", () => expect(importViolations(repository)).toEqual([]));
  it("has exactly its pure files in tsconfig.pure.json", () => {
    const config = JSON.parse(readFileSync("tsconfig.pure.json", "utf8"));
    const listed = ts.parseJsonConfigFileContent(config, ts.sys, ".").fileNames;
    const pure = repository.map(({ path }) => path).filter((path) => /^src\/.*\.ts$/.test(path) && isPure(path));
    expect(listed.filter((path) => !path.endsWith(".d.ts")).sort()).toEqual(pure.sort());
  });
  it("has its naming and export rules respected by every file", () => expect(fileViolations(repository)).toEqual([]));
});

describe("the lint rule against testing resource type names", () => {
  it("finds no violation outside the resource catalogue", () => expect(typeNameViolations(repository)).toEqual([]));

  it.each([
    'spec.type === "file"',
    'item.resource.type !== "link"',
    'type === "systemd_unit"',
    "switch (spec.type) {",
    'const ONCE: ReadonlySet<ResourceTypeName> = new Set(["patch"]);',
  ])("flags the code %s", (text) => {
    expect(typeNameViolations([{ path: "src/plan/a.ts", text }])).toHaveLength(1);
  });
});

describe("the lint rule against guessing at a resource's keys", () => {
  it("finds no violation", () => expect(keyTestViolations(repository)).toEqual([]));

  it.each([
    '"source" in spec',
    "key in resource.spec",
    '"path" in item.declared',
    "(spec as { path?: string }).path",
    "spec as Partial<ComposeSpec>",
    "spec as unknown as Record<string, unknown>",
    'import type { PathSpec } from "../resources/paths/path-owner.ts"; spec as PathSpec',
    "Object(spec).owner",
    'Object.hasOwn(spec, "state")',
    'Reflect.get(other.spec, "user")',
    "function field(spec: object) {}",
    "type Entry = ResourceSpec & { source?: unknown }",
    "interface Shipping extends ResourceSpec { content?: unknown }",
    "(written: WrittenResource) => written.source",
    "({ source }: WrittenResource) => source",
  ])("flags the code %s, also in a helper of the types", (text) => {
    const files = ["src/plan/a.ts", "src/resources/a.ts", "src/resources/git/a.ts"].map((path) => ({ path, text }));
    expect(keyTestViolations(files)).toHaveLength(3);
  });

  it.each(["spec.restarts", "asUser(spec)?.shell", "spec as ComposeSpec", '"code" in result'])(
    "accepts the code %s",
    (text) => expect(keyTestViolations([{ path: "src/plan/a.ts", text }])).toEqual([]),
  );
});

it("keeps the common part of a resource type to twenty members", () => {
  const path = "src/resources/resource-type.ts";
  const { statements } = ts.createSourceFile(path, readFileSync(path, "utf8"), ts.ScriptTarget.Latest);
  const { members } = statements.find(({ name }) => name?.text === "ResourceType");
  expect(members.length, "move a member into a capability").toBeLessThanOrEqual(20);
});

describe("the lint rule against sentences as data", () => {
  it("finds no violation", () => expect(messageMatches(repository)).toEqual([]));

  it.each([
    'message.startsWith("drain")',
    'failure?.detail?.includes("paused")',
    "/^rollcall/.test(cell.hint)",
    'PATTERN.exec(one.message ?? "")',
    'hint.split(", or ")',
    'formatAdvice(advice).endsWith("x")',
    'outcome.message === "busy"',
    'const next = formatCommand("rollout retry", unit);',
  ])("flags the code %s", (text) => {
    expect(messageMatches([{ path: "src/plan/a.ts", text }])).toHaveLength(1);
  });

  it("flags a further match in a file that has a known one", () => {
    const text = 'hint.startsWith("a");\nhint.startsWith("b");';
    expect(messageMatches([{ path: "src/output/result.ts", text }])).toHaveLength(1);
  });
});

describe("the architecture checker", () => {
  const one = (path: string, ...imports: string[]): SourceFile => ({
    path,
    text: imports.map((target) => `import "${target}";`).join("\n"),
  });

  it.each([
    ["upward", one("src/kit/a.ts", "../model/b.ts"), "kit must not import model"],
    [
      "upward, types only",
      { path: "src/plan/a.ts", text: 'import type { B } from "../engine/b.ts";' },
      "plan must not import engine",
    ],
    [
      "upward, import() type",
      { path: "src/plan/a.ts", text: 'type B = import("../output/b.ts").B;' },
      "plan must not import output",
    ],
    [
      "upward, re-export",
      { path: "src/shell/a.ts", text: 'export * from "../resources/b.ts";' },
      "shell must not import resources",
    ],
    [
      "upward, lazily",
      { path: "src/output/a.ts", text: 'await import("../workspace/b.ts");' },
      "output must not import workspace",
    ],
    [
      "between neighbours",
      one("src/strategies/a.ts", "../resources/contract.ts"),
      "strategies must not import resources",
    ],
    ["of an adapter by the engine", one("src/engine/a.ts", "../adapters/ssh/b.ts"), "engine must not import adapters"],
    ["of the pure part by an adapter", one("src/adapters/a.ts", "../plan/b.ts"), "adapters must not import plan"],
    ["of a feature by the loop", one("src/engine/a.ts", "../features/plans/b.ts"), "engine must not import features"],
    ["of a feature by a port", one("src/ports/a.ts", "../features/plans/b.ts"), "ports must not import features"],
    ["of a feature by an adapter", one("src/adapters/a.ts", "../features/plans/b.ts"), "must not import features"],
    ["of a feature by the workspace", one("src/workspace/a.ts", "../features/plans/b.ts"), "must not import features"],
    ["of an adapter by a feature", one("src/features/plans/a.ts", "../../adapters/git/b.ts"), "not import adapters"],
    ["of its own adapter by a feature", one("src/features/github/a.ts", "./adapters/b.ts"), "not import adapters"],
    ["of the command line by a feature", one("src/features/plans/a.ts", "../../cli/b.ts"), "must not import cli"],
    ["of node: in a feature", one("src/features/rehearsal/plan/a.ts", "node:fs"), "must not import node:fs"],
    ["of timers in a plan", one("src/features/plans/a.ts", "node:timers"), "must not import node:timers"],
    ["of main", one("src/workspace/a.ts", "../main.ts"), "workspace must not import main"],
    ["of tests", one("src/kit/a.ts", "../../test/kit/a.ts"), "outside src/"],
    ["of node: in the pure part", one("src/engine/a.ts", "node:fs"), "engine must not import node:fs"],
    ["of a package in the pure part", one("src/plan/a.ts", "zod"), "plan must not import zod"],
    [
      "of a scoped package out of its place",
      one("src/model/a.ts", "@noble/hashes/sha2.js"),
      "must not import @noble/hashes/sha2.js",
    ],
  ])("rejects a forbidden import: %s", (_what, file, message) => {
    expect(importViolations([file])).toEqual([expect.stringContaining(message)]);
  });

  it.each([
    ["a member that imports a member", one("src/resources/a.ts", "./b.ts")],
    ["a member that imports the index", one("src/resources/a.ts", "./index.ts")],
    ["an outsider that imports a member", one("src/plan/a.ts", "../resources/b.ts")],
  ])("rejects %s of a catalogue directory", (_what, file) => {
    const index = one("src/resources/index.ts", "./contract.ts", "./a.ts", "./b.ts");
    expect(importViolations([index, file])).toContainEqual(expect.stringContaining("through its index only"));
  });

  it("lets catalogue members import a shared module that the index does not list", () => {
    const index = one("src/resources/index.ts", "./a.ts", "./b.ts");
    const a = one("src/resources/a.ts", "./contract.ts", "./ownership.ts", "zod");
    expect(importViolations([index, a, one("src/resources/b.ts", "./ownership.ts")])).toEqual([]);
  });

  it("rejects an import cycle through three files", () => {
    const ring = [one("src/kit/a.ts", "./b.ts"), one("src/kit/b.ts", "./c.ts"), one("src/kit/c.ts", "./a.ts")];
    expect(importViolations(ring)).toEqual(["src/kit/a.ts: imports itself by way of src/kit/b.ts, src/kit/c.ts"]);
  });

  it("rejects a circle of features, although no file imports itself", () => {
    const ring = [
      one("src/features/board/a.ts", "../plans/a.ts"),
      one("src/features/plans/b.ts", "../audit/a.ts"),
      one("src/features/audit/b.ts", "../board/b.ts"),
    ];
    expect(importViolations(ring)).toEqual([
      "src/features/board: imports itself by way of src/features/plans, src/features/audit",
    ]);
    expect(importViolations(ring.slice(1))).toEqual([]);
  });

  it("rejects a source directory that belongs to no layer", () => {
    expect(importViolations([one("src/attic/a.ts", "../kit/b.ts")])).toEqual([
      expect.stringContaining("not on the map"),
    ]);
  });

  it.each([
    ["a catch-all", { path: "src/plan/utils.ts", text: "" }, 'named "utils"'],
    ["a catch-all test", { path: "test/plan/helpers.test.ts", text: "" }, 'named "helpers"'],
    ["a default export", { path: "src/plan/a.ts", text: "export default 1;\n" }, "default export"],
    ["a unit id by hand", { path: "src/plan/a.ts", text: 'unit.startsWith("role:")' }, "unit ids are written"],
    ["a second way to start git", { path: "src/adapters/a.ts", text: 'spawn("git", [])' }, "starts git"],
    ["a default export by name", { path: "src/plan/a.ts", text: "export { a as default };\n" }, "default export"],
  ])("rejects a file for %s", (_what, file, message) => {
    expect(fileViolations([file])).toEqual([expect.stringContaining(message)]);
  });

  it("accepts allowed file names and imports", () => {
    expect(fileViolations([{ path: "src/agents/service.ts", text: "x\n".repeat(300) }])).toEqual([]);
    expect(
      importViolations([one("src/cli/a.ts", "../adapters/ssh/a.ts", "ssh2", "node:fs", "../features/plans/b.ts")]),
    ).toEqual([]);
    expect(importViolations([one("src/adapters/a.ts", "../ports/b.ts", "../shell/b.ts", "node:net")])).toEqual([]);
  });
});
