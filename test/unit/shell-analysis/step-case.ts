import { readdirSync, readFileSync } from "node:fs";
import type { AnalysedStep, StepVerdict } from "../../../src/shell-analysis/analyze-shell-step.ts";

const DIRECTORY = "test/fixtures/cases/proof";

/** One row of `test/fixtures/cases/proof/*.tsv`. */
export interface StepCase extends AnalysedStep {
  readonly verdict: StepVerdict;
  readonly why: string;
}

export const CASE_FILES = readdirSync(DIRECTORY).filter((name) => name.endsWith(".tsv"));

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "0": "\0", "\\": "\\" };

/** Reads a case file. Steps use the escapes `\r \t \0 \\` and one for a newline, so that each row is one line. */
export function readStepCases(file: string): StepCase[] {
  const [, ...rows] = readFileSync(`${DIRECTORY}/${file}`, "utf8").trimEnd().split("\n");
  return rows.map((row) => {
    const [verdict, field, shell, text = "", why = ""] = row.split("\t");
    const step = text.replace(/\\([\\nrt0])/g, (_, letter: string) => ESCAPES[letter] ?? "");
    return { verdict, field, shell, text: step, why } as StepCase;
  });
}
