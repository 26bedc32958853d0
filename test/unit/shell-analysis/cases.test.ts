import { describe, expect, it } from "vitest";
import { analyzeShellStep } from "../../../src/shell-analysis/analyze-shell-step.ts";
import { CASE_FILES, readStepCases } from "./step-case.ts";

describe.each(CASE_FILES)("the shell step cases in %s", (file) => {
  const cases = readStepCases(file);

  it("number more than 50, without duplicates", () => {
    expect(cases.length).toBeGreaterThan(50);
    const steps = cases.map(({ field, shell, text }) => `${shell} ${field}: ${text}`);
    expect(steps.filter((step, at) => steps.indexOf(step) !== at)).toEqual([]);
  });

  it("each get the expected verdict from judgeStep", () => {
    const wrong = cases.flatMap((one) => {
      const { verdict, reason } = analyzeShellStep(one);
      return verdict === one.verdict ? [] : `${one.verdict}, judged ${verdict}: ${one.text} (${one.why}; ${reason})`;
    });
    expect(wrong).toEqual([]);
  });

  it("each get a reason, and a hint unless the step is provable", () => {
    const silent = cases.filter((one) => {
      const { verdict, reason, hint } = analyzeShellStep(one);
      return reason === "" || (hint === "") !== (verdict === "provable");
    });
    expect(silent.map(({ text }) => text)).toEqual([]);
  });
});
