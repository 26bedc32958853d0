// The built program refuses each oversized input with 20 seconds of CPU, and 1,200 MiB of memory, of which Node.js reserves half.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

const MIB = 2 ** 20;
const FILES = "host-roles/web/files";
const STACK = "{ type: compose, name: shop, source: shop }";

let directory: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text);
}

function runCapped(...words: string[]): { status: number | null; text: string } {
  const script = 'ulimit -d 1228800 && ulimit -t 20 && yes | "$@"';
  const command = ["-c", script, "sh", process.execPath, resolve("dist/main.js"), ...words];
  const { status, stdout, stderr } = spawnSync("sh", command, { cwd: directory, encoding: "utf8" });
  return { status, text: stdout + stderr };
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "rollcall-limits-"));
  execFileSync("git", ["init", "-q", "-b", "main"], { cwd: directory });
  write("roster/fleet.yaml", "version: 3\ngeneration: 1\n");
  write("roster/nodes/n1.yaml", "name: n1\nclass: server\naddress: n1.example.org\n");
});
afterEach(() => rmSync(directory, { recursive: true }));

describe.runIf(process.platform === "linux")("under a cap on memory and time", () => {
  it.each([
    ["set", "db"],
    ["import", "--prefix=shop"],
  ])("secret %s refuses an endless pipe", async (...words) => {
    write("roster/secrets/recipients", `${await identityToRecipient(await generateX25519Identity())}\n`);
    expect(runCapped("secret", ...words)).toMatchObject({ text: expect.stringContaining("too-large") });
  });

  it.each([
    ["a source", "{ type: file, path: /srv/dump, source: dump }", `${FILES}/dump`, 50_000, "limit-exceeded"],
    ["a template", "{ type: file, path: /srv/dump, source: dump.j2 }", `${FILES}/dump.j2`, 900, "limit"],
    ["a Compose file", STACK, `${FILES}/shop/compose.yaml`, 900, "file-too-large"],
    ["an env_file", STACK, `${FILES}/shop/vars`, 900, "file-too-large"],
    ["a stack's .env", STACK, `${FILES}/shop/.env`, 900, "too-large"],
    ["a role", STACK, "host-roles/web.yaml", 900, "file-too-large"],
  ])("validate refuses %s", (_, resource, path, mebibytes, code) => {
    write("roster/nodes/n1.yaml", "name: n1\nclass: server\naddress: n1.example.org\nroles: [web]\n");
    write("host-roles/web.yaml", `resources: [${resource}]\n`);
    write(`${FILES}/shop/compose.yaml`, "services: { app: { image: app:1, restart: always, env_file: vars } }\n");
    write(`${FILES}/shop/vars`, "");
    write(path, "");
    truncateSync(join(directory, path), mebibytes * MIB);
    expect(runCapped("validate")).toEqual({ status: 1, text: expect.stringContaining(code) });
  });
});
