import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { SerializedError } from "vitest";
import type { Reporter, TestCase, TestModule } from "vitest/node";
import { isDeep } from "../tiers.ts";
import { deepNameOf, writeLastResult } from "./last-results.ts";

const REASON_LENGTH = 1500;

/** Stores each file's result as soon as it ends, so that a killed run can resume. */
export class ResultReporter implements Reporter {
  readonly #cpuLog: string;
  readonly #tree: string;

  constructor(logDirectory: string, tree: string) {
    this.#cpuLog = join(logDirectory, "files");
    this.#tree = tree;
  }

  /** Vitest prints the reasons only when all files have ended, which may be an hour later. */
  onTestCaseResult(test: TestCase): void {
    const [error] = test.result().errors ?? [];
    if (error === undefined) return;

    const reason = [error.message, error.diff ?? "", /test\/\S+\.test\.ts:\d+/.exec(error.stack ?? "")?.[0] ?? ""];
    process.stdout.write(
      `failed: ${test.fullName}\n${reason.map((part) => part.slice(0, REASON_LENGTH)).join("\n")}\n\n`,
    );
  }

  onTestModuleEnd(module: TestModule): void {
    const hasPassed = module.ok();
    const isComplete = [...module.children.allTests()].every((test) => test.result().state === "passed");
    // A skipped test neither clears an earlier failure nor lets a later run leave the file out.
    if (hasPassed && !isComplete) return;

    const file = relative("test", module.moduleId);
    this.#store(file, hasPassed, this.#costOf(file));
  }

  onTestRunEnd(_modules: readonly TestModule[], unhandledErrors: readonly SerializedError[]): void {
    for (const { VITEST_TEST_PATH: path } of unhandledErrors) {
      if (typeof path === "string") this.#store(relative("test", path), false);
    }
  }

  #store(file: string, hasPassed: boolean, cost?: number): void {
    writeLastResult(isDeep ? deepNameOf(file) : file, { tree: this.#tree, hasPassed, cost });
  }

  /** Reads what test/support/cpu.ts has logged. */
  #costOf(file: string): number | undefined {
    const lines = existsSync(this.#cpuLog) ? readFileSync(this.#cpuLog, "utf8").split("\n") : [];
    const line = lines.find((logged) => logged.includes(`"test/${file}"`));
    if (line === undefined) return undefined;

    const { cpu, ofFleets } = JSON.parse(line);
    return cpu + ofFleets;
  }
}
