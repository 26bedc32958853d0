import { describe, expect, it } from "vitest";
import { analyzeShellStep } from "../../../src/shell-analysis/analyze-shell-step.ts";
import { CASE_FILES, readStepCases } from "./step-case.ts";

describe.each(CASE_FILES)("%s", (file) => {
  const cases = readStepCases(file);

  it("has rows, each once", () => {
    expect(cases.length).toBeGreaterThan(50);
    const steps = cases.map(({ field, shell, text }) => `${shell} ${field}: ${text}`);
    expect(steps.filter((step, at) => steps.indexOf(step) !== at)).toEqual([]);
  });

  it("is judged as each row says", () => {
    const wrong = cases.flatMap((one) => {
      const { verdict, reason } = analyzeShellStep(one);
      return verdict === one.verdict ? [] : `${one.verdict}, judged ${verdict}: ${one.text} (${one.why}; ${reason})`;
    });
    expect(wrong).toEqual([]);
  });

  it("gets a reason for each row, and a hint where something is to be changed", () => {
    const silent = cases.filter((one) => {
      const { verdict, reason, hint } = analyzeShellStep(one);
      return reason === "" || (hint === "") !== (verdict === "provable");
    });
    expect(silent.map(({ text }) => text)).toEqual([]);
  });
});
