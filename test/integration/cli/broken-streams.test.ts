import { spawn, spawnSync } from "node:child_process";
import { closeSync, copyFileSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { newKeyPair } from "../../../src/adapters/ssh/keys/private-keys.ts";
import { gitFleet } from "../../support/desired/git-fleet.ts";
import { existing, needs } from "../../support/needs.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
/** A device on which every write fails as on a full disk. */
const FULL = "/dev/full";

/** Runs the command with one stream on the full device, and returns the output of the other. */
async function run(
  full: "stdout" | "stderr",
  words: readonly string[],
  more: NodeJS.ProcessEnv = {},
): Promise<{ code: number | null; heard: string }> {
  const device = openSync(FULL, "w");
  const stdio = full === "stdout" ? (["ignore", device, "pipe"] as const) : (["ignore", "pipe", device] as const);
  const env = { PATH: process.env.PATH, ...more };
  const child = spawn(process.execPath, ["dist/main.js", ...words], { cwd: ROOT, env, stdio: [...stdio] });
  closeSync(device);
  const ended = new Promise<number | null>((resolve) => child.on("close", resolve));
  const heard = await text((full === "stdout" ? child.stderr : child.stdout) as NodeJS.ReadableStream);
  return { code: await ended, heard };
}

describe("the command line with an unwritable output stream", () => {
  needs(existing(FULL));

  it.each([[[]], [["--json"]]])(
    "exits 70 with a two-line error and no stack trace when stdout is full: %j",
    async (more) => {
      const { code, heard } = await run("stdout", ["validate", ...more]);
      expect(code).toBe(70);
      expect(heard).toMatch(/^error disk-full: .*ENOSPC.*\n {2}.*\n$/);
    },
  );

  it("finishes normally when stderr is full", async () => {
    // Nothing listens on this port, so each node fails at once and rollcall tries to write a progress line.
    const fleet = gitFleet();
    const node = (name: string) => `name: ${name}\nclass: server\naddress: 127.0.0.1\nport: 1\n`;
    fleet.commit({
      "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\n",
      "roster/nodes/n1.yaml": node("n1"),
      "roster/nodes/n2.yaml": node("n2"),
    });
    const key = { ROLLCALL_SSH_KEY: newKeyPair().private };
    const { code, heard } = await run("stderr", ["-C", fleet.root, "check", "--json"], key);
    const { outcomes } = JSON.parse(heard) as { outcomes: { outcome: string }[] };
    expect(code).toBe(4);
    expect(new Set(outcomes.map(({ outcome }) => outcome))).toEqual(new Set(["unreachable"]));
  });
});

function runHalfInstalled(...words: string[]) {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-half-"));
  copyFileSync(`${ROOT}dist/main.js`, join(directory, "main.mjs"));
  const result = spawnSync(process.execPath, [join(directory, "main.mjs"), ...words], {
    encoding: "utf8",
    timeout: 60_000,
  });
  rmSync(directory, { recursive: true });
  return result;
}

function runOnVersion(version: string, ...words: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  const all = ["--import", pretend, `${ROOT}dist/main.js`, ...words];
  return spawnSync(process.execPath, all, { encoding: "utf8", timeout: 60_000 });
}

it("a half-installed rollcall exits 70 and reports that it cannot be loaded", () => {
  const { status, stderr } = runHalfInstalled("validate");
  expect([status, stderr]).toEqual([70, expect.stringContaining("rollcall cannot be loaded")]);
});

it.each([
  ["20.19.0", 70, "error internal-error: rollcall cannot run on Node.js 20.19.0\n  Install Node.js 26.\n"],
  ["23.11.1", 70, "error internal-error: rollcall cannot run on Node.js 23.11.1\n  Install Node.js 26.\n"],
  ["24.0.0", 0, ""],
  ["100.0.0", 0, ""],
])("on Node.js %s, a command exits %i", (version, code, message) => {
  const { status, stderr } = runOnVersion(version, "--help");
  expect([status, stderr]).toEqual([code, message]);
});

it.each([
  ["cannot be loaded", "Install it again: npm ci", () => runHalfInstalled("validate", "--json")],
  ["cannot run on Node.js 20.19.0", "Install Node.js 26.", () => runOnVersion("20.19.0", "--json", "plan")],
])("with --json, a rollcall that %s prints one error document", (message, hint, start) => {
  const { status, stdout } = start();
  const error = { code: "internal-error", message: expect.stringContaining(message), hint };
  expect([status, JSON.parse(stdout)]).toEqual([70, { ok: false, error }]);
});
