import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import { type Checkout, readCheckout } from "../../runner/checkout.ts";
import { costOf } from "../../runner/costs.ts";
import { importingFiles } from "../../runner/importing-files.ts";
import { deepNameOf, writeLastResult } from "../../runner/last-results.ts";
import { CORE, divideFiles, splitByCost } from "../../runner/parts.ts";
import { relatedFiles } from "../../runner/related-files.ts";
import { CHANGE_BUDGET, selectDeepFiles, selectFiles } from "../../runner/select-files.ts";
import { isBelow, listTestFiles, SUITES, tierOf } from "../../tiers.ts";

const files = listTestFiles();
const quick = files.filter((file) => tierOf(file) === "quick");
const { core, parts } = divideFiles(files);
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "rollcall-runner-"));
  vi.stubEnv("XDG_CACHE_HOME", directory);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

function select(option?: string, checkout: Partial<Checkout> = {}) {
  return selectFiles(option, files, {
    commit: "00000000",
    tree: "today",
    changedPaths: () => [],
    recentPaths: () => [],
    ...checkout,
  });
}

describe("the core and the parts", () => {
  it("have each file of the ci tier once, including one without a cost", () => {
    const withNew = [...files, "slow/new.test.ts"];
    const division = divideFiles(withNew);
    const expected = withNew.filter((file) => tierOf(file) === "ci");
    expect([...division.core, ...division.parts.flat()].sort()).toEqual(expected.sort());
  });

  it("name no path that is missing or deep", () => {
    const always = [...quick, ...core];
    expect(CORE.filter((path) => !always.some((file) => isBelow(file, path)))).toEqual([]);
  });

  // Two cores have 5,400 CPU seconds in 45 minutes. A third is left for installs, images, the linter and idle time.
  it("have costs that fit into one run", () => {
    const totalCost = (run: readonly string[]): number => run.reduce((sum, file) => sum + costOf(file), 0);
    expect(totalCost(core), "move files out of CORE").toBeLessThan(2000);
    for (const part of parts)
      expect(totalCost([...quick, ...core, ...part]) + CHANGE_BUDGET, "increment PART_COUNT").toBeLessThan(3600);
  });

  it("are all run by the workflow, on the action's version of Node.js and on the required one", () => {
    const { matrix } = parse(readFileSync(".github/workflows/ci.yml", "utf8")).jobs.test.strategy;
    const action = parse(readFileSync(".github/action/action.yml", "utf8"));
    expect(matrix.part).toEqual(["ci --core", ...parts.map((_, index) => `ci --part=${index + 1}`)]);
    const { engines } = JSON.parse(readFileSync("package.json", "utf8"));
    expect(matrix.node).toEqual([action.runs.using.replace("node", ""), engines.node.replace(">=", "")]);
  });
});

describe("costs", () => {
  const costs = { "slow/a": 60, "slow/b": 30, "slow/c": 20, "unit/d": 10 };

  it("balance the parts, in whatever order the files are listed", () => {
    const expected = [["slow/a"], ["slow/b", "slow/c", "unit/d"]];
    expect(splitByCost(Object.keys(costs), 2, costs)).toEqual(expected);
    expect(splitByCost(Object.keys(costs).reverse(), 2, costs)).toEqual(expected);
  });

  it.each(SUITES)("are assumed for a new file in %s", (suite) => {
    expect(costOf(`${suite}/new`, costs)).toBeGreaterThan(0);
  });
});

describe("a run without an option", () => {
  it.each(parts.map((_, index) => index))(
    "has the core and a part of its own at commit %i, and says how to repeat it",
    (index) => {
      const selection = select(undefined, { commit: index.toString(16).padStart(8, "0") });
      const printedOption = selection.description.split(" ").at(-1);
      expect(selection.files).toEqual([...core, ...parts[index]]);
      expect(select(printedOption).files).toEqual(parts[index]);
    },
  );

  it("has the files that import a changed source, whichever part they are in", () => {
    const file = "integration/adapters/system/send-request.test.ts";
    const commit = parts[0].includes(file) ? "00000001" : "00000000";
    expect(select(undefined, { commit }).files).not.toContain(file);
    expect(select(undefined, { commit, recentPaths: () => ["src/adapters/system/send-request.ts"] }).files).toContain(
      file,
    );
  });

  it("takes the nearest and then the cheapest importers that fit into its time", () => {
    const importers = new Map([
      ["src/a.ts", ["test/dear", "test/near", "test/huge", "src/b.ts"]],
      ["src/b.ts", ["test/far", "test/farther", "src/a.ts"]],
    ]);
    const costs = { near: 2, dear: 5, huge: 99, far: 1, farther: 3, other: 1 };
    expect(importingFiles(["src/a.ts"], Object.keys(costs), { importers, budget: 10, costs })).toEqual([
      "near",
      "dear",
      "far",
    ]);
  });

  it("has a failed file of another part until it passes", () => {
    const [file] = parts[1];
    writeLastResult(file, { tree: "yesterday", hasPassed: false });
    expect(select().files).toContain(file);
    expect(select().description).toContain(file);

    writeLastResult(file, { tree: "today", hasPassed: true });
    expect(select().files).not.toContain(file);
  });
});

it("--all leaves out only the files that have passed on this working tree", () => {
  const [passed, failed, outdated] = core;
  writeLastResult(passed, { tree: "today", hasPassed: true });
  writeLastResult(failed, { tree: "today", hasPassed: false });
  writeLastResult(outdated, { tree: "yesterday", hasPassed: true });
  expect(select("--all").files).toEqual(files.filter((file) => tierOf(file) !== "deep" && file !== passed));
});

it("the deep tier resumes by its own results, and after a fix repeats what has not passed", () => {
  writeLastResult(deepNameOf("passed"), { tree: "today", hasPassed: true });
  writeLastResult(deepNameOf("failed"), { tree: "today", hasPassed: false });
  writeLastResult(deepNameOf("outdated"), { tree: "yesterday", hasPassed: true });
  writeLastResult("shallow", { tree: "today", hasPassed: true });

  const selected = (option) =>
    selectDeepFiles(option, ["passed", "failed", "outdated", "shallow"], { tree: "today" }).files;
  expect(selected("--resume")).toEqual(["failed", "outdated", "shallow"]);
  expect(selected("--failed")).toEqual(["failed", "shallow"]);
  expect(() => selected("--all")).toThrow("there is no option --all");
});

it.each(["--part=0", "--part=99", "--part", "--part=x", "--al"])("%s is refused", (option) => {
  expect(() => select(option)).toThrow(`there is no option ${option}`);
});

describe("--changed", () => {
  const directories = [
    "unit/plan/data",
    "unit/plan/waves",
    "integration/shell",
    "slow/data",
    "slow/compose",
    "fleet/resources",
  ];
  const fileIn = (name: string): string => `${name}/a.test.ts`;

  it.each([
    ["src/plan/data/ledger.ts", ["unit/plan/data", "slow/data"]],
    ["src/plan/new/a.ts", ["unit/plan/data", "unit/plan/waves"]],
    ["src/shell/backup/save.sh", ["integration/shell", "slow/data"]],
    ["src/resources/compose/release/a.ts", ["slow/compose"]],
    ["test/slow/data/support/host.ts", ["slow/data"]],
    ["test/slow/compose/a.test.ts", ["slow/compose"]],
    ["test/slow/compose/deleted.test.ts", []],
  ])("selects for %s the tests in %j", (path, expected) => {
    expect(relatedFiles(path, directories.map(fileIn))).toEqual(expected.map(fileIn));
  });

  it.each(["below-data", "record-rules", "record-days"])("selects %s for a change of the judge", (name) => {
    expect(relatedFiles("src/plan/record/judge-move.ts", files).join()).toContain(`/${name}.test.ts`);
  });

  it("names the paths for which it has no tests", () => {
    const selection = select("--changed=v1", { changedPaths: () => ["build.mjs", `test/${core[0]}`] });
    expect(selection.files).toEqual([core[0]]);
    expect(selection.description).toContain("since v1.\nNo tests were selected for build.mjs.");
  });
});

it("every edit gives a checkout another tree and a changed path, whether or not it is committed", () => {
  const git = (...words: string[]) =>
    execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.org", ...words], { cwd: directory });
  const treeAfter = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return readCheckout(directory).tree;
  };
  git("init", "-qb", "main");
  git("commit", "--allow-empty", "-m", "first");
  git("switch", "-qc", "topic");

  const trees = [treeAfter("tracked", "1")];
  git("add", ".");
  git("commit", "-m", "second");
  trees.push(treeAfter("tracked", "2"), treeAfter("tracked", "3"), treeAfter("new", "1"), treeAfter("new", "2"));

  expect(new Set(trees).size).toBe(5);
  expect(treeAfter("new", "2")).toBe(trees.at(-1));
  expect(readCheckout(directory).changedPaths("main")).toEqual(["tracked", "new"]);
  expect(new Set(readCheckout(directory).recentPaths())).toEqual(new Set(["tracked", "new"]));
});
