import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { mayHideFailure, strictScript } from "../../../src/shell/strict-script.ts";

const which = (name: string) => spawnSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).stdout.trim();

const withoutBash = mkdtempSync(join(tmpdir(), "rollcall-strict-"));
for (const name of ["cat", "sed"]) symlinkSync(which(name), join(withoutBash, name));
afterAll(() => rmSync(withoutBash, { recursive: true }));

function run(shell: string, script: string, stopsAt = "pipe", PATH = process.env.PATH) {
  const { status, stdout, stderr } = spawnSync(which(shell), [], {
    input: strictScript(script, stopsAt),
    encoding: "utf8",
    env: { PATH },
  });
  return { status, stdout, stderr };
}

describe.each(["sh", "bash"])("a script of several lines in %s", (shell) => {
  it("ends at its failed line, and quotes it", () => {
    const result = run(shell, "echo first\ncp /missing /nowhere 2>/dev/null\necho deleted\n");

    expect(result).toEqual({
      status: 1,
      stdout: "first\n",
      stderr: "failed with status 1: cp /missing /nowhere 2>/dev/null\n",
    });
  });

  it("fails inside a pipe, unless it is a health check", () => {
    const script = "(exit 3) | cat\necho done";

    expect(run(shell, script)).toMatchObject({ status: 3, stderr: expect.stringContaining("(exit 3) | cat") });
    expect(run(shell, script, "command")).toMatchObject({ status: 0, stdout: "done\n" });
  });

  it("explains a broken pipe", () => {
    expect(run(shell, "yes | head -n 1")).toMatchObject({
      status: 141,
      stderr: expect.stringContaining("stopped reading"),
    });
  });

  it("passes failures that it handles, and keeps its text", () => {
    const script = `false || true\nif false; then :; fi\n! true\ncat <<'RC_SCRIPT'\n$HOME \\ \`x\` "it's"\nRC_SCRIPT\nexit 7`;

    expect(run(shell, script)).toEqual({ status: 7, stdout: `$HOME \\ \`x\` "it's"\n`, stderr: "" });
  });

  it("is no argument of a process", () => {
    expect(run(shell, ": hunter2\ncat /proc/$$/cmdline /proc/$$/environ").stdout).not.toContain("hunter2");
  });
});

it("echo reads escapes as the node's sh does", () => {
  const script = "echo 'a\\tb'\ntrue";

  expect(run("sh", script).stdout).toBe(spawnSync("sh", ["-c", script], { encoding: "utf8" }).stdout);
});

it("a failed line ends its script on a node without bash", () => {
  expect(run("sh", "false\necho deleted", "pipe", withoutBash)).toMatchObject({ status: 1, stdout: "" });
});

it.each([
  ["a && b || c", false, false],
  ["a\n", false, false],
  ["a; b", true, true],
  ["a\nb", true, true],
  ["a | b", false, true],
  ["set +e\na | b\nc", false, false],
])("%j may hide a failure: %s, and with pipes: %s", (script, ...expected) => {
  expect([mayHideFailure(script, "command"), mayHideFailure(script, "pipe")]).toEqual(expected);
});
