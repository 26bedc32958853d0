import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { readDepartures } from "../../conformance/departures.ts";
import { readResults } from "../../conformance/mutations/results.ts";
import { namedRows, rowsNamedIn } from "../../conformance/named-rows.ts";
import { conformancePage } from "../../conformance/page.ts";
import { readRows } from "../../conformance/rows.ts";

const rows = readRows();
const departures = readDepartures();
const named = namedRows();

describe("the requirements in the conformance tables", () => {
  it("are each named by at least one test", () => {
    const proved = new Set(named.map(({ id }) => id));
    const missing = rows.filter(({ id }) => !proved.has(id));
    expect(missing.map(({ id, requirement }) => `${id}: ${requirement}`)).toEqual([]);
  });

  it("include every id that a test names, and each mention is next to a test", () => {
    const known = new Set(rows.map(({ id }) => id));
    const wrong = named.filter(({ id, atTest }) => !known.has(id) || !atTest);
    expect(wrong.map(({ id, file, line }) => `${file}:${line}: ${id}`)).toEqual([]);
  });

  it("include every id in departures.yaml, which lists none twice", () => {
    const unlisted = new Set(rows.map(({ id }) => id));
    expect(departures.filter(({ id }) => !unlisted.delete(id))).toEqual([]);
  });

  it("match README.md, which `npm run docs` regenerates", async () => {
    const page = conformancePage(rows, { named, departures, mutations: readResults() });
    await expect(page).toMatchFileSnapshot("../../conformance/README.md");
  });
});

it("a requirement id counts only in a title, or in a comment directly above a test, case or assertion", () => {
  const row = ["host-state", "4.verb-run"].join("/");
  const atTest = (text: string) => rowsNamedIn("a.test.ts", text).map((one) => one.atTest);
  expect(atTest(`it("runs what has not run (${row})", () => {`)).toEqual([true]);
  expect(atTest(`// ${row}, ${row}\n// and why\n  it.each([`)).toEqual([true, true]);
  expect(atTest(`# ${row}\n- name: a command that has not run`)).toEqual([true]);
  expect(atTest(`// ${row}\nimport { it } from "vitest";`)).toEqual([false]);
  expect(atTest(`// ${row}`)).toEqual([false]);
});

it("every mutation finds its piece of source text exactly once", () => {
  const mutations = parse(readFileSync("test/conformance/mutations/rollout-model.yaml", "utf8"));
  const lost = mutations.filter(({ file, find }) => readFileSync(file, "utf8").split(find).length !== 2);
  expect(lost.map(({ file, find }) => `${file}: ${find}`)).toEqual([]);
});
