import { expect, it } from "vitest";
import { entriesOf, programNamed, TABLES } from "../../../src/shell-analysis/programs/catalogue.ts";
import { BEHAVIOURS } from "../../../src/shell-analysis/programs/run-program.ts";

const names = TABLES.flatMap(entriesOf).map(([name]) => name);

it("has each program once", () => {
  expect(names.length).toBeGreaterThan(1000);
  expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual([]);
});

it("knows behaviours that exist, and hints for each reason", () => {
  const wrong = names.flatMap((name) =>
    (programNamed(name)?.rules ?? [])
      .filter(({ behaviour, advice }) => !(behaviour in BEHAVIOURS) || advice?.hint === "")
      .map(({ behaviour }) => `${name}: ${behaviour}`),
  );
  expect(wrong).toEqual([]);
});
