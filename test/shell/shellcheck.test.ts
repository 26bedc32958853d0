import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";

/** The files are fragments of one script, so their variables are set and used elsewhere. */
const ACROSS_FILES = "SC2034,SC2154";
/** `test -O` and `test -ef` are not in POSIX 2017, but dash, bash and busybox have them. */
const WIDELY_SUPPORTED = "SC3013";

it("ShellCheck has no warning about the shell that runs on nodes", ({ skip }) => {
  if (spawnSync("shellcheck", ["--version"]).status !== 0) {
    skip(process.getuid?.() !== 0, "needs ShellCheck on the PATH, or root on Debian to install it");
    execFileSync("sh", ["-c", "apt-get -qq update; apt-get -qq -o DPkg::Lock::Timeout=240 install shellcheck"]);
  }
  const files = readdirSync("src", { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".sh"));
  const options = ["--shell=sh", "--severity=warning", "--format=gcc", `--exclude=${ACROSS_FILES},${WIDELY_SUPPORTED}`];
  const { status, stdout, error } = spawnSync("shellcheck", [...options, ...files], { cwd: "src", encoding: "utf8" });
  expect(error, "install ShellCheck").toBeUndefined();
  expect([stdout, status]).toEqual(["", 0]);
}, 300_000);
