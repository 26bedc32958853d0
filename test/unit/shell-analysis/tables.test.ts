import { expect, it } from "vitest";
import { findKnownProgram, PROGRAM_TABLES, parseTableEntries } from "../../../src/shell-analysis/programs/catalogue.ts";
import { BEHAVIOURS } from "../../../src/shell-analysis/programs/run-program.ts";

const names = PROGRAM_TABLES.flatMap(parseTableEntries).map(([name]) => name);

it("the shell analysis tables list each program only once", () => {
  expect(names.length).toBeGreaterThan(1000);
  expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual([]);
});

it("the shell analysis tables use only known behaviours, and have no empty hint", () => {
  const wrong = names.flatMap((name) =>
    (findKnownProgram(name)?.rules ?? [])
      .filter(({ behaviour, advice }) => !(behaviour in BEHAVIOURS) || advice?.hint === "")
      .map(({ behaviour }) => `${name}: ${behaviour}`),
  );
  expect(wrong).toEqual([]);
});
