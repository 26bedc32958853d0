import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";
import { gitFleet } from "../../support/desired/git-fleet.ts";
import { existing, needs } from "../../support/needs.ts";
import { builtAction } from "../../support/workflows/built-action.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const CREDENTIALS = {
  ROLLCALL_SSH_KEY: "marked-key",
  ROLLCALL_AGE_KEY: "marked-identity",
  GITHUB_TOKEN: "marked-token",
  API_TOKEN: "marked-secret",
};

needs(existing("/proc/self/environ"));

const built = mkdtempSync(join(tmpdir(), "rollcall-spies-"));
afterAll(() => rmSync(built, { recursive: true, force: true }));

/** Wraps a program so that it logs its arguments and environment, and those of its parent. */
function spy(directory: string, program: string): void {
  const path = execFileSync("/bin/sh", ["-c", `command -v ${program}`], { encoding: "utf8" }).trim();
  const script = `#!/bin/sh
{ echo; echo "${program} $*"; env; tr '\\0' '\\n' </proc/$PPID/environ; tr '\\0' ' ' </proc/$PPID/cmdline; } >>'${directory}/seen'
exec ${path} "$@"
`;
  writeFileSync(join(directory, "bin", program), script);
  chmodSync(join(directory, "bin", program), 0o755);
}

it("child processes of rollcall find no credentials in their own or their parent's environment", () => {
  const { root, commit } = gitFleet();
  const directory = mkdtempSync(join(built, "fleet-"));
  mkdirSync(join(directory, "bin"));
  for (const program of ["git", "ssh-keygen", "ssh-add"]) spy(directory, program);
  commit({
    "roster/fleet.yaml":
      "version: 3\ncounters: written\ngeneration: 1\nsignatures: required\nsecrets: { env: [API_TOKEN] }\n",
    "roster/allowed_signers": "",
    "roster/nodes/a.yaml": "{ name: a, class: server, address: 127.0.0.1, port: 1 }",
    "parcels/a-change/parcel.yaml":
      "id: a-change\ntitle: A file\ntargets: [a]\napply: touch /srv/a\nverify: test -e /srv/a\nrollback: rm /srv/a\n",
  });
  const env = { ...process.env, ...CREDENTIALS, PATH: `${directory}/bin:${process.env.PATH}`, MARK: "harmless" };
  const inputs = {
    INPUT_COMMAND: "audit",
    INPUT_DIRECTORY: root,
    "INPUT_SSH-KEY": "marked-key",
    RUNNER_TEMP: directory,
  };
  const calls = [
    [join(ROOT, "dist/main.js"), "-C", root, "check"],
    [join(ROOT, "dist/main.js"), "-C", root, "parcel", "register", "a-change"],
    [join(builtAction(), "main.mjs")],
  ];
  for (const [program = "", ...words] of calls) {
    try {
      execFileSync(process.execPath, [program, ...words], { env: { ...env, ...inputs }, stdio: "pipe" });
    } catch (error) {
      // The exit code does not matter here.
      const { stdout, stderr } = error as { stdout: Buffer; stderr: Buffer };
      expect(`${stdout}${stderr}`).not.toContain("marked-");
    }
  }
  const seen = readFileSync(join(directory, "seen"), "utf8");
  expect(seen).toMatch(/^git /m);
  expect(seen).toMatch(/^ssh-(keygen|add) /m);
  for (const [program = ""] of calls) expect(seen).toContain(program);
  expect(seen.split("\n").filter((line) => line.includes("marked-"))).toEqual([]);
});
