import { existsSync, readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { readRows } from "../../conformance/rows.ts";
import { referenceViolations, type Targets, type TextFile } from "./references.ts";

const PLACES = ["src", "test", "docs", ".github", ".ci", "host-roles", "roster", "schemas"];
/** Requirements and a schema as their sources word them, and answers that tests compare. */
const OTHERS =
  /^test\/(conformance\/.*\.yaml$|golden\/|fixtures\/scenarios\/)|^test\/unit\/architecture\/references|^schemas\/drift-item\.v1/;

const files: TextFile[] = [
  ...PLACES.flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: "utf8" }).map((name) => `${directory}/${name}`),
  ),
  ...readdirSync(".").filter((name) => /\.(md|ts|mjs|json)$/.test(name)),
]
  .filter((path) => /\.(ts|mts|mjs|sh|md|ya?ml|json)$/.test(path) && !OTHERS.test(path))
  // The text of a signed parcel cannot change.
  .filter((path) => !existsSync(`${path}.sig`))
  .map((path) => ({ path, text: readFileSync(path, "utf8") }));

const rows = readRows();
const headings = [...readFileSync("docs/design.md", "utf8").matchAll(/^#{2,3} (\d+(?:\.\d+)*)\.? /gm)];
const sections = new Map([["design", new Set(headings.map(([, number = ""]) => number))]]);
for (const { id } of rows) {
  const [document = "", row = ""] = id.split("/");
  sections.set(document, new Set([...(sections.get(document) ?? []), row.split(".")[0] ?? ""]));
}
const decisions = readdirSync("docs/decisions").map((name) => `docs/decisions/${name.slice(0, 3)}`);
const pitfalls = [...readFileSync("test/fixtures/cases/README.md", "utf8").matchAll(/^\| (\d+(?:, \d+)*) /gm)];
const targets: Targets = {
  sections,
  rows: new Set(rows.map(({ id }) => id)),
  pitfalls: new Set(pitfalls.flatMap(([, numbers = ""]) => numbers.split(", "))),
  exists: (path) => existsSync(path) || decisions.includes(path),
};

describe("a reference", () => {
  it("is read from more than nothing", () => {
    expect(files.filter(({ text }) => text.includes("](")).length).toBeGreaterThan(50);
    expect(headings.length).toBeGreaterThan(10);
  });

  it("to a decision has one page", () => expect(new Set(decisions).size).toBe(decisions.length));

  it("leads somewhere in this repository", () => expect(referenceViolations(files, targets)).toEqual([]));
});

describe("the guard itself", () => {
  // Put together, or the row would count as proved here.
  const row = (name: string) => ["host-state", name].join("/");
  const here: Targets = {
    sections: new Map([["design", new Set(["1", "3.4"])]]),
    rows: new Set([row("4.verb-run")]),
    pitfalls: new Set(["25"]),
    exists: (path) => ["docs/a.md", "docs/decisions/001", "src/kit/a.ts"].includes(path),
  };
  const complaints = (path: string, text: string) =>
    referenceViolations([{ path, text }], here).map((one) =>
      one.replace(`${path}: `, "").replace(" leads nowhere", ""),
    );

  it.each([
    ["sections", "src/a.ts", "// DESIGN §1, §3.4 and (DESIGN\n * §1)", []],
    ["a section that is gone", "src/a.ts", "// DESIGN §1, §9", ["DESIGN §9"]],
    ["a section of no document", "src/a.ts", "// see §3.4", ["§3.4 without a document"]],
    ["another document's section", "src/a.ts", "// RFC 4253 §11.1", []],
    ["a row", "src/a.ts", `// ${row("4.verb-run")}, ${row("4.gone")}`, [row("4.gone")]],
    ["a pitfall", "src/a.ts", "// (pitfall 25), pitfalls 25, 99", ["pitfall 99"]],
    ["a decision", "src/a.ts", "// decision 001, decision 099", ["decision 099"]],
    ["a link", "docs/b.md", "[a](a.md#part) [b](../src/kit/b.ts) [c](https://example.org)", ["../src/kit/b.ts"]],
    ["a page in a message", "src/a.ts", 'hint("see docs/a.md");\nhint("see docs/gone.md");', ["docs/gone.md"]],
    ["a file in a comment", "src/a.ts", "/** As `src/kit/a.ts`. */\n// see docs/gone.md", ["docs/gone.md"]],
  ])("follows %s", (_what, path, text, lost) => expect(complaints(path, text)).toEqual(lost));
});
