// These faults of a node are imitated, because a test cannot count on having them.
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { operationLibrary } from "../../../src/shell/library.ts";
import PROVE_RELOAD from "../../../src/shell/services/prove-reload.sh";

const printed = (script: string): string => execFileSync("sh", ["-c", script], { encoding: "utf8" }).trim();

it("the journal is marked at the right time although date drops the zeros of %6N, as in uutils 0.8", () => {
  const date = `date() { echo "$1" | sed 's/^+%s/1700000000/; s/%[1-9]N/61342031/; s/%N/061342031/'; }`;
  const mark = printed(`${PROVE_RELOAD}\n${date}\nrc_my_mark_log 0; echo "$rc_my_log_time"`);
  expect(Number(mark)).toBeCloseTo(1_700_000_000.061, 2);
});

it.each([
  [9, "disk-full: the context"],
  [9000, "write-failed: the context"],
])("a write that fails with %i free blocks is reported as %j", (blocks, expected) => {
  const script = `${operationLibrary(5)}
stat() { echo ${blocks} 4096 100 50; }
rc_state=/ rc_fail write-failed 'the context'; echo "$rc_code: $rc_detail"`;
  expect(printed(script)).toBe(expected);
});
