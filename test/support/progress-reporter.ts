import { appendFileSync } from "node:fs";
import { relative } from "node:path";
import type { SerializedError } from "vitest";
import type { Reporter, TestCase, TestModule } from "vitest/node";

const QUICK_STEPS = 10;

/** Prints the progress of a stage of test/run.mjs, and logs each skipped test with its reason for the summary. */
export class ProgressReporter implements Reporter {
  readonly #skipLog: string;
  #total = 0;
  #done = 0;

  constructor(skipLog: string) {
    this.#skipLog = skipLog;
  }

  onTestRunStart(files: readonly unknown[]): void {
    this.#total = files.length;
  }

  onTestCaseResult(test: TestCase): void {
    const result = test.result();
    const path = relative(".", test.module.moduleId);
    if (result.state === "failed") printFailure(`${path}: ${test.fullName}`, result.errors);
    if (result.state !== "skipped") return;
    const skip = { path, note: result.note ?? "no reason was given" };
    appendFileSync(this.#skipLog, `${JSON.stringify(skip)}\n`);
  }

  onTestModuleEnd(file: TestModule): void {
    const stepOf = (done: number) => Math.floor((done * QUICK_STEPS) / this.#total);
    this.#done += 1;
    const errors = [file, ...file.children.allSuites()].flatMap((suite) => suite.errors());
    if (errors.length > 0) printFailure(relative(".", file.moduleId), errors);
    const count = `  ${this.#done} of ${this.#total} files`;
    const seconds = Math.round(file.diagnostic().duration / 1000);
    if (process.env.ROLLCALL_TEST_TIER !== "quick")
      process.stdout.write(`${count}: ${relative(".", file.moduleId)} (${seconds} s)\n`);
    else if (stepOf(this.#done) > stepOf(this.#done - 1)) process.stdout.write(`${count} of ${file.project.name}\n`);
  }
}

/** Vitest prints failures when a stage ends. The deep tier takes hours, so there they are also printed at once. */
function printFailure(name: string, errors: readonly SerializedError[]): void {
  if (process.env.ROLLCALL_TEST_TIER !== "deep") return;
  const reasons = errors.flatMap(({ message, stack, diff }) => [stack ?? message, ...(diff ? [diff] : [])]);
  process.stdout.write(`✘ ${name}\n${reasons.join("\n")}\n`);
}
