import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { relative } from "node:path";
import { afterAll, expect } from "vitest";

// Records the CPU time of each test file for the summary of `npm test`. It counts the process, its finished children,
// and the fleets that it booted, which are not its children and are logged by fleet.sh.
const directory = process.env.ROLLCALL_TEST_CPU;
const counted = globalThis as { cpuBefore?: number };

if (directory !== undefined && existsSync("/proc/self/stat"))
  afterAll(() => {
    // The fields are utime, stime, cutime and cstime, in hundredths of a second (proc(5)).
    const fields = readFileSync("/proc/self/stat", "utf8")
      .replace(/^.*\) /s, "")
      .split(" ")
      .slice(11, 15);
    const now = fields.reduce((sum, field) => sum + Number(field) / 100, 0);
    const log = `${directory}/fleets-${process.pid}`;
    const fleets = existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : [];
    rmSync(log, { force: true });
    const cpu = now - (counted.cpuBefore ?? 0);
    counted.cpuBefore = now;
    const ofFleets = fleets.reduce((sum, line) => sum + Number(line) / 1e6, 0);
    appendFileSync(
      `${directory}/files`,
      `${JSON.stringify({ path: relative(".", expect.getState().testPath ?? ""), cpu, ofFleets })}\n`,
    );
  });
