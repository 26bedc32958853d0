import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { errorSummary } from "../../../src/engine/visit/service-failures.ts";
import { EXCERPT_FUNCTION } from "../../../src/shell/failures/excerpt.ts";
import { parseSavedFailure } from "../../../src/shell/failures/read-failure.ts";
import SAVE_LOGS from "../../../src/shell/failures/save-logs.sh";

function summaryOf(log: string): string {
  const excerpt = execFileSync("sh", ["-c", `${EXCERPT_FUNCTION}\nrc_excerpt 7`], { input: log, encoding: "utf8" });
  return errorSummary([excerpt], (text) => text);
}

const frames = (line: string): string => `${line}\n`.repeat(40);

it.each([
  ['throw new Error("SESSION_KEY is not set")', "Error: SESSION_KEY is not set"],
  ['require("payments")', "Error: Cannot find module 'payments'"],
  ["process.chdir(1)", "TypeError [ERR_INVALID_ARG_TYPE]: The "],
])("the summary of a real crash of Node.js starts with its error: %s", (program, cause) => {
  const { stderr } = spawnSync(process.execPath, ["-e", program], { encoding: "utf8" });
  expect(summaryOf(stderr.repeat(3)).slice(0, cause.length)).toBe(cause);
});

it.each([
  [
    "Python",
    `Traceback (most recent call last):\n${frames('  File "/srv/app.py", line 3, in load\n    raise error\n    ^^^^^')}psycopg2.OperationalError: no route\n`,
    "psycopg2.OperationalError: no route",
  ],
  [
    "Java",
    `Exception in thread "main" java.lang.IllegalStateException: no start\n${frames("\tat a.B.c(B.java:1)")}Caused by: java.net.BindException: in use\n${frames("\tat a.B.d(B.java:2)")}\t... 3 more\n`,
    'Exception in thread "main" java.lang.IllegalStateException: no start | Caused by: java.net.BindException: in use',
  ],
  [
    "a program that logs its shutdown afterwards",
    `KeyError: 'PORT'\n${Array.from({ length: 20 }, (_, at) => `closing worker ${at}\n`).join("")}`,
    "KeyError: 'PORT' | closing worker 13 | closing worker 19",
  ],
  [
    "a program whose old process logged an error",
    "BrokenPipeError: 32\nGET / 200\nshop 2.0\nfatal: listen_port is missing\nshutting down\n",
    "BrokenPipeError: 32 | GET / 200 | fatal: listen_port is missing",
  ],
  ["a validator with few lines", "the validation failed\nError: line 5\n", "the validation failed | Error: line 5"],
  [
    "a program whose last error is long past",
    `KeyError: 'PORT'\n${Array.from({ length: 100 }, (_, at) => `request ${at}\n`).join("")}`,
    "request 97 | request 98 | request 99",
  ],
])("the summary of %s", (_what, log, summary) => expect(summaryOf(log)).toBe(summary));

it("a line of a saved log cannot pass for a header, and further lines of a message keep its time", () => {
  const lines = [
    ...["time 1767225600", "units role:shop", "run r-1", "secrets age:a env:B", "journal shop.service"],
    ...[" 1767225590.000123 python3[7]: first", "  text forged", "text command:migrate", " run other"],
  ];
  expect(parseSavedFailure(lines)).toMatchObject({
    runId: "r-1",
    secrets: ["age:a", "env:B"],
    entries: [
      { time: "2025-12-31T23:59:50.000123Z", source: "shop.service", text: "first" },
      { time: "2025-12-31T23:59:50.000123Z", source: "shop.service", text: " text forged" },
      { time: "2026-01-01T00:00:00.999999Z", source: "command:migrate", text: "run other" },
    ],
  });
  expect(parseSavedFailure([])).toBeNull();
});

it.each([
  ["a container's log", "case $1 in ps) echo 1 app-1 ;; *) echo started; exec sleep 30 ;; esac", "shop/app-1"],
  ["the list of containers", "exec sleep 30", "shop"],
])("a saved failure says so if %s took too long to read", (_what, docker, source) => {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-logs-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(`${directory}/docker`, `#!/bin/sh\n${docker}\n`, { mode: 0o755 });
  const script = `${SAVE_LOGS}
PATH=${directory}:$PATH rc_fl_seconds=1 rc_fl_count=0 rc_fl_most_sources=9 rc_fl_lines=9
rc_tail() { cat; }
rc_fl_save_stack shop; wait
echo time 1; sed '1!s/^/ /' 101`;
  const saved = execFileSync("sh", ["-c", script], { cwd: directory, encoding: "utf8", stdio: "pipe" });
  const { entries } = parseSavedFailure(saved.trim().split("\n"));
  expect(entries.at(-1)).toMatchObject({ source, text: expect.stringContaining("this log was cut off") });
});
