import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { relative } from "node:path";
import { afterAll, expect } from "vitest";

// The CPU time of each file, for the summary of `npm test`: its process, the children that ended, and the fleets it booted, whose processes
// are nobody's children (fleet.sh leaves a line for each).
const directory = process.env.ROLLCALL_TEST_CPU;
const counted = globalThis as { cpuBefore?: number };

if (directory !== undefined && existsSync("/proc/self/stat"))
  afterAll(() => {
    // proc(5): utime, stime, cutime and cstime, in hundredths.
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
