import { describe, expect, it } from "vitest";
import { readDepartures } from "../../conformance/departures.ts";
import { readResults } from "../../conformance/mutations/results.ts";
import { namedRows, rowsNamedIn } from "../../conformance/named-rows.ts";
import { conformancePage } from "../../conformance/page.ts";
import { readRows } from "../../conformance/rows.ts";

const rows = readRows();
const departures = readDepartures();
const named = namedRows();

describe("the rows of the source documents", () => {
  it("each have a test that names them", () => {
    const proved = new Set(named.map(({ id }) => id));
    const missing = rows.filter(({ id }) => !proved.has(id));
    expect(missing.map(({ id, requirement }) => `${id}: ${requirement}`)).toEqual([]);
  });

  it("are there when a test names them, and are named at a test", () => {
    const known = new Set(rows.map(({ id }) => id));
    const wrong = named.filter(({ id, atTest }) => !known.has(id) || !atTest);
    expect(wrong.map(({ id, file, line }) => `${file}:${line}: ${id}`)).toEqual([]);
  });

  it("exist when a departure lists them, and are listed once", () => {
    const unlisted = new Set(rows.map(({ id }) => id));
    expect(departures.filter(({ id }) => !unlisted.delete(id))).toEqual([]);
  });

  it("match README.md, which `npm run docs` regenerates", async () => {
    const page = conformancePage(rows, { named, departures, mutations: readResults() });
    await expect(page).toMatchFileSnapshot("../../conformance/README.md");
  });
});

it("a row is named by a title, or by a comment right above a test, a case or an assertion", () => {
  const row = ["host-state", "4.verb-run"].join("/");
  const atTest = (text: string) => rowsNamedIn("a.test.ts", text).map((one) => one.atTest);
  expect(atTest(`it("runs what has not run (${row})", () => {`)).toEqual([true]);
  expect(atTest(`// ${row}, ${row}\n// and why\n  it.each([`)).toEqual([true, true]);
  expect(atTest(`# ${row}\n- name: a command that has not run`)).toEqual([true]);
  expect(atTest(`// ${row}\nimport { it } from "vitest";`)).toEqual([false]);
  expect(atTest(`// ${row}`)).toEqual([false]);
});
