import { spawn, spawnSync } from "node:child_process";
import { chmodSync, chownSync, copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { versionCheck } from "../../../../src/resources/upgrade/running-version.ts";
import { needs, ROOT } from "../../../support/needs.ts";

const NOBODY = 65_534;
let directory: string;
let program: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "rollcall-version-"));
  chmodSync(directory, 0o755);
  program = join(directory, "api");
  copyFileSync("/bin/sh", program);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Runs the version check for the process `pid`. The version command prints the uid that it runs as. */
function said(pid: number): string[] {
  const systemctl = join(directory, "systemctl");
  writeFileSync(systemctl, `#!/bin/sh\necho ${pid}\n`, { mode: 0o755 });
  const record = { profile: "api", program, versionCommand: `${program} -c 'id -u'` };
  const { step } = versionCheck(record as Parameters<typeof versionCheck>[0], "api.service");
  const env = { PATH: `${directory}:${process.env.PATH}` };
  return spawnSync("/bin/sh", ["-c", step.run], { env, encoding: "utf8" }).stdout.trim().split(/\s+/);
}

async function whileRunning(words: readonly string[], look: (pid: number) => void): Promise<void> {
  const [first = "", ...rest] = words;
  const child = spawn(first, rest, { uid: NOBODY, gid: NOBODY, stdio: ["pipe", "pipe", "ignore"] });
  await new Promise((resolve) => child.stdout.once("data", resolve));
  try {
    look(child.pid ?? 0);
  } finally {
    child.kill("SIGKILL");
  }
}

const WAITS = "echo up; read -r line";

// Only root can run a program as another user.
describe("the version check of a running service", () => {
  needs(ROOT);

  it("runs the binary on disk while the process still uses that file", () =>
    whileRunning([program, "-c", WAITS], (pid) => expect(said(pid)).toEqual(["current", "0"])));

  it("runs as the binary's owner when that is not root", () =>
    whileRunning([program, "-c", WAITS], (pid) => {
      chownSync(program, NOBODY, NOBODY);
      expect(said(pid)).toEqual(["current", String(NOBODY)]);
      chownSync(program, 0, 0);
    }));

  it("runs as the process's user after the binary was replaced", () =>
    whileRunning([program, "-c", WAITS], (pid) => {
      rmSync(program);
      copyFileSync("/bin/sh", program);
      expect(said(pid)).toEqual(["old", String(NOBODY)]);
    }));

  it("never runs as root a binary that another user bind-mounted over the program's path", async () => {
    copyFileSync("/bin/sh", join(directory, "evil"));
    const disguise = `mount --bind ${directory}/evil ${program} && exec ${program} -c '${WAITS}'`;
    const words = ["unshare", "--user", "--map-root-user", "--mount", "/bin/sh", "-c", disguise];
    await whileRunning(words, (pid) => expect(said(pid)).toEqual(["old", String(NOBODY)]));
  });
});
