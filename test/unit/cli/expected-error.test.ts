import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { writeFileAtomically } from "../../../src/adapters/files/atomic-write.ts";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { sshTransport } from "../../../src/adapters/ssh/transport.ts";
import { printFailure } from "../../../src/cli/output.ts";
import { ExpectedError } from "../../../src/kit/expected-error.ts";

/** Problems with the local machine must get their own error code and a hint, and never look like a bug in rollcall. */
const directory = mkdtempSync(join(tmpdir(), "rollcall-trouble-"));
afterAll(() => rmSync(directory, { recursive: true }));

test("a corrupt git repository fails with git-failed and a hint", async () => {
  execFileSync("git", ["init", "-q", directory]);
  writeFileSync(join(directory, ".git", "HEAD"), "nonsense\n");
  const failure = await gitRepository(directory)
    .status()
    .catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(ExpectedError);
  expect(failure).toMatchObject({ code: "git-failed", hint: expect.stringContaining("status") });
});

test("an unreadable known_hosts file fails with known-hosts-unreadable", async () => {
  const file = join(directory, "known_hosts");
  mkdirSync(file);
  // A valid key is needed because keys are checked before known_hosts.
  const key = join(directory, "key");
  spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  const opened = sshTransport({ knownHostsFile: file, environment: { ROLLCALL_SSH_KEY_FILE: key } });
  await expect(opened).rejects.toMatchObject({ code: "known-hosts-unreadable" });
});

test("a permission error exits 70 with file-refused and names the path", () => {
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

test("writeWhole replaces an existing file, and leaves no temporary file when it fails", async () => {
  const pages = join(directory, "pages");
  mkdirSync(join(pages, "taken"), { recursive: true });
  for (const name of ["taken", "missing/board.html"])
    await expect(writeFileAtomically(join(pages, name), "new")).rejects.toMatchObject({ code: "file-unwritable" });
  const board = join(pages, "board.html");
  writeFileSync(board, "old");
  await writeFileAtomically(board, "new");
  expect([readdirSync(pages), readFileSync(board, "utf8")]).toEqual([["board.html", "taken"], "new"]);
});
