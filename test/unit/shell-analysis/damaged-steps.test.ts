import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type AnalysedStep, analyzeShellStep } from "../../../src/shell-analysis/analyze-shell-step.ts";
import { judgeShell } from "../../../src/shell-analysis/judge-shell.ts";
import { referencesOf } from "../../../src/shell-analysis/step-references.ts";
import { randomStep } from "../../support/shell-analysis/random-step.ts";
import { CASE_FILES, readStepCases } from "./step-case.ts";

const CASES = CASE_FILES.flatMap(readStepCases);
const field = fc.constantFrom<AnalysedStep["field"]>("apply", "verify", "rollback");
const shell = fc.constantFrom<AnalysedStep["shell"]>("sh", "bash", "powershell");

/** Generates the start of one known step joined to the end of another. */
const damaged = fc
  .tuple(fc.constantFrom(...CASES), fc.constantFrom(...CASES), fc.nat(80), fc.nat(80))
  .map(([one, other, from, to]) => `${one.text.slice(0, from)}${other.text.slice(to)}`);
const SIGNS = " \n\t;&|<>(){}[]$`'\"\\#!*?=~%-+/.,:a1";
const noise = fc.string({
  unit: fc.constantFrom(...SIGNS, "if ", "then ", "fi", "do ", "done", "$(", "<<E\n", "esac"),
  maxLength: 40,
});

it("shell analysis never throws on mutated or random input", async () => {
  await fc.assert(
    fc.property(fc.oneof(damaged, noise, randomStep), field, shell, (text, where, by) => {
      const step = { text, field: where, shell: by };
      expect(analyzeShellStep(step).reason).not.toBe("");
      referencesOf(step);
    }),
    { numRuns: 3000 },
  );
});

/** The limit on iterations of the analysis. Known steps need fewer than 40, and each takes a few microseconds. */
const MAX_WORK = 25_000;

it("shell analysis does bounded work on many branches, nested loops and recursion", () => {
  const branches = Array.from({ length: 40 }, (_, at) => `test -f /a${at} || x${at}=$(cat /b${at})`).join("; ");
  const loops = `${"for i in 1 2 3 4; do ".repeat(9)} test -f $i ${"; done".repeat(9)}`;
  const calls = `f() { test -f a && f; f; }; f`;
  for (const text of [
    branches,
    loops,
    calls,
    `${"( ".repeat(300)}true${" )".repeat(300)}`,
    `${"sudo ".repeat(5000)}true`,
    "exec ".repeat(9000),
  ])
    expect(judgeShell(text, "verify", "sh").work.steps).toBeLessThan(MAX_WORK);
});

it("shell analysis needs fewer than 200 iterations for realistic steps", () => {
  const work = CASES.filter((one) => one.shell === "sh").map((one) => judgeShell(one.text, "verify", "sh").work.steps);
  expect(Math.max(...work)).toBeLessThan(200);
});
