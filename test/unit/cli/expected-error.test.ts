import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { writeWhole } from "../../../src/adapters/files/atomic-write.ts";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { sshTransport } from "../../../src/adapters/ssh/transport.ts";
import { printFailure } from "../../../src/cli/output.ts";
import { Trouble } from "../../../src/kit/expected-error.ts";

/** What the machine lacks is told with a code of its own and what to do, never as a fault of rollcall. */
const directory = mkdtempSync(join(tmpdir(), "rollcall-trouble-"));
afterAll(() => rmSync(directory, { recursive: true }));

test("a broken repository is git's to explain", async () => {
  execFileSync("git", ["init", "-q", directory]);
  writeFileSync(join(directory, ".git", "HEAD"), "nonsense\n");
  const failure = await gitRepository(directory)
    .status()
    .catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(Trouble);
  expect(failure).toMatchObject({ code: "git-failed", hint: expect.stringContaining("status") });
});

test("known_hosts that cannot be read", async () => {
  const file = join(directory, "known_hosts");
  mkdirSync(file);
  // Any key that parses: keys are looked at first.
  const key = join(directory, "key");
  spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  const opened = sshTransport({ knownHostsFile: file, environment: { ROLLCALL_SSH_KEY_FILE: key } });
  await expect(opened).rejects.toMatchObject({ code: "known-hosts-unreadable" });
});

test("a folder in which this account may not write", () => {
  const said: string[] = [];
  const write = vi.spyOn(process.stdout, "write").mockImplementation((text) => said.push(String(text)) > 0);
  const refusal = { code: "EACCES", syscall: "mkdir", path: "/srv/fleet/roster" };
  printFailure(Object.assign(new Error("EACCES: permission denied, mkdir '/srv/fleet/roster'"), refusal), true);
  write.mockRestore();
  expect(process.exitCode).toBe(70);
  process.exitCode = undefined;
  const message = "the system refused to mkdir /srv/fleet/roster: permission denied";
  expect(JSON.parse(said.join(""))).toMatchObject({ error: { code: "file-refused", message } });
});

test("a page that cannot be written leaves nothing behind, and one that can takes the old one's place", async () => {
  const pages = join(directory, "pages");
  mkdirSync(join(pages, "taken"), { recursive: true });
  for (const name of ["taken", "missing/board.html"])
    await expect(writeWhole(join(pages, name), "new")).rejects.toMatchObject({ code: "file-unwritable" });
  const board = join(pages, "board.html");
  writeFileSync(board, "old");
  await writeWhole(board, "new");
  expect([readdirSync(pages), readFileSync(board, "utf8")]).toEqual([["board.html", "taken"], "new"]);
});
