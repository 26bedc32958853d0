import { appendFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { SerializedError } from "vitest";
import type { Reporter, TestCase, TestModule } from "vitest/node";

const QUICK_STEPS = 10;

/** Prints the progress of a stage of test/run.mjs, and logs skipped tests and unhandled errors for the summary. */
export class ProgressReporter implements Reporter {
  readonly #logDirectory: string;
  #total = 0;
  #done = 0;

  constructor(logDirectory: string) {
    this.#logDirectory = logDirectory;
  }

  onTestRunStart(files: readonly unknown[]): void {
    this.#total = files.length;
  }

  onTestCaseResult(test: TestCase): void {
    const result = test.result();
    const path = relative(".", test.module.moduleId);
    if (result.state === "failed") printFailure(`${path}: ${test.fullName}`, result.errors);
    if (result.state !== "skipped") return;
    this.#log("skipped", { path, note: result.note ?? "no reason was given" });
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

  /** Vitest's JSON report leaves these errors out. */
  onTestRunEnd(_files: readonly TestModule[], unhandledErrors: readonly SerializedError[]): void {
    for (const { stack, message, VITEST_TEST_PATH: path, VITEST_TEST_NAME: test } of unhandledErrors) {
      const place = typeof path === "string" ? `${relative(".", path)}: ` : "";
      const moment = typeof test === "string" ? ` during or after "${test}"` : "";
      this.#log("unhandled", { name: `${place}unhandled error${moment}`, reason: stack || message });
    }
  }

  #log(name: string, entry: object): void {
    appendFileSync(join(this.#logDirectory, name), `${JSON.stringify(entry)}\n`);
  }
}

/** Vitest prints failures when a stage ends. The deep tier takes hours, so there they are also printed at once. */
function printFailure(name: string, errors: readonly SerializedError[]): void {
  if (process.env.ROLLCALL_TEST_TIER !== "deep") return;
  const reasons = errors.flatMap(({ message, stack, diff }) => [stack ?? message, ...(diff ? [diff] : [])]);
  process.stdout.write(`✘ ${name}\n${reasons.join("\n")}\n`);
}
